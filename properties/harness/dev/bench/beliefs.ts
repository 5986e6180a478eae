/** The CPU time of whole commands that check the beliefs of examples/beliefs, beside release 0.11.0. It needs Linux. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess, type Usage } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"
import { withTemporaryDirectory } from "#harness/processes/temporary-directory.ts"

const ours = packageFile(".")
const aboutPods = ["--only", "documented.ready-needs-containers"]
const storedOnly = ["--runs", "0"]

/** Throws if the command has another verdict. */
const usageOf = (checkout: string, file: string, flags: ReadonlyArray<string>, verdict: string): Promise<Usage> =>
  withTemporaryDirectory("beliefs", async (directory) => {
    const module = join(checkout, "examples/beliefs", file)
    const common = ["--properties", module, "--seed", "1", "--jobs", "1", "--out", directory()]
    const usage = measureProcess(
      [join(checkout, "properties/plimsoll.js"), "check", ...common, ...flags],
      largeBudget_s
    )
    const last = usage.stdout.trimEnd().split("\n").at(-1)!
    if (!last.startsWith(`${verdict}:`)) throw new Error(`${module} ${flags.join(" ")}: expected ${verdict}: ${last}`)
    return usage
  })

const medianRefutation_s = async (checkout: string): Promise<number> => {
  const ids = new Set(readFileSync(join(checkout, "examples/beliefs/false.ts"), "utf8").match(/(?<=id: ")[^"]+/g))
  const times_s: Array<number> = []
  for (const id of ids) times_s.push((await usageOf(checkout, "false.ts", ["--only", id], "violated")).cpu_s)
  times_s.sort((a, b) => a - b)
  return (times_s[Math.floor((ids.size - 1) / 2)]! + times_s[Math.floor(ids.size / 2)]!) / 2
}

const compared = (name: string, time_s: number, base_s: number, most: number): ReadonlyArray<Measured> => [
  { name, value: time_s, unit: "s" },
  { name: `${name} / the base`, value: time_s / base_s, unit: "ratio", most: 1, goal: { most } }
]

/** `base` is a built checkout. Every time of a true property is compared with the base's default command for one. */
export const beliefsBench = async (base: string): Promise<ReadonlyArray<Measured>> => {
  const held = (checkout: string, flags: ReadonlyArray<string>): Promise<Usage> =>
    usageOf(checkout, "documented.ts", flags, "held")
  const [refuted_s, baseRefuted_s] = [await medianRefutation_s(ours), await medianRefutation_s(base)]
  const one = await held(ours, [...aboutPods, ...storedOnly])
  const ten = await held(ours, storedOnly)
  const whole = await held(ours, aboutPods)
  const baseHeld_s = (await held(base, aboutPods)).cpu_s
  return [
    ...compared("a false belief, median", refuted_s, baseRefuted_s, 5 / 22),
    ...compared("a true property with --runs 0", one.cpu_s, baseHeld_s, 15 / 300),
    { name: "its memory", value: one.memory_GB, unit: "GB", goal: { most: 0.5 } },
    ...compared("ten true properties with --runs 0", ten.cpu_s, baseHeld_s, 40 / 300),
    ...compared("a true property with default flags", whole.cpu_s, baseHeld_s, 120 / 300)
  ]
}
