import { connect } from "node:http2"
import { Duplex } from "node:stream"
import { expect, it, onTestFinished } from "vitest"
import { grpcHealthServer } from "#harness/external/server/grpc-health.ts"

it.each([
  ["", 1],
  ["db", 2]
])("Node's HTTP/2 client gets the status of the service %j", async (service, status) => {
  const receive = grpcHealthServer(
    (bytes) => setImmediate(() => socket.push(bytes)),
    (asked, answer) => answer(asked !== "db")
  )
  const socket = new Duplex({ read: () => {}, write: (bytes, _, done) => done(void receive(bytes)) })
  const client = connect("http://pod.invalid", { createConnection: () => socket })
  onTestFinished(() => client.destroy())
  const field = service === "" ? [] : [0x0a, service.length, ...Buffer.from(service)]
  const call = client.request({ ":method": "POST", ":path": "/grpc.health.v1.Health/Check" })
  const trailers = new Promise((resolve) => call.on("trailers", resolve))
  call.end(Buffer.from([0, 0, 0, 0, field.length, ...field]))
  expect([...Buffer.concat(await call.toArray())]).toEqual([0, 0, 0, 0, 2, 0x08, status])
  expect(await trailers).toMatchObject({ "grpc-status": "0" })
})
