/**
 * Writes the results of a shard as newline-delimited JSON: a header, one line per run, coverage and premise counts from
 * time to time, and an end. A line is written as soon as its run counts, so a killed process loses no such run.
 */
import { closeSync, openSync, writeFileSync } from "node:fs"
import { describeFileError } from "#harness/files/bad-input.ts"
import { shownText } from "#harness/processes/outlet.ts"
import { createOutDirectory, version } from "#harness/report/outcome.ts"
import { warn } from "#harness/report/output-directory.ts"
import { simulatorVersion } from "#harness/run/simulator-version.ts"
import { type Header, type Identity, type ResultLine, resultsFormat } from "#harness/search/results/format.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { basisOf } from "#harness/search/results/basis.ts"

export type Destination = Pick<ModeContext, "flags" | "out">

export class ResultsFile {
  readonly #path: string
  /** Undefined after a failed write. A full disk costs the file, and not the verdict. */
  #descriptor: number | undefined

  constructor({ flags = {}, out }: Destination, { shard, ...identity }: Identity) {
    createOutDirectory(out.path)
    this.#path = out.resultsFile(`results-${shard.index}-of-${shard.count}.1-of-1`)
    // The input of a violation in a user's application has its objects.
    this.#descriptor = openSync(this.#path, "w", identity.sweep === undefined ? 0o666 : 0o600)
    const worker = { first: shard.index - 1, every: shard.count, shards: shard.count }
    this.write({
      plimsoll: "results",
      format: resultsFormat,
      version,
      simulator: simulatorVersion,
      ...identity,
      basis: basisOf(flags),
      ...worker
    })
  }

  write(line: Header | ResultLine): void {
    if (this.#descriptor === undefined) return
    try {
      writeFileSync(this.#descriptor, `${shownText(JSON.stringify(line))}\n`)
    } catch (error) {
      warn(`cannot write ${this.#path}: ${describeFileError(error)}`)
      this.close()
    }
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor)
    this.#descriptor = undefined
  }
}
