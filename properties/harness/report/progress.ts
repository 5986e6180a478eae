/** Progress of long work, on stderr: a bar that is redrawn on a terminal, and elsewhere a line every 10 seconds. */
import { shownText } from "#harness/processes/outlet.ts"

export interface ProgressOutput {
  readonly isTTY?: boolean
  readonly columns?: number
  readonly write: (text: string) => unknown
}

const redrawInterval_ms = 100
const lineInterval_ms = 10_000
const barWidth = 20
const eraseLine = "\r\u001b[K"

export class Progress {
  readonly #output: ProgressOutput
  readonly #now_ms: () => number
  readonly #began_ms: number
  #lastUpdateAt_ms: number
  #isDrawn = false

  constructor(output: ProgressOutput = process.stderr, now_ms: () => number = () => performance.now()) {
    this.#output = output
    this.#now_ms = now_ms
    this.#began_ms = this.#lastUpdateAt_ms = now_ms()
  }

  /** May be called as often as the caller likes. `done` is the completed fraction, from 0 to 1. */
  update(done: number, given: string): void {
    const now_ms = this.#now_ms()
    const { columns, isTTY = false } = this.#output
    if (now_ms - this.#lastUpdateAt_ms < (isTTY ? redrawInterval_ms : lineInterval_ms)) return
    this.#lastUpdateAt_ms = now_ms
    const text = shownText(given)
    const elapsed = `${Math.round((now_ms - this.#began_ms) / 1000)} s`
    if (!isTTY) return void this.#output.write(`${elapsed}: ${text}\n`)
    const bar = "#".repeat(Math.round(Math.min(1, done) * barWidth)).padEnd(barWidth, "-")
    // A line that wraps cannot be erased. A terminal of unknown size reports 0 columns.
    this.#output.write(eraseLine + `[${bar}] ${elapsed}: ${text}`.slice(0, (columns || 80) - 1))
    this.#isDrawn = true
  }

  /** Names a violation at once. Its message may quote a Secret, and is left to the report, which masks that. */
  announce(id: string, subject: string | undefined): void {
    this.note(`found a violation of ${id}${subject === undefined ? "" : ` in ${subject}`}`)
  }

  /** Writes a line to standard error, if the bar is there. */
  note(text: string): void {
    this.clear()
    if (this.#output === process.stderr) console.error(text)
  }

  /** Removes the bar, so that other output can follow. */
  clear(): void {
    if (this.#isDrawn) this.#output.write(eraseLine)
    this.#isDrawn = false
  }
}
