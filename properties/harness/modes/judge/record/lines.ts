/** Reads a response as lines or as text. Bytes are joined before decoding, since a chunk may split a character. */
import type { Readable } from "node:stream"

const newline = 10

/** Yields each line without its newline. Text after the last newline is truncated, and is dropped. */
export const linesOf = async function*(stream: Readable): AsyncGenerator<string> {
  let partialLine: Array<Buffer> = []
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    let from = 0
    for (let to = chunk.indexOf(newline); to !== -1; to = chunk.indexOf(newline, from)) {
      const end = chunk.subarray(from, to)
      yield partialLine.length === 0 ? end.toString("utf8") : Buffer.concat([...partialLine, end]).toString("utf8")
      partialLine = []
      from = to + 1
    }
    if (from < chunk.length) partialLine.push(chunk.subarray(from))
  }
}
