/** Samples of long lists of test cases. The summary of a test run counts the cases that they leave out. */
import { spawnSync } from "node:child_process"
import { it, type RunnerTestFile, TestRunner } from "vitest"

declare module "vitest" {
  interface TaskMeta {
    /** Of a test file: the cases that its samples have left out. */
    leftOut?: number
    /** Of a test file whose samples rotate: the value of PLIMSOLL_ROTATION that selects the same samples again. */
    rotation?: number
  }
}

const playsEverything: boolean = process.env["PLIMSOLL_TESTS"] === "all"

const currentFile = (): RunnerTestFile => TestRunner.getCurrentTest()?.file ?? TestRunner.getCurrentSuite().file

const countLeftOut = (cases: number): void => {
  const { meta } = currentFile()
  meta.leftOut = (meta.leftOut ?? 0) + cases
}

/** Returns 0 outside a git checkout. */
const rotationOfCommit = (): number => {
  const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" })
  return status === 0 ? Number.parseInt(stdout.slice(0, 6), 16) : 0
}

/** A number that differs from commit to commit. Only the samples of real components depend on it. */
export const rotation = (): number => {
  const given = process.env["PLIMSOLL_ROTATION"]
  if (given !== undefined && !/^\d+$/.test(given)) throw new Error(`PLIMSOLL_ROTATION is no whole number: "${given}"`)
  const { meta } = currentFile()
  meta.rotation ??= given === undefined ? rotationOfCommit() : Number(given)
  return meta.rotation
}

/** Returns every nth case, or all with PLIMSOLL_TESTS=all. Never sample regressions, planted bugs or releases. */
export const sampleOf = <Case>(cases: ReadonlyArray<Case>, every: number, offset = 0): ReadonlyArray<Case> => {
  const sample = cases.filter((_, index) => playsEverything || index % every === offset % every)
  countLeftOut(cases.length - sample.length)
  return sample
}

/** Declares a slow test that runs only with PLIMSOLL_TESTS=all. */
export const itUnlessSampled = (name: string, test: () => void | Promise<void>): void => {
  if (playsEverything) it(name, test)
  else countLeftOut(1)
}
