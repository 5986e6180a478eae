/**
 * A proxy between kube-apiserver and etcd on loopback, which prints each new form of request.
 * Usage: node record-requests.ts PORT ETCD_PORT. store/api-server-usage.test.ts says how its output is used.
 */
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2"
import { formOf } from "#properties/testing/small-store/request-forms.ts"

const [port, etcdPort] = process.argv.slice(2)
const etcd = connect(`http://127.0.0.1:${etcdPort}`, { maxSessionMemory: 500 })
const forms = new Set<string>()
const prefix_bytes = 5

const printForms = (stream: ServerHttp2Stream, path: string): void => {
  let unread: Buffer = Buffer.alloc(0)
  stream.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk])
    while (unread.length >= prefix_bytes && unread.length >= prefix_bytes + unread.readUInt32BE(1)) {
      const end = prefix_bytes + unread.readUInt32BE(1)
      const form = formOf(path, unread.subarray(prefix_bytes, end))
      if (!forms.has(form)) process.stdout.write(`${form}\n`)
      forms.add(form)
      unread = unread.subarray(end)
    }
  })
}

const forward = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void => {
  const upstream = etcd.request(headers)
  let trailers: IncomingHttpHeaders = {}
  upstream.on("trailers", (received) => void (trailers = received))
  upstream.on("response", (response) => {
    if (stream.destroyed || stream.closed) return
    if ("grpc-status" in response) return stream.respond(response, { endStream: true })
    stream.respond(response, { waitForTrailers: true })
    upstream.pipe(stream)
  })
  upstream.on("error", () => stream.destroy())
  stream.on("wantTrailers", () => stream.sendTrailers(trailers))
  stream.on("error", () => {}).on("close", () => upstream.close())
  printForms(stream, headers[":path"]!)
  stream.pipe(upstream)
}

createServer({ maxSessionMemory: 500 }).on("stream", forward).listen(Number(port), "127.0.0.1")
