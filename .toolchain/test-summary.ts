/**
 * A Vitest reporter. For each tier it prints the slowest files, and the number of cases that samples have left out.
 * For a failed file whose samples rotate, it prints the command that plays the same samples.
 * In CI it fails the run if a test was skipped, so that a missing tool or file is noticed.
 */
import type { Reporter, TestModule } from "vitest/node"

const slowestShown = 5

const secondsOf = (file: TestModule): number => file.diagnostic().duration / 1_000
const leftOutIn = (file: TestModule): number => (file.meta() as { leftOut?: number }).leftOut ?? 0
const sumOf = (numbers: ReadonlyArray<number>): number => numbers.reduce((sum, number) => sum + number, 0)

const summaryOf = (tier: string, files: ReadonlyArray<TestModule>): ReadonlyArray<string> => {
  const slowest = files.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, slowestShown)
  const lines = [
    `${tier}: ${files.length} files in ${sumOf(files.map(secondsOf)).toFixed(0)} s of worker time. The slowest:`,
    ...slowest.map((file) => `${secondsOf(file).toFixed(1).padStart(8)} s  ${file.relativeModuleId}`)
  ]
  const sampled = files.filter((file) => leftOutIn(file) > 0)
  if (sampled.length === 0) return lines
  return [
    ...lines,
    `${tier}: samples left out ${sumOf(sampled.map(leftOutIn))} cases, which PLIMSOLL_TESTS=all plays:`,
    ...sampled.map((file) => `${String(leftOutIn(file)).padStart(10)}  ${file.relativeModuleId}`)
  ]
}

const repeatCommandsOf = (file: TestModule): ReadonlyArray<string> => {
  const { rotation } = file.meta() as { rotation?: number }
  if (rotation === undefined || file.ok()) return []
  const tests = process.env["PLIMSOLL_TESTS"] === "all" ? "PLIMSOLL_TESTS=all " : ""
  return [`${tests}PLIMSOLL_ROTATION=${rotation} npx vitest run ${file.relativeModuleId}`]
}

export class TestSummary implements Reporter {
  onTestRunEnd(files: ReadonlyArray<TestModule>): void {
    for (const [tier, ofTier] of Map.groupBy(files, ({ project }) => project.name)) {
      process.stdout.write(`\n${summaryOf(tier, ofTier).join("\n")}\n`)
    }
    for (const command of files.flatMap(repeatCommandsOf)) process.stdout.write(`To repeat the failure: ${command}\n`)
    if (process.env["CI"] === undefined) return
    const skipped = files.flatMap((file) => [...file.children.allTests("skipped")])
    for (const test of skipped) process.stderr.write(`skipped: ${test.module.moduleId}: ${test.fullName}\n`)
    if (skipped.length > 0) process.exitCode = 1
  }
}
