/**
 * Writes a recording's lines in order of arrival. Gzip is flushed every second, so that a killed recorder leaves a
 * readable file. A failed write is reported once, and what was written stays.
 */
import { createWriteStream, fchmodSync, openSync, statSync } from "node:fs"
import { finished, pipeline, type Writable } from "node:stream"
import { constants, createGzip, type Gzip } from "node:zlib"
import { describeError, CannotRecord } from "#harness/modes/judge/record/errors.ts"

const flushInterval_ms = 1_000

export type Mark = Readonly<Record<string, string | number>>

const ownerOnly = 0o600

/** Opens a file that only its owner can read. Refuses a file that has content: it may be a recording. */
const openFile = (file: string): number => {
  try {
    const existing = statSync(file, { throwIfNoEntry: false })
    if (existing?.isFile() === true && existing.size > 0) {
      throw new CannotRecord(`${file} already exists; choose another --out, or remove it`)
    }
    const descriptor = openSync(file, "w", ownerOnly)
    // The mode of open() applies to a new file only.
    if (existing?.isFile() === true) fchmodSync(descriptor, ownerOnly)
    return descriptor
  } catch (error) {
    if (error instanceof CannotRecord) throw error
    throw new CannotRecord(`cannot write ${file}: ${describeError(error)}`)
  }
}

export class Writer {
  lines = 0
  /** Why the file can no longer be written. */
  failed: string | undefined
  readonly #sink: Writable
  readonly #gzip: Gzip | undefined
  readonly #now: () => number
  readonly #ended: Promise<void>
  readonly #flushing: NodeJS.Timeout | undefined
  #isFlushed = true
  /** Resolves when the buffer has drained. */
  #drained: Promise<void> | undefined

  /** `onFailure` is called once. `now` is the recorder's clock, in milliseconds. */
  constructor(file: Writable, isCompressed: boolean, now: () => number, onFailure: () => void) {
    this.#now = now
    this.#gzip = isCompressed ? createGzip() : undefined
    this.#sink = this.#gzip ?? file
    const fail = (error: Error | null | undefined): void => {
      if (!error || this.failed !== undefined) return
      this.failed = describeError(error)
      onFailure()
    }
    if (this.#gzip !== undefined) pipeline(this.#gzip, file, fail)
    this.#ended = new Promise((resolve) => finished(file, (error) => {
      fail(error)
      resolve()
    }))
    if (this.#gzip !== undefined) this.#flushing = setInterval(() => this.#flush(), flushInterval_ms).unref()
  }

  /** Compresses if the name ends in .gz. */
  static open(file: string, now: () => number, onFailure: () => void): Writer {
    const descriptor = openFile(file)
    return new Writer(createWriteStream(file, { fd: descriptor }), file.endsWith(".gz"), now, onFailure)
  }

  /** Writes the first line, the only one without `at`. */
  header(header: object): void {
    this.#put(`${JSON.stringify(header)}\n`)
  }

  /** Writes a line with the current time. `object` is JSON text, in pieces. */
  mark(mark: Mark, object?: ReadonlyArray<string>): Promise<void> | undefined {
    const head = JSON.stringify({ at: new Date(this.#now()).toISOString(), ...mark })
    if (object === undefined) return this.#put(`${head}\n`)
    this.#put(`${head.slice(0, -1)},"object":`, false)
    for (const piece of object) this.#put(piece, false)
    return this.#put("}\n")
  }

  /** Resolves when everything has been written, or a write has failed. */
  async end(): Promise<void> {
    clearInterval(this.#flushing)
    this.#sink.end()
    await this.#ended
  }

  /** Returns a promise if the caller should wait before it writes more. */
  #put(text: string, isLine = true): Promise<void> | undefined {
    if (this.failed !== undefined) return undefined
    const hasCapacity = this.#sink.write(text)
    if (isLine) this.lines++
    this.#isFlushed = false
    if (!hasCapacity) {
      this.#drained ??= new Promise((resolve) => {
        const done = (): void => {
          this.#sink.off("drain", done).off("close", done)
          this.#drained = undefined
          resolve()
        }
        this.#sink.on("drain", done).on("close", done)
      })
    }
    return isLine ? this.#drained : undefined
  }

  #flush(): void {
    if (this.#isFlushed || this.failed !== undefined) return
    this.#isFlushed = true
    this.#gzip?.flush(constants.Z_SYNC_FLUSH)
  }
}
