/** Recognises the protocol of a connection by its first bytes, ends TLS, and parses HTTP/1 and HTTP/2. */
import { createServer as createHttp1Server, type IncomingMessage, type ServerResponse } from "node:http"
import { createServer as createHttp2Server, type Http2ServerRequest, type Http2ServerResponse } from "node:http2"
import { Duplex } from "node:stream"
import { createServer as createTlsServer } from "node:tls"
import { certifyFromSeed } from "#impl/http/certificates.ts"
import { trustedName } from "#harness/external/go/overlay.ts"
import type { VirtualClock } from "#harness/external/virtual-time/clock.ts"

export interface OutgoingRequest {
  readonly method: string
  readonly path: string
  readonly query: URLSearchParams
  readonly headers: Readonly<Record<string, string | ReadonlyArray<string> | undefined>>
  readonly body: Buffer
}

export interface Answer {
  readonly status: number
  readonly headers?: Readonly<Record<string, string | ReadonlyArray<string> | undefined>>
  /** A string or a Buffer is sent as it is, and anything else as JSON. */
  readonly body?: unknown
  readonly trailers?: Readonly<Record<string, string>>
}

export interface Exchange {
  readonly request: OutgoingRequest
  readonly answer: (answer: Answer) => void
  /** Closes the connection, or the stream of HTTP/2. */
  readonly abort: () => void
}

export interface Handlers {
  readonly onRequest: (exchange: Exchange) => void
  /** Gets a connection that does not begin with HTTP. */
  readonly onOther: (connection: Duplex) => void
  /** True if HTTP/2 goes to `onOther` too, as for a server whose streams must not be buffered. */
  readonly passesHttp2: boolean
}

/** In some protocols the server speaks first. */
const firstBytes_ms = 50
/** Node's longest timer. The host's time must not end the handshake of a paused client. */
const handshakeTimeout = 2 ** 31 - 1
const tlsHandshake = 0x16
const keyPair = certifyFromSeed({ name: trustedName }, Buffer.alloc(32))

/** Node's servers read the handle below a TLS socket, and would miss the bytes that were looked at. */
const replayed = (connection: Duplex, first: Buffer | undefined): Duplex => {
  const copy = new Duplex({
    read: () => {},
    write: (bytes: Buffer, _encoding, done) => {
      if (connection.writable) connection.write(bytes)
      done()
    },
    final: (done) => {
      connection.end()
      done()
    },
    destroy: (_error, done) => {
      connection.end(() => connection.destroy())
      done(null)
    }
  })
  if (first !== undefined) copy.push(first)
  connection.on("data", (bytes) => copy.push(bytes))
  connection.on("end", () => copy.push(null))
  connection.on("close", () => copy.destroy())
  return copy.on("error", () => {})
}

const send = (response: ServerResponse | Http2ServerResponse, { body, headers, status, trailers }: Answer): void => {
  const isJson = body !== undefined && typeof body !== "string" && !Buffer.isBuffer(body)
  // Node would send the host's time.
  response.sendDate = false
  response.statusCode = status
  if (isJson) response.setHeader("content-type", "application/json")
  for (const [name, value] of Object.entries(headers ?? {})) if (value !== undefined) response.setHeader(name, value)
  if (trailers !== undefined) response.addTrailers(trailers)
  response.end(isJson ? JSON.stringify(body) : ((body as string | undefined) ?? ""))
}

const requestListener =
  ({ onRequest }: Handlers) =>
  (incoming: IncomingMessage | Http2ServerRequest, response: ServerResponse | Http2ServerResponse): void => {
    const chunks: Array<Buffer> = []
    const [path = "", ...query] = (incoming.url ?? "").split("?")
    const { headers, method = "" } = incoming
    incoming.on("error", () => {})
    incoming.on("data", (chunk: Buffer) => chunks.push(chunk))
    incoming.on("end", () =>
      onRequest({
        request: { method, path, query: new URLSearchParams(query.join("?")), headers, body: Buffer.concat(chunks) },
        answer: (answer) => send(response, answer),
        abort: () => void response.destroy()
      })
    )
  }

const serveTls = (connection: Duplex, clock: VirtualClock, handlers: Handlers): void => {
  const ALPNCallback = ({ protocols }: { protocols: ReadonlyArray<string> }): string | undefined =>
    protocols.includes("http/1.1") ? "http/1.1" : protocols[0]
  const server = createTlsServer({ ...keyPair, handshakeTimeout, ALPNCallback }, (plain) =>
    serve(plain, clock, handlers)
  )
  server.emit("connection", connection)
}

const dispatch = (connection: Duplex, start: string, clock: VirtualClock, handlers: Handlers): void => {
  if (start.charCodeAt(0) === tlsHandshake) return serveTls(connection, clock, handlers)
  if (start.startsWith("PRI * HTTP/2") && !handlers.passesHttp2) {
    return void createHttp2Server(requestListener(handlers)).emit("connection", connection)
  }
  if (!/^[A-Z]+ \/\S* HTTP\/1/.test(start)) return handlers.onOther(connection)
  const server = createHttp1Server({ keepAliveTimeout: 0, maxHeaderSize: 1 << 20 }, requestListener(handlers))
  server.emit("connection", connection)
}

export const serve = (connection: Duplex, clock: VirtualClock, handlers: Handlers): void => {
  const begin = (first: Buffer | undefined): void => {
    cancel()
    connection.off("data", begin)
    clock.expectNodeWork()
    dispatch(replayed(connection, first), first?.toString("latin1") ?? "", clock, handlers)
  }
  const cancel = clock.after(firstBytes_ms, () => begin(undefined))
  connection.on("error", () => {})
  connection.on("data", begin)
  connection.once("end", () => {
    cancel()
    connection.end()
  })
}
