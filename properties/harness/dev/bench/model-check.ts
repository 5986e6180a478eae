/** The CPU time of `model-check` on the examples of another release, relative to that release. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { launcherOf } from "#harness/dev/bench/campaign.ts"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { measureProcess } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"

const budget_s = 600

const argumentsIn = (checkout: string): Readonly<Record<string, ReadonlyArray<string>>> => {
  const example = (path: string): string => join(checkout, "examples", path)
  const cluster = ["--cluster", example("spread-deadlock/cluster.yaml")]
  return {
    "the operator": ["--file", example("scope/operator.ts")],
    "the descheduler": ["--file", example("scope/descheduler.ts")],
    "a rollout with lag": ["--scope", "deployment-rollout"],
    "a spread deadlock": ["-f", example("spread-deadlock/broken.yaml"), ...cluster],
    "its fix": ["-f", example("spread-deadlock/fixed.yaml"), ...cluster]
  }
}

/** `base` is a checkout of release 0.6.0 or a later one. Each command runs once, in a new process. */
export const modelCheckBench = (base: string): ReadonlyArray<Measured> => {
  const out = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  const costOf = (checkout: string, name: string): number => {
    const args = [launcherOf(checkout), "model-check", ...argumentsIn(checkout)[name]!, "--out", out]
    return measureProcess(args, budget_s).cpu_s
  }
  try {
    return Object.keys(argumentsIn(base)).flatMap((name) => {
      const theirs = costOf(base, name)
      const ours = costOf(packageFile("."), name)
      return [
        { name, value: ours, unit: "CPU seconds" },
        { name: `${name} / the base`, value: ours / theirs, unit: "times", goal: { most: 2 } }
      ]
    })
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
}
