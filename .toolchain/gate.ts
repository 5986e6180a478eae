/**
 * The second half of `.ci/run`, after the linter and `npm test`. It runs the tests that always run, and then as many
 * others as fit into the time limit.
 *
 * Usage: node .toolchain/gate.ts --elapsed SECONDS | --plan
 *
 * The gate plans for 21 minutes on two cores with empty caches, and prints the files that it leaves out.
 * 1. It always runs the regressions, the planted bugs, the stored formats and a sample of each law.
 * 2. The tests of the change get three quarters of the remaining time: first the changed tests and those of changed
 *    files, then the tests of the changed folders. test-subjects.ts declares these.
 * 3. Other tests fill the rest. The commit's hash selects them. Those that need long Go builds take their turn at one
 *    commit in three.
 *
 * The gate installs only the tools of the chosen files, and counts their time (test-tools.ts). On a slow machine it
 * starts no optional file that would end after 23 minutes, and stops those that still run at 24.5. Such a file is left
 * out, and does not fail.
 *
 * The change is the difference from PLIMSOLL_BASE, or else from origin/main. If origin/main already has the commit, as
 * in a fresh clone, the change consists of the commits of the six hours before it.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { parseArgs } from "node:util"
import { type FileResult, prepareRun, resultsIn } from "./gate-files.ts"
import { type Budget, filled, planOf, secondsFor, type TestFile, toolsOf } from "./gate-plan.ts"
import { defaultSeconds, recordedSeconds } from "./test-durations.ts"
import { alwaysRun, isTestIn, reasonsAfter } from "./test-subjects.ts"
import { tiersIn } from "./test-tiers.ts"
import { toolSeconds, toolsFor } from "./test-tools.ts"

/** In seconds since the start of `.ci/run`. */
const limits = {
  /** The plan ends here. */
  planned: 21 * 60,
  /** An optional file starts only if it should end before this time. */
  expected: 23 * 60,
  /** Optional work that still runs is stopped. */
  stopped: 24.5 * 60
}
/** An estimate of the wall time that `npm ci`, the build and the linter add to the tests. */
const preparationSeconds = 150

const { values: flags } = parseArgs({
  options: { plan: { type: "boolean" }, elapsed: { type: "string", default: "0" } }
})
const began_ms = Date.now() - Number(flags.elapsed) * 1_000
const timeAt = (seconds: number): number => began_ms + seconds * 1_000
const secondsUntil = (seconds: number): number => (timeAt(seconds) - Date.now()) / 1_000
const budgetOf = (seconds: number): Budget => ({ seconds, cores: 2, toolSeconds })

const root = join(import.meta.dirname, "..")
process.chdir(root)
const print = (line: string): void => void process.stdout.write(`${line}\n`)
const git = (...words: Array<string>): string => execFileSync("git", words, { encoding: "utf8" }).trim()

/** A fresh clone does not show which commits are new. The commits of the last six hours then stand for them. */
const baseOf = (commit: string): string => {
  const named = process.env["PLIMSOLL_BASE"]
  if (named !== undefined) return git("merge-base", commit, named)
  const forked = spawnSync("git", ["merge-base", commit, "origin/main"], { encoding: "utf8" }).stdout.trim()
  if (forked !== "" && forked !== commit) return forked
  const earlier = Number(git("log", "-1", "--format=%ct")) - 6 * 3_600
  const older = git("rev-list", "-1", "--first-parent", `--min-age=${earlier}`, commit)
  return older === "" ? git("hash-object", "-t", "tree", "/dev/null") : older
}

const printFiles = (title: string, files: ReadonlyArray<TestFile>): void => {
  if (files.length === 0) return
  print(`\ngate: ${title} (${files.length} files):`)
  for (const { file, seconds } of files) print(`${seconds.toFixed(1).padStart(8)} s  ${file}`)
}

/** Returns whether the command failed. A command that is stopped at `stop_ms` has not failed. */
const fails = async (
  words: ReadonlyArray<string>,
  variables: NodeJS.ProcessEnv,
  stop_ms?: number
): Promise<boolean> => {
  // The command has a process group of its own, so that its workers and compilers end with it.
  const env = { ...process.env, ...variables }
  const child = spawn(words[0]!, words.slice(1), { env, stdio: ["ignore", "inherit", "inherit"], detached: true })
  let isStopped = false
  const stop = (): void => {
    isStopped = true
    process.kill(-child.pid!, "SIGKILL")
  }
  const timer = stop_ms === undefined ? undefined : setTimeout(stop, Math.max(0, stop_ms - Date.now()))
  process.once("exit", stop)
  const [status] = await once(child, "exit")
  process.off("exit", stop)
  clearTimeout(timer)
  if (isStopped) print(`\ngate: stopped ${words[0]} at the time limit`)
  return status !== 0 && !isStopped
}

const results: Array<FileResult> = []
const failedCommands: Array<string> = []

const runTests = async (files: ReadonlyArray<TestFile>, isOptional: boolean): Promise<void> => {
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-gate-"))
  const starts = files.map(({ file, seconds }) => [join(root, file), timeAt(limits.expected - seconds)] as const)
  prepareRun(directory, isOptional ? Object.fromEntries(starts) : {})
  // Several tests install the same dependencies again, and `npm ci` has filled npm's cache with them.
  const variables = { PLIMSOLL_GATE: directory, npm_config_prefer_offline: "true" }
  const command = ["vitest", "run", ...starts.map(([path]) => path)]
  if (await fails(command, variables, isOptional ? timeAt(limits.stopped) : undefined)) failedCommands.push("vitest")
  results.push(...resultsIn(directory))
  rmSync(directory, { recursive: true })
}

/** Returns false if the installation has failed. */
const install = async (tools: ReadonlyArray<string>, stop_ms?: number): Promise<boolean> => {
  const hasFailed = tools.length > 0 && (await fails([".ci/install-tools", ...tools], {}, stop_ms))
  if (hasFailed) failedCommands.push(".ci/install-tools")
  return !hasFailed
}

/** On a slow machine the tools take longer too, so the clock trims the plan before and after their installation. */
const runOptional = async (planned: ReadonlyArray<TestFile>): Promise<void> => {
  const files = filled(planned, budgetOf(secondsUntil(limits.planned)))
  if (!(await install(toolsOf(files), timeAt(limits.expected)))) return
  const installed = files.map((file) => ({ ...file, tools: [] }))
  const remaining = filled(installed, budgetOf(secondsUntil(limits.expected)))
  if (remaining.length > 0) await runTests(remaining, true)
}

const commit = git("rev-parse", "HEAD")
const base = baseOf(commit)
const changed = git("diff", "--name-only", "--no-renames", "-z", base).split("\0").slice(0, -1)
const reasonOf = reasonsAfter(changed)
const recorded = recordedSeconds()
const {
  optional: others = [],
  quick = [],
  required = []
} = Object.groupBy(
  [...tiersIn(root)].map(([file, tier]) => {
    return {
      file,
      tier,
      seconds: recorded[file] ?? defaultSeconds[tier],
      tools: toolsFor(file, tier),
      reason: reasonOf(file)
    }
  }),
  ({ file, tier }) => (tier === "quick" ? "quick" : isTestIn(file, alwaysRun) ? "required" : "optional")
)
const requiredTools = toolsOf(required)
const optional = others.map((file) => ({ ...file, tools: file.tools.filter((tool) => !requiredTools.includes(tool)) }))
const fixedSeconds = preparationSeconds + secondsFor(quick, budgetOf(0)) + secondsFor(required, budgetOf(0))
const budget = budgetOf(limits.planned - fixedSeconds)
const planned = planOf(optional, commit, budget)
const unplanned = optional.filter((file) => !planned.includes(file))
const isTooLong = (file: TestFile): boolean => secondsFor([file], budget) > budget.seconds

print(`gate: ${changed.length} files differ from ${base.slice(0, 8)}; PLIMSOLL_BASE names another commit`)
print(`gate: the plan takes ${((fixedSeconds + secondsFor(planned, budget)) / 60).toFixed(1)} minutes on two cores`)
print(`gate: its tools are ${toolsOf([...required, ...planned]).join(", ") || "none"}`)
printFiles("always run, after the linter and npm test", required)
printFiles(
  "for the change",
  planned.filter(({ reason }) => reason !== "rotating")
)
printFiles(
  "rotating",
  planned.filter(({ reason }) => reason === "rotating")
)

if (flags.plan !== true) {
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1))
  if (await install(requiredTools)) await runTests(required, false)
  if (failedCommands.length === 0) await runOptional(planned)
  const ended = new Set(results.map(({ file }) => file))
  printFiles(
    "left out, although planned",
    planned.filter(({ file }) => !ended.has(file))
  )
}
printFiles(
  "left out of this commit's plan",
  unplanned.filter((file) => !isTooLong(file))
)
printFiles("left out of every plan, because they and their tools take too long", unplanned.filter(isTooLong))
print("\ngate: PLIMSOLL_TESTS=all .ci/run runs every file")

if (flags.plan !== true) {
  const failures = results.flatMap(({ failures, file }) => failures.map((name) => `${file}: ${name}`))
  // Vitest also fails for an error that belongs to no file.
  const reported = failures.length > 0 ? failures : failedCommands
  for (const failure of reported) print(`failed: ${failure}`)
  print(`${results.reduce((sum, { passed }) => sum + passed, 0)} passed, ${reported.length} failed`)
  process.exitCode = reported.length === 0 ? 0 : 1
}
