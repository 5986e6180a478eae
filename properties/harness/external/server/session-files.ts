/** The files of a served session. They contain what clients sent, so only their owner can read them. */
import { closeSync, openSync, readSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Line } from "#model/events.ts"
import type { ExternalInput, RunInput } from "#harness/generate/run-input.ts"
import { describeFileError } from "#harness/files/bad-input.ts"
import { requestLogHeader } from "#harness/saved/request-log.ts"
import { encodeFooter, encodeHeader, encodeLine, type Header } from "#traces/format.ts"
import { uncheckedRun } from "#harness/saved/input-trace.ts"
import { InputStandIns, standInDifference, storableInput } from "#harness/run/input-stand-ins.ts"

const chunk_bytes = 1 << 20
const create = (file: string): number => {
  rmSync(file, { force: true })
  return openSync(file, "wx+", 0o600)
}

export interface SessionFileOptions {
  /** Receives a sentence for each file that cannot be written, or that does not show the whole session. */
  readonly onLoss?: (message: string) => void
  readonly keepsSecretValues?: boolean | undefined
}

/** After the constructor, a failed write ends only that file, so that the session still reaches its verdict. */
export class SessionFiles {
  readonly requestLog: string
  readonly #trace: string
  readonly #onLoss: (message: string) => void
  /** Each descriptor is undefined once its file is closed. */
  #log: number | undefined
  /** The events so far, in a file without a name. The header that precedes them is known only at the end. */
  #events: number | undefined
  #isTraceLost = false
  #unwritten = ""
  #lines = 0
  #last_ms = 0
  /** Those of the request log. Undefined if the files keep the values of Secrets. */
  readonly #standIns: InputStandIns | undefined

  /** Both files start with `name`. */
  constructor(directory: string, name: string, input: RunInput, options: SessionFileOptions = {}) {
    const { keepsSecretValues = false, onLoss = () => {} } = options
    this.#standIns = keepsSecretValues ? undefined : new InputStandIns()
    this.requestLog = join(directory, `${name}.requests.ndjson`)
    this.#trace = join(directory, `${name}.ndjson`)
    this.#onLoss = onLoss
    try {
      this.#events = create(`${this.#trace}.part`)
      rmSync(`${this.#trace}.part`)
      this.#log = openSync(this.requestLog, "w", 0o600)
      writeFileSync(this.#log, `${requestLogHeader(this.#standIns?.inSecrets(input) ?? input)}\n`)
    } catch (error) {
      this.discard()
      throw error
    }
  }

  /** The file that repeats the session: its trace, or the request log if the trace could not be written. */
  get trace(): string {
    return this.#isTraceLost ? this.requestLog : this.#trace
  }

  addInput(input: ExternalInput): void {
    if (this.#log === undefined) return
    try {
      writeFileSync(this.#log, `${JSON.stringify(this.#standIns?.inExternal(input) ?? input)}\n`)
    } catch (error) {
      this.#closeLog()
      this.#reportLoss(this.requestLog, error, "it lacks the later requests")
    }
  }

  /** Called inside the simulation, so it does not write. */
  addEvent(line: Line): void {
    if (this.#events === undefined) return
    this.#unwritten += `${encodeLine(line)}\n`
    this.#lines++
    this.#last_ms = line.at_ms
  }

  flush(): void {
    try {
      if (this.#events !== undefined) writeFileSync(this.#events, this.#unwritten)
    } catch (error) {
      this.#loseTrace(error)
    }
    this.#unwritten = ""
  }

  /** For a session that did not start. */
  discard(): void {
    this.#closeEvents()
    this.#closeLog()
    rmSync(this.requestLog, { force: true })
  }

  /** Writes the trace, which replaces the request log. */
  finish(header: Header): void {
    this.flush()
    this.#closeLog()
    if (this.#events === undefined) return
    try {
      this.#writeTrace(header, this.#events)
    } catch (error) {
      return this.#loseTrace(error)
    }
    this.discard()
  }

  #writeTrace(header: Header, events: number): void {
    const part = `${this.#trace}.part`
    const trace = create(part)
    try {
      const input = this.#standIns === undefined ? header.input : storableInput(header.input as RunInput)
      writeFileSync(trace, `${encodeHeader({ ...header, input })}\n`)
      const count = input === header.input ? this.#copyEvents(events, trace) : this.#repeat(input as RunInput, trace)
      writeFileSync(trace, `${encodeFooter(count)}\n`)
      renameSync(part, this.#trace)
    } finally {
      closeSync(trace)
      rmSync(part, { force: true })
    }
  }

  /** Returns the number of events. */
  #copyEvents(events: number, trace: number): number {
    const chunk = Buffer.alloc(chunk_bytes)
    for (let offset = 0, size; (size = readSync(events, chunk, 0, chunk_bytes, offset)) > 0; offset += size) {
      writeFileSync(trace, chunk.subarray(0, size))
    }
    return this.#lines
  }

  /** The session's own events have the values of Secrets, so this writes those of the input with stand-ins. */
  #repeat(input: RunInput, trace: number): number {
    let count = 0
    let last_ms = 0
    let text = ""
    const { until_ms } = input
    const take = (line: Line): boolean => {
      if (until_ms === undefined ? count === this.#lines : line.at_ms > until_ms) return false
      count++
      last_ms = line.at_ms
      text += `${encodeLine(line)}\n`
      return true
    }
    for (const _ of uncheckedRun(input, take)) {
      writeFileSync(trace, text)
      text = ""
    }
    writeFileSync(trace, text)
    if (count !== this.#lines || last_ms !== this.#last_ms) this.#onLoss(standInDifference(this.#trace))
    return count
  }

  /** Closing the events frees their space for the request log. */
  #loseTrace(error: unknown): void {
    this.#isTraceLost = true
    this.#closeEvents()
    this.#reportLoss(this.#trace, error, `plimsoll replay --to computes the trace from ${this.requestLog}`)
  }

  #reportLoss(file: string, error: unknown, consequence: string): void {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    this.#onLoss(`cannot write ${file}: ${describeFileError(error)}; ${consequence}`)
  }

  #closeLog(): void {
    if (this.#log !== undefined) closeSync(this.#log)
    this.#log = undefined
  }

  #closeEvents(): void {
    if (this.#events !== undefined) closeSync(this.#events)
    this.#events = undefined
  }
}
