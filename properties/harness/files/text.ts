/** Reads a small file whole and synchronously, with the decoding and the limits of the streaming readers. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs"
import { constants, gunzipSync } from "node:zlib"
import { cannotRead, errorCode, nameOf } from "#harness/files/bad-input.ts"
import { decodeText, isGzip } from "#harness/files/encoding.ts"
import { inputLimits, overLimit } from "#harness/files/limits.ts"
import { resolve } from "node:path"

/** The text of each pipe, by path. It is cached because a pipe can be read only once. */
const pipeCache = new Map<string, string>()
const readPaths = new Set<string>()

/** True if this process has read the file as input. */
export const wasRead = (path: string): boolean => readPaths.has(resolve(path))

/** The text of a pipe that `readText` has read already. */
export const pipeText = (path: string): string | undefined => pipeCache.get(path)

const readChunk = (descriptor: number, into: Buffer): number => {
  for (;;) {
    try {
      return readSync(descriptor, into)
    } catch (error) {
      // Windows reports the end of a pipe as EOF. EAGAIN means that a non-blocking pipe is empty: wait and retry.
      if (errorCode(error) === "EOF") return 0
      if (errorCode(error) !== "EAGAIN") throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
    }
  }
}

const readAll = (descriptor: number, name: string): Buffer => {
  if (fstatSync(descriptor).size > inputLimits.wholeFile) throw overLimit("wholeFile", name)
  const chunks: Array<Buffer> = []
  const buffer = Buffer.allocUnsafe(1 << 18)
  for (let total = 0, length; (length = readChunk(descriptor, buffer)) > 0;) {
    total += length
    if (total > inputLimits.wholeFile) throw overLimit("wholeFile", name)
    chunks.push(Buffer.from(buffer.subarray(0, length)))
  }
  return Buffer.concat(chunks)
}

const checkLineLimits = (text: string, name: string): void => {
  for (let from = 0; text.length - from > inputLimits.line;) {
    const end = text.lastIndexOf("\n", from + inputLimits.line)
    if (end < from) throw overLimit("line", name)
    from = end + 1
  }
  if (text.includes("\n".repeat(inputLimits.linesWithoutRecord + 2))) throw overLimit("linesWithoutRecord", name)
}

const gunzip = (raw: Buffer, name: string): Buffer => {
  const options = { maxOutputLength: inputLimits.wholeFile, chunkSize: 1 << 20 }
  // The first 64 KiB expand to at most 64 MiB: enough to refuse a decompression bomb without unpacking all of it.
  const first = gunzipSync(raw.subarray(0, 1 << 16), { ...options, finishFlush: constants.Z_SYNC_FLUSH })
  if (first.length > inputLimits.line) checkLineLimits(first.toString("latin1"), name)
  return gunzipSync(raw, options)
}

/** The text of a file, a pipe or `-`: decompressed, decoded, with "\n" line ends. Throws BadInput. */
export const readText = (path: string): string => {
  readPaths.add(resolve(path))
  const cached = pipeCache.get(path)
  if (cached !== undefined) return cached
  const name = nameOf(path)
  let descriptor = 0
  try {
    if (path !== "-") descriptor = openSync(path, "r")
    const raw = readAll(descriptor, name)
    const text = decodeText(isGzip(raw) ? gunzip(raw, name) : raw)
    checkLineLimits(text, name)
    if (path === "-" || !fstatSync(descriptor).isFile()) pipeCache.set(path, text)
    return text
  } catch (error) {
    throw errorCode(error) === "ERR_BUFFER_TOO_LARGE" ? overLimit("wholeFile", name) : cannotRead(name, error)
  } finally {
    if (descriptor !== 0) closeSync(descriptor)
  }
}
