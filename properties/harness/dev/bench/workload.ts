/** `plimsoll check` on the openb trace, in a process of its own with Node's default settings. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { mainOf } from "#harness/dev/bench/campaign.ts"
import { type Measured, slowdownInTurns_max } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess, type Usage } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"

/** The tables of nodes and of pods in a directory with the trace. */
export const tablesIn = (directory: string): readonly [nodes: string, pods: string] =>
  [join(directory, "openb_node_list_all_node.csv"), join(directory, "openb_pod_list_default.csv")]

const part = ["--machines", "200", "--pods-max", "1000"]
const ours = packageFile("properties/main.ts")

interface Checked extends Usage {
  readonly hasHeld: boolean
}
const check = (main: string, directory: string, flags: ReadonlyArray<string>): Checked => {
  const [nodes, pods] = tablesIn(directory)
  const out = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  try {
    const usage = measureProcess([main, "check", "--nodes", nodes, "--pods", pods, "--speedup", "1000", ...flags,
      "--seed", "1", "--shrink-seconds", "0", "--json", "--out", out], largeBudget_s)
    const hasHeld = (JSON.parse(usage.stdout) as { readonly verdict: string }).verdict === "held"
    process.stderr.write(`${[main, ...flags].join(" ")}: ${usage.cpu_s.toFixed(0)} CPU s\n`)
    if (!hasHeld) process.stderr.write(usage.stdout)
    return { ...usage, hasHeld }
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
}

const rowsOf = (name: string, { cpu_s, hasHeld, memory_GB }: Checked, most?: number): ReadonlyArray<Measured> => [
  { name: `${name}: finished, and held`, value: Number(hasHeld), unit: "of 1", least: 1 },
  { name: `${name}: CPU time`, value: cpu_s, unit: "s" },
  { name: `${name}: peak resident memory`, value: memory_GB, unit: "GB", ...most === undefined ? {} : { most } }
]

/** The first 200 nodes and 1,000 pods. `base` is a checkout of another release, with its dependencies installed. */
export const workloadBench = (directory: string, base: string | undefined): ReadonlyArray<Measured> => {
  const focused = check(ours, directory, part)
  const theirs = base === undefined ? undefined : check(mainOf(base), directory, part)
  const whole = check(ours, directory, [...part, "--whole-cluster"])
  return [...rowsOf("200 nodes", focused), ...rowsOf("with --whole-cluster", whole), ...theirs === undefined ? [] : [
    ...rowsOf("base", theirs),
    { name: "CPU time / that of the base", value: focused.cpu_s / theirs.cpu_s, unit: "ratio",
      most: slowdownInTurns_max },
    { name: "the same with --whole-cluster", value: whole.cpu_s / theirs.cpu_s, unit: "ratio" }
  ]]
}

/** The history keeps the versions of all 8,152 pods, because any of them may still be in a stale cache. */
const wholeMemory_max_GB = 4

export const wholeWorkloadBench = (directory: string): ReadonlyArray<Measured> =>
  rowsOf("1,523 nodes", check(ours, directory, []), wholeMemory_max_GB)
