/**
 * Sends a finished command's output over SPDY/3.1 or WebSocket, the two protocols of `pods/exec`.
 * Source: client-go tools/remotecommand, v0.36; the SPDY/3.1 draft; RFC 6455.
 */
import { createHash } from "node:crypto"
import type { IncomingHttpHeaders } from "node:http"
import type { Duplex } from "node:stream"
import { constants, deflateRawSync } from "node:zlib"
import { invalidRequest } from "#impl/http/refusals.ts"

/** A WebSocket channel's number is its index here. */
const channels = ["stdin", "stdout", "stderr", "error", "resize"] as const
export type Stream = (typeof channels)[number]
type Output = Readonly<Partial<Record<Stream, string>>>
type Speak = (socket: Duplex, streams: ReadonlyArray<Stream>, output: Output) => void

/** The versions in which the error stream carries a Status. */
const versions = ["v5.channel.k8s.io", "v4.channel.k8s.io"]
const payload_max_bytes = 32_768

const chunksOf = (text = ""): ReadonlyArray<Buffer> => {
  const bytes = Buffer.from(text)
  return Array.from({ length: Math.ceil(bytes.length / payload_max_bytes) }, (_, index) =>
    bytes.subarray(index * payload_max_bytes, (index + 1) * payload_max_bytes)
  )
}

const switchTo = (socket: Duplex, headers: Readonly<Record<string, string>>): void => {
  const lines = Object.entries({ Connection: "Upgrade", ...headers }).map(([name, value]) => `${name}: ${value}`)
  socket.write(["HTTP/1.1 101 Switching Protocols", ...lines, "", ""].join("\r\n"))
}

const spdy = { synStream: 0x8003_0001, synReply: 0x8003_0002, finFlag: 1, head_bytes: 8 }
/** All header blocks of a connection form one zlib stream, which begins with these bytes. */
const zlibHeader = Buffer.from([0x78, 0x01])
const noHeaders = deflateRawSync(Buffer.alloc(4), { finishFlush: constants.Z_SYNC_FLUSH })

/** The first word is a control frame's version and type, or a data frame's stream. */
const spdyFrame = (firstWord: number, flags: number, payload: Buffer): Buffer => {
  const head = Buffer.alloc(spdy.head_bytes)
  head.writeUInt32BE(firstWord)
  head.writeUInt8(flags, 4)
  head.writeUIntBE(payload.length, 5, 3)
  return Buffer.concat([head, payload])
}

const readSpdyFrames = (socket: Duplex, onFrame: (firstWord: number, payload: Buffer) => void): void => {
  let unread = Buffer.alloc(0)
  socket.on("data", (bytes: Buffer) => {
    unread = Buffer.concat([unread, bytes])
    while (unread.length >= spdy.head_bytes) {
      const end = spdy.head_bytes + unread.readUIntBE(5, 3)
      if (unread.length < end) return
      onFrame(unread.readUInt32BE(), unread.subarray(spdy.head_bytes, end))
      unread = unread.subarray(end)
    }
  })
}

/**
 * Deviates: A stream is known by its position, in which client-go opens it, and not by its compressed headers. No
 * property sees this, because it changes only the encoding of a message.
 */
const overSpdy =
  (version: string): Speak =>
  (socket, streams, output) => {
    switchTo(socket, { Upgrade: "SPDY/3.1", "X-Stream-Protocol-Version": version })
    const ids: Array<number> = []
    readSpdyFrames(socket, (firstWord, payload) => {
      if (firstWord !== spdy.synStream || payload.length < 4 || ids.length === streams.length) return
      const block = ids.length === 0 ? [zlibHeader, noHeaders] : [noHeaders]
      socket.write(spdyFrame(spdy.synReply, 0, Buffer.concat([payload.subarray(0, 4), ...block])))
      if (ids.push(payload.readUInt32BE()) < streams.length) return
      for (const [index, id] of ids.entries()) {
        for (const chunk of chunksOf(output[streams[index]!])) socket.write(spdyFrame(id, 0, chunk))
        socket.write(spdyFrame(id, spdy.finFlag, Buffer.alloc(0)))
      }
    })
  }

const webSocket = { guid: "258EAFA5-E914-47DA-95CA-C5AB0DC85B11", binary: 0x82, short_max_bytes: 125 }
/** With the status 1000, a normal closure. */
const closeFrame = Buffer.from([0x88, 2, 0x03, 0xe8])

const channelFrame = (stream: Stream, chunk: Buffer): Buffer => {
  const length = chunk.length + 1
  const size = length <= webSocket.short_max_bytes ? [length] : [126, length >> 8, length & 0xff]
  return Buffer.concat([Buffer.from([webSocket.binary, ...size, channels.indexOf(stream)]), chunk])
}

const overWebSocket =
  (version: string, key: string): Speak =>
  (socket, streams, output) => {
    const accept = createHash("sha1").update(`${key}${webSocket.guid}`).digest("base64")
    switchTo(socket, { Upgrade: "websocket", "Sec-WebSocket-Accept": accept, "Sec-WebSocket-Protocol": version })
    for (const stream of channels.filter((channel) => streams.includes(channel))) {
      for (const chunk of chunksOf(output[stream])) socket.write(channelFrame(stream, chunk))
    }
    socket.resume().end(closeFrame)
  }

/** Throws Refusal. */
export const execProtocolFor = (headers: IncomingHttpHeaders): Speak => {
  const upgrade = /upgrade/i.test(headers.connection ?? "") ? headers.upgrade?.toLowerCase() : undefined
  if (upgrade !== "spdy/3.1" && upgrade !== "websocket") throw invalidRequest("Upgrade request required")
  const offered = String(headers[upgrade === "websocket" ? "sec-websocket-protocol" : "x-stream-protocol-version"])
  const version = offered.split(/\s*,\s*/).find((name) => versions.includes(name))
  if (version === undefined) throw invalidRequest(`unable to upgrade: the server accepts ${versions.join(" and ")}`)
  return upgrade === "websocket" ? overWebSocket(version, headers["sec-websocket-key"] ?? "") : overSpdy(version)
}
