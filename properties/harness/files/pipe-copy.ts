/** A compressed copy in memory of the text of a pipe, so that a command can read the pipe a second time. */
import { deflateRawSync, inflateRawSync } from "node:zlib"
import { BadInput } from "#harness/files/bad-input.ts"

const MiB = 1 << 20
const pipeCopy_bytes = 64 * MiB

export class PipeCopy {
  readonly #name: string
  readonly #limit_bytes: number
  /** Undefined once the copy has exceeded its limit. */
  #chunks: Array<Buffer> | undefined = []
  #size = 0

  constructor(name: string, limit_bytes = pipeCopy_bytes) {
    this.#name = name
    this.#limit_bytes = limit_bytes
  }

  async *write(chunks: AsyncGenerator<string>): AsyncGenerator<string> {
    for await (const chunk of chunks) {
      if (this.#chunks !== undefined) {
        // zlib returns a part of a larger buffer, which a copy does not keep alive.
        const packed = Buffer.from(deflateRawSync(chunk, { level: 1 }))
        this.#size += packed.length
        if (this.#size > this.#limit_bytes) this.#chunks = undefined
        else this.#chunks.push(packed)
      }
      yield chunk
    }
  }

  /** Throws BadInput if the text was too long to keep. */
  async *read(): AsyncGenerator<string> {
    if (this.#chunks === undefined) {
      throw new BadInput({ message: `${this.#name} is a pipe with more than ${this.#limit_bytes / MiB} MiB after ` +
        "compression, so it cannot be read again; save it to a file" })
    }
    for (const chunk of this.#chunks) yield inflateRawSync(chunk).toString()
  }
}
