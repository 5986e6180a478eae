/**
 * What `plimsoll check` achieves in one CPU minute, beside a checkout of another release. Each runs in a process of its
 * own, which interrupts itself when it has used that time on all its threads, start-up included.
 */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { type Measured, slowdownInTurns_max } from "#harness/dev/bench/measured.ts"
import { packageFile } from "#harness/package-files.ts"

const budget_s = 60
const coverageOfBase_min = 0.95 // ASSUMED: another version generates other runs from the same seed.
/** The corpus is left out: it is the same fixed cost in a campaign of any length, and would fill much of this one. */
const flags = ["--seed", "1", "--jobs", "1", "--minutes", "60", "--no-examples", "--shrink-seconds", "0", "--json"]
/** Runs before the command. It reports the CPU seconds at the interrupt on file descriptor 3. */
const timer = `import { writeSync } from "node:fs"
const timer = setInterval(() => {
  const { system, user } = process.cpuUsage()
  if (user + system < ${budget_s}e6) return
  clearInterval(timer)
  writeSync(3, String((user + system) / 1e6))
  process.kill(process.pid, "SIGINT")
}, 100).unref()`

/** The command as users start it. This version's launcher runs the bundle if `npm run build` has made it current. */
export const launcherOf = (checkout: string): string => join(checkout, "properties", "plimsoll.js")

/** The command's entry point in the source of a checkout. */
export const mainOf = (checkout: string): string => join(checkout, "properties", "main.ts")

interface Figures {
  readonly runs_per_s: number
  readonly transitions: { readonly reached: number; readonly reachable: number }
}
const measure = (main: string): Figures => {
  const out = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  try {
    const { output: [, stdout, stderr, used_s] } = spawnSync(process.execPath,
      ["--import", `data:text/javascript,${encodeURIComponent(timer)}`, main, "check", ...flags, "--out", out],
      { encoding: "utf8", maxBuffer: Infinity, stdio: ["ignore", "pipe", "pipe", "pipe"] })
    if (!stdout || !used_s) throw new Error(`${main} check did not run for ${budget_s} CPU seconds: ${stderr}`)
    const { coverage, runs } = JSON.parse(stdout) as { runs: number; coverage: Pick<Figures, "transitions"> }
    return { runs_per_s: runs / Number(used_s), transitions: coverage.transitions }
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
}

const rowsOf = (whose: string, { runs_per_s, transitions: { reachable, reached } }: Figures): Array<Measured> => [
  { name: `${whose}: runs per CPU second`, value: runs_per_s, unit: "runs" },
  { name: `${whose}: transitions covered in a CPU minute`, value: reached, unit: `of ${reachable}` }
]

/** `base` is the directory of the other checkout, with its dependencies installed. */
export const campaignBench = (base: string | undefined): ReadonlyArray<Measured> => {
  const theirs = base === undefined ? undefined : measure(launcherOf(base))
  const ours = measure(launcherOf(packageFile(".")))
  return [...rowsOf("this version", ours), ...theirs === undefined ? [] : [
    ...rowsOf("base", theirs),
    { name: "runs per CPU second / those of the base", value: ours.runs_per_s / theirs.runs_per_s, unit: "times",
      least: 1 / slowdownInTurns_max },
    { name: "transitions covered / those of the base", value: ours.transitions.reached / theirs.transitions.reached,
      unit: "times", least: coverageOfBase_min }
  ]]
}
