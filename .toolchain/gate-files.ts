/** The files through which the gate and a run of Vitest communicate. They remain valid if the gate stops that run. */
import { appendFileSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Reporter, TestModule } from "vitest/node"

/** Set in a run of Vitest that the gate started. */
export const gateDirectory: string | undefined = process.env["PLIMSOLL_GATE"]

/** By a test file's absolute path: the last time at which it may start, as `Date.now()` gives it. */
export type LatestStarts = Readonly<Record<string, number>>

export interface FileResult {
  readonly file: string
  readonly passed: number
  /** The names of the tests that failed or were skipped, and the errors outside tests. */
  readonly failures: ReadonlyArray<string>
}

const startsFile = (directory: string): string => join(directory, "latest-starts.json")
const resultsFile = (directory: string): string => join(directory, "results.ndjson")

export const prepareRun = (directory: string, starts: LatestStarts): void => {
  writeFileSync(startsFile(directory), JSON.stringify(starts))
  writeFileSync(resultsFile(directory), "")
}

export const latestStartsIn = (directory: string): LatestStarts =>
  JSON.parse(readFileSync(startsFile(directory), "utf8"))

export const resultsIn = (directory: string): ReadonlyArray<FileResult> =>
  readFileSync(resultsFile(directory), "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line))

/** A Vitest reporter. It stores the result of each file that was started and has ended. */
export class GateReporter implements Reporter {
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
  }

  onTestModuleEnd(file: TestModule): void {
    const tests = [...file.children.allTests()]
    const unpassed = tests.filter((test) => test.result().state !== "passed")
    const errors = [file, ...file.children.allSuites()].flatMap((suite) => suite.errors())
    const failures = [...unpassed.map(({ fullName }) => fullName), ...errors.map(({ message }) => message)]
    if (tests.length === 0 && failures.length === 0) return
    const result: FileResult = { file: file.relativeModuleId, passed: tests.length - unpassed.length, failures }
    appendFileSync(resultsFile(this.#directory), `${JSON.stringify(result)}\n`)
  }
}
