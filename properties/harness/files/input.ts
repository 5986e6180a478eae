/** Opens a file, a pipe or standard input as a stream of text: decompressed, decoded, with "\n" line ends. */
import { createReadStream, statSync } from "node:fs"
import { createGunzip } from "node:zlib"
import { BadInput, cannotRead, errorCode, nameOf } from "#harness/files/bad-input.ts"
import { ChunkDecoder, isGzip } from "#harness/files/encoding.ts"
import { PipeCopy } from "#harness/files/pipe-copy.ts"
import { pipeText } from "#harness/files/text.ts"

export interface Input {
  /** The path, or "standard input". */
  readonly name: string
  /** The first 64 KiB of the text, for `fileKindOf`. */
  readonly head: string
  /** False for a pipe, whose `chunks` can be called only once, or with `keepsPipe` again after its end. */
  readonly isRereadable: boolean
  /** True once `chunks` has found that the gzip data is cut short. The text before the cut is delivered. */
  readonly isCut: boolean
  /** The size of the file, and how much of it the latest call of `chunks` has read. A pipe has size 0. */
  readonly bytes: { readonly size: number; readonly read: number }
  /** The text from its beginning. Throws BadInput. */
  chunks(): AsyncGenerator<string>
}

export const headLength = 1 << 16
const chunk_bytes = 1 << 18
/** gzip expands at most about 1,000 times, so one slice yields at most 16 MiB. */
const slice_bytes = 1 << 14

type Bytes = AsyncGenerator<Buffer>

async function* concatenated<T>(first: ReadonlyArray<T>, rest: AsyncGenerator<T>): AsyncGenerator<T> {
  try {
    yield* first
    yield* rest
  } finally {
    await rest.return(undefined)
  }
}

/** Reads until the chunks have `length` elements or end. Returns those chunks, and the whole stream again. */
const peek = async <T extends { readonly length: number }>(
  chunks: AsyncGenerator<T>, length: number
): Promise<readonly [first: ReadonlyArray<T>, all: AsyncGenerator<T>]> => {
  const first: Array<T> = []
  for (let total = 0; total < length;) {
    const next = await chunks.next()
    if (next.done === true) break
    first.push(next.value)
    total += next.value.length
  }
  return [first, concatenated(first, chunks)]
}

async function* bytesOf(path: string, bytes: { read: number }): Bytes {
  bytes.read = 0
  for await (const chunk of path === "-" ? process.stdin : createReadStream(path, { highWaterMark: chunk_bytes })) {
    bytes.read += chunk.length
    yield chunk
  }
}

/** Feeds zlib by hand, because a piped stream discards its buffered output when the data turns out to be cut. */
async function* gunzipped(bytes: Bytes, onCut: () => void): Bytes {
  const gunzip = createGunzip({ chunkSize: chunk_bytes })
  const output: Array<Buffer> = []
  let settle: (error?: unknown) => void = () => {}
  gunzip.on("data", (chunk: Buffer) => output.push(chunk)).on("error", (error) => settle(error))
  const closed = new Promise<void>((resolve) => gunzip.on("close", resolve))
  const step = (start: () => void): Promise<unknown> => new Promise((resolve) => {
    settle = resolve
    start()
  })
  try {
    for await (const chunk of bytes) {
      for (let at = 0; at < chunk.length && !gunzip.readableEnded; at += slice_bytes) {
        const error = await step(() => gunzip.write(chunk.subarray(at, at + slice_bytes), settle))
        if (error instanceof Error) throw error
        yield* output.splice(0)
      }
    }
    const error = await Promise.race([step(() => gunzip.end()), closed])
    yield* output.splice(0)
    if (error instanceof Error && errorCode(error) !== "Z_BUF_ERROR") throw error
    if (error instanceof Error) onCut()
  } finally {
    gunzip.destroy()
  }
}

async function* textOf(path: string, progress: { read: number }, onCut: () => void): AsyncGenerator<string> {
  const text = pipeText(path)
  if (text !== undefined) return yield text
  try {
    const [magic, raw] = await peek(bytesOf(path, progress), 2)
    const [first, bytes] = await peek(isGzip(Buffer.concat(magic, 2)) ? gunzipped(raw, onCut) : raw, 2)
    const decoder = new ChunkDecoder(Buffer.concat(first, 2))
    for await (const chunk of bytes) yield decoder.take(chunk)
    yield decoder.end()
  } catch (error) {
    throw cannotRead(nameOf(path), error)
  }
}

/** Reads the head of the file. A regular file is closed again until `chunks` is called. Throws BadInput. */
export const openInput = async (path: string, keepsPipe = false): Promise<Input> => {
  const name = nameOf(path)
  let isCut = false
  const bytes = { size: 0, read: 0 }
  const read = (): AsyncGenerator<string> => textOf(path, bytes, () => { isCut = true })
  const opened = read()
  const [first, all] = await peek(opened, headLength)
  const isRereadable = path !== "-" && statSync(path).isFile()
  if (isRereadable) {
    await opened.return(undefined)
    Object.assign(bytes, { size: statSync(path).size, read: 0 })
  }
  const copy = keepsPipe && !isRereadable ? new PipeCopy(name) : undefined
  let unread = isRereadable ? undefined : copy?.write(all) ?? all
  return {
    // A copy, since a slice would keep the whole chunk alive for each of many files.
    name, head: structuredClone(first.join("").slice(0, headLength)), isRereadable, bytes,
    get isCut() { return isCut },
    chunks: () => {
      const chunks = isRereadable ? read() : unread ?? copy?.read()
      if (chunks === undefined) throw new BadInput({ message: `${name} is a pipe and can be read only once` })
      unread = undefined
      return chunks
    }
  }
}
