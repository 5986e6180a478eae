/** The HTTPS server on loopback, with HTTP/2 and HTTP/1.1. Its key and its token exist in memory only. */
import { once } from "node:events"
import { createSecureServer } from "node:http2"
import type { AddressInfo, Socket } from "node:net"
import { generate } from "selfsigned"
import { Access } from "#impl/http/access.ts"
import type { Backend } from "#impl/http/backend.ts"
import { handlerOf } from "#impl/http/handler.ts"

const host = "127.0.0.1"

export interface Listening {
  readonly url: string
  /** The server's certificate in PEM, which is its own authority. */
  readonly certificate: string
  readonly token: string
  /** Must be called before control returns to the event loop. */
  readonly serve: (backend: Backend) => void
  /** Also ends all connections. */
  readonly close: () => void
}

/** Port 0 is any free port. Rejects with Node's error if the port cannot be used. */
export const listen = async (port: number): Promise<Listening> => {
  const { cert, private: key } = await generate([{ name: "commonName", value: "plimsoll" }], {
    keyType: "ec", algorithm: "sha256", extensions: [{ name: "basicConstraints", cA: true },
      { name: "subjectAltName", altNames: [{ type: 2, value: "localhost" }, { type: 7, ip: host }] }]
  })
  const access = new Access()
  const server = createSecureServer({ cert, key, allowHTTP1: true, maxSessionMemory: 256 })
  const sockets = new Set<Socket>()
  server.on("connection", (socket: Socket) => {
    sockets.add(socket.setNoDelay().on("close", () => sockets.delete(socket)))
  })
  await once(server.listen(port, host), "listening")
  return {
    url: `https://${host}:${(server.address() as AddressInfo).port}`, certificate: cert, token: access.token,
    serve: (backend) => void server.on("request", handlerOf(backend, access)),
    close: () => {
      server.close()
      for (const socket of sockets) socket.destroy()
    }
  }
}
