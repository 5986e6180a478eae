/** Reads one column of the stored runs. It parses an entry only when a run needs it. */
import { readFileSync } from "node:fs"
import { brotliDecompressSync } from "node:zlib"

type Lists = ReadonlyArray<Array<number>>

const newline = 10

export class Column<Entry> {
  readonly #text: Buffer
  /** By the position of an entry: where its line begins. */
  readonly #starts: Array<number> = [0]
  readonly #entries: Lists
  readonly #numbers: Lists
  /** By position: the entries that several runs have. Keeping the others would only fill the heap. */
  readonly #parsed: Array<Entry | undefined>
  readonly #isShared: Uint8Array

  constructor(file: string) {
    const text = (this.#text = brotliDecompressSync(readFileSync(file)))
    for (let end = text.indexOf(newline); end >= 0; end = text.indexOf(newline, end + 1)) this.#starts.push(end + 1)
    ;[this.#entries, this.#numbers] = this.#line(0) as [Lists, Lists]
    this.#parsed = Array.from({ length: this.#starts.length })
    this.#isShared = new Uint8Array(this.#starts.length)
    let known = 0
    for (const positions of this.#entries) {
      for (let index = 0; index < positions.length; index++) {
        if (positions[index] === 0) positions[index] = ++known
        else this.#isShared[positions[index]!] = 1
      }
    }
  }

  #line(number: number): unknown {
    return JSON.parse(this.#text.toString("utf8", this.#starts[number], this.#starts[number + 1]))
  }

  has(run: number): boolean {
    return this.#entries[run]!.length > 0
  }

  entriesOf(run: number): ReadonlyArray<Entry> {
    return this.#entries[run]!.map((position) => {
      const entry = this.#parsed[position] ?? (this.#line(position) as Entry)
      if (this.#isShared[position] === 1) this.#parsed[position] = entry
      return entry
    })
  }

  numbersOf(run: number): ReadonlyArray<number> {
    return this.#numbers[run]!
  }
}
