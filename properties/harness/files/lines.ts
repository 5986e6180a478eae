/** Streams the lines of an input in batches, so that memory does not grow with the file. */
import type { Input } from "#harness/files/input.ts"
import { inputLimits, overLimit, SinceLastRecord } from "#harness/files/limits.ts"

export interface TextLine {
  readonly text: string
  /** The first line has number 1. */
  readonly number: number
}

/** Receives a line, or a part of a long one. `isEnd` is true for the part that ends the line. */
export type OnPart = (text: string, number: number, isEnd: boolean) => void

/** Splits chunks of text into lines. It passes on a line in parts once `partLength` characters are waiting. */
export class LineSplitter {
  readonly #partLength: number
  readonly #onPart: OnPart
  #rest = ""
  #number = 1

  constructor(partLength: number, onPart: OnPart) {
    this.#partLength = partLength
    this.#onPart = onPart
  }
  take(chunk: string): void {
    let from = 0
    for (let to = chunk.indexOf("\n"); to >= 0; to = chunk.indexOf("\n", from)) {
      this.#onPart(this.#rest + chunk.slice(from, to), this.#number++, true)
      this.#rest = ""
      from = to + 1
    }
    this.#rest += chunk.slice(from)
    if (this.#rest.length <= this.#partLength) return
    this.#onPart(this.#rest, this.#number, false)
    this.#rest = ""
  }
  /** Passes on a last line that has no line end. */
  end(): void {
    if (this.#rest !== "") this.#onPart(this.#rest, this.#number, true)
  }
}

/** The lines that are not blank. The caller should look at `input.isCut` afterwards. Throws BadInput. */
export async function* linesOf(input: Input): AsyncGenerator<ReadonlyArray<TextLine>> {
  const lines: Array<TextLine> = []
  const blank = new SinceLastRecord(input.name)
  const splitter = new LineSplitter(inputLimits.line, (text, number) => {
    if (text.length > inputLimits.line) throw overLimit("line", `${input.name}:${number}`)
    if (!/\S/.test(text)) return blank.add(text.length, number)
    blank.reset()
    lines.push({ text, number })
  })
  for await (const chunk of input.chunks()) {
    splitter.take(chunk)
    if (lines.length > 0) yield lines.splice(0)
  }
  splitter.end()
  if (lines.length > 0) yield lines
}
