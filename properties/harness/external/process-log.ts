/** The output of a run's external processes, as a file beside its trace. Only its owner can read it, as the trace. */
import { closeSync, openSync, rmSync, writeFileSync } from "node:fs"
import { describeFileError } from "#harness/files/bad-input.ts"
import { warn } from "#harness/report/output-directory.ts"

/** The file is created by its first line. A failure to write it does not end the run. */
export class ProcessLog {
  readonly #path: string
  #descriptor: number | undefined
  #isLost = false
  #isClosed = false

  constructor(path: string) {
    this.#path = path
  }

  /** Undefined if the file is missing or incomplete. */
  get path(): string | undefined {
    return this.#descriptor === undefined || this.#isLost ? undefined : this.#path
  }

  /** The line begins with the simulated time, by which a reader finds its place in the trace. */
  add(at_ms: number, text: string): void {
    if (this.#isLost || this.#isClosed) return
    try {
      this.#descriptor ??= this.#create()
      writeFileSync(this.#descriptor, `${(at_ms / 1_000).toFixed(3).padStart(8)} s  ${text}\n`)
    } catch (error) {
      this.#isLost = true
      warn(`cannot write ${this.#path}: ${describeFileError(error)}`)
    }
  }

  /** A run that is stopped before the process has printed anything still gets its log. */
  noteStop(stop_ms: number | undefined): void {
    if (stop_ms === undefined || this.#descriptor !== undefined) return
    this.add(stop_ms, "plimsoll: the run was stopped before the process printed anything")
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor)
    this.#isClosed = true
  }

  /** For a run that could not be played, and leaves no trace either. */
  discard(): void {
    if (this.#descriptor !== undefined) rmSync(this.#path, { force: true })
  }

  #create(): number {
    rmSync(this.#path, { force: true })
    return openSync(this.#path, "wx", 0o600)
  }
}
