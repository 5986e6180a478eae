/** The files of a served session. They contain the Secrets that clients sent, so only their owner can read them. */
import { closeSync, openSync, readSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Line } from "#model/events.ts"
import type { ExternalInput, RunInput } from "#properties/harness/generators/run-input.ts"
import { requestLogHeader } from "#properties/harness/serve/request-log.ts"
import { encodeFooter, encodeHeader, encodeLine, type Header } from "#traces/format.ts"

const chunk_bytes = 1 << 20
const create = (file: string): number => {
  rmSync(file, { force: true })
  return openSync(file, "wx+", 0o600)
}

export class SessionFiles {
  readonly requestLog: string
  readonly trace: string
  readonly #log: number
  /** The events so far, in a file without a name. The header that precedes them is known only at the end. */
  readonly #events: number
  #unwritten = ""
  #lines = 0

  /** Both files start with `name`. */
  constructor(directory: string, name: string, input: RunInput) {
    this.requestLog = join(directory, `${name}.requests.ndjson`)
    this.trace = join(directory, `${name}.ndjson`)
    this.#events = create(`${this.trace}.part`)
    rmSync(`${this.trace}.part`)
    this.#log = openSync(this.requestLog, "w", 0o600)
    writeFileSync(this.#log, `${requestLogHeader(input)}\n`)
  }

  addInput(input: ExternalInput): void {
    writeFileSync(this.#log, `${JSON.stringify(input)}\n`)
  }

  /** Called inside the simulation, so it does not write. */
  addEvent(line: Line): void {
    this.#unwritten += `${encodeLine(line)}\n`
    this.#lines++
  }

  flush(): void {
    writeFileSync(this.#events, this.#unwritten)
    this.#unwritten = ""
  }

  /** For a session that did not start. */
  discard(): void {
    for (const file of [this.#events, this.#log]) closeSync(file)
    rmSync(this.requestLog, { force: true })
  }

  /** Writes the trace, which replaces the request log. */
  finish(header: Header): void {
    this.flush()
    const trace = create(`${this.trace}.part`)
    writeFileSync(trace, `${encodeHeader(header)}\n`)
    const chunk = Buffer.alloc(chunk_bytes)
    for (let offset = 0, size; (size = readSync(this.#events, chunk, 0, chunk_bytes, offset)) > 0; offset += size) {
      writeFileSync(trace, chunk.subarray(0, size))
    }
    writeFileSync(trace, `${encodeFooter(this.#lines)}\n`)
    for (const file of [trace, this.#events, this.#log]) closeSync(file)
    renameSync(`${this.trace}.part`, this.trace)
    rmSync(this.requestLog, { force: true })
  }
}
