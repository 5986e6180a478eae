/** One HTTP/2 connection to a running API server. It carries the requests of all its clients. */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders
} from "node:http2"
import type { Duplex } from "node:stream"
import { connect as connectTls } from "node:tls"
import { noSuchPath } from "#impl/api-server/status.ts"
import type { ApiResource } from "#impl/http/api-resources.ts"
import type { ClientFrame, ServerFrame, User } from "#impl/ports/api.ts"
import { originOf } from "#harness/external/on-kubernetes/commits.ts"
import { httpRequestOf } from "#harness/external/on-kubernetes/http-request.ts"
import { frameOf, type HttpResponse, watchEventOf } from "#harness/external/on-kubernetes/http-response.ts"

export interface LinkOptions {
  /** Of an administrator. */
  readonly token: string
  /** If true, a request with a user is made as that user. */
  readonly hasRbac: boolean
  readonly resources: () => ReadonlyArray<ApiResource>
  readonly onFrame: (connection: number, frame: ServerFrame) => void
  /** The server has ended the connection, or has announced that it will. */
  readonly onClose: () => void
}

type RequestFrame = Extract<ClientFrame, { readonly type: "request" }>

/** More than any cluster of a run has, so that no request waits for a stream. */
export const streams_max = 10_000
const window_bytes = 2 ** 30

const impersonating = ({ groups, name }: User): OutgoingHttpHeaders => ({
  "impersonate-user": name,
  "impersonate-group": [...groups]
})

export class ServerLink {
  isOpen = true
  readonly #options: LinkOptions
  readonly #session: ClientHttp2Session
  /** By the client's connection, and then by the id of the request. */
  readonly #streams = new Map<number, Map<number, ClientHttp2Stream>>()

  constructor(socket: Duplex, options: LinkOptions) {
    this.#options = options
    this.#session = connect("https://localhost", {
      // The stream leads to the process itself and never leaves memory, so there is no other peer to tell it from.
      createConnection: () => connectTls({ socket, ALPNProtocols: ["h2"], rejectUnauthorized: false }),
      peerMaxConcurrentStreams: streams_max,
      maxSessionMemory: 256,
      settings: { initialWindowSize: window_bytes }
    })
    this.#session.once("connect", () => this.#session.setLocalWindowSize(window_bytes))
    const end = (): void => {
      if (!this.isOpen) return
      this.close()
      options.onClose()
    }
    this.#session.on("error", end).on("goaway", end).on("close", end)
  }

  /** No callback is called after this. */
  close(): void {
    this.isOpen = false
    this.#session.destroy()
  }

  /** Asks for a path such as /readyz. */
  probe(path: string, onResult: (isOk: boolean) => void): void {
    const stream = this.#open({ ":path": path }, undefined)
    let isOk = false
    stream?.on("response", (headers) => (isOk = headers[":status"] === 200)).resume()
    stream?.on("close", () => this.isOpen && onResult(isOk))
  }

  /** Without a frame, the client has gone. */
  fromClient(connection: number, frame: ClientFrame | undefined): void {
    if (!this.isOpen) return
    const streams = this.#streams.get(connection) ?? new Map<number, ClientHttp2Stream>()
    this.#streams.set(connection, streams)
    if (frame?.type === "request") return this.#send(connection, streams, frame)
    for (const id of frame === undefined ? streams.keys() : [frame.id]) {
      const stream = streams.get(id)
      streams.delete(id)
      stream?.close(constants.NGHTTP2_CANCEL)
    }
    if (frame === undefined) this.#streams.delete(connection)
  }

  #open(headers: OutgoingHttpHeaders, body: string | undefined): ClientHttp2Stream | undefined {
    if (this.#session.destroyed || this.#session.closed) return undefined
    const authorized = { ...headers, authorization: `Bearer ${this.#options.token}` }
    const stream = this.#session.request(authorized, { endStream: body === undefined })
    if (body !== undefined) stream.end(body)
    // An error is followed by "close".
    return stream.setEncoding("utf8").on("error", () => {})
  }

  #send(connection: number, streams: Map<number, ClientHttp2Stream>, frame: RequestFrame): void {
    const { hasRbac, onFrame, resources } = this.#options
    const { id, request, userAgent } = frame
    const http = httpRequestOf(request, resources())
    if (http === undefined) return onFrame(connection, { type: "status", id, status: noSuchPath })
    const identity = hasRbac && request.user !== undefined ? impersonating(request.user) : {}
    const headers = { ...http.headers, ...identity, "user-agent": userAgent, "audit-id": originOf(frame) }
    const stream = this.#open(headers, http.body)
    if (stream === undefined) return
    streams.set(id, stream)
    const isWanted = (): boolean => this.isOpen && streams.has(id)
    const respond = (response: ServerFrame): void => {
      if (isWanted()) onFrame(connection, response)
    }
    // Closing the link ends a stream without an error code, in the middle of its body.
    const onResponse = (response: HttpResponse): void => {
      if (isWanted()) respond(frameOf(id, http.resource, response))
    }
    stream.on("response", (received) => {
      if (request.verb === "watch" && received[":status"] === 200) readWatch(stream, id, respond)
      else readWhole(stream, received, onResponse)
      stream.on("close", () => streams.delete(id))
    })
  }
}

/** A response that breaks off gets no frame, so its client does not learn the outcome. */
const readWhole = (
  stream: ClientHttp2Stream,
  headers: IncomingHttpHeaders,
  onResponse: (response: HttpResponse) => void
): void => {
  let body = ""
  stream.on("data", (chunk: string) => (body += chunk))
  stream.on("close", () => stream.rstCode === constants.NGHTTP2_NO_ERROR && onResponse({ headers, body }))
}

const readWatch = (stream: ClientHttp2Stream, id: number, respond: (frame: ServerFrame) => void): void => {
  let rest = ""
  respond({ type: "watching", id })
  stream.on("data", (chunk: string) => {
    const lines = (rest + chunk).split("\n")
    rest = lines.pop()!
    for (const line of lines) respond({ type: "event", id, event: watchEventOf(line) })
  })
  stream.on("close", () => respond({ type: "watchClosed", id }))
}
