/** The example controller on virtual time, beside another release that runs the same binary. It needs Linux. */
import { spawnSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import { launcherOf } from "#harness/dev/bench/campaign.ts"
import { type Measured, slowdownInTurns_max } from "#harness/dev/bench/measured.ts"
import { childrenCpu_s } from "#harness/dev/bench/process.ts"
import { buildGo } from "#harness/external/go/build.ts"
import { sumOf } from "#harness/counts.ts"
import { packageFile } from "#harness/package-files.ts"
import { childEnvironment } from "#harness/processes/environment.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { Counts } from "#traces/page-data/campaign.ts"

const trials = 30
/** For a base of 0.6.0, whose trials have one fault each. */
const gainOverSingleFaults = 5
const example = (file: string): string => packageFile(`examples/operator/${file}`)

interface Cost {
  readonly cpu_s: number
  readonly wall_s: number
}

interface Yield extends Pick<Cost, "cpu_s"> {
  /** Those that took place. */
  readonly faults: number
}

const measure = (base: string, binary: string, directory: string): ReadonlyArray<Measured> => {
  const costOf = (checkout: string, file: string, runs: number): Yield => {
    const flags = ["--seed=1", "--jobs=1", `--runs=${runs}`, "--json", "--out", directory]
    const args = [launcherOf(checkout), "check", "-f", file, ...flags, "--", binary]
    const before_s = childrenCpu_s()
    const { status, stderr, stdout } = spawnSync(process.execPath, args, { encoding: "utf8", env: childEnvironment() })
    const report = JSON.parse(stdout || "{}") as { trials?: number; faults: Counts }
    if (report.trials !== runs || status !== 0) throw new Error(`${checkout}: ${stdout}${stderr}`)
    return { cpu_s: childrenCpu_s() - before_s, faults: sumOf(Object.values(report.faults), (count) => count) }
  }
  const yieldOf = (checkout: string): Yield => {
    const start = costOf(checkout, example("workload.scenario.yaml"), 0)
    const whole = costOf(checkout, example("workload.scenario.yaml"), trials)
    return { cpu_s: whole.cpu_s - start.cpu_s, faults: whole.faults }
  }
  const perCpuMinute = ({ cpu_s, faults }: Yield): number => (60 * faults) / cpu_s
  const idleCpu_s = (checkout: string): number => {
    const file = join(directory, "idle.scenario.yaml")
    const manifests = [example("crd.yaml"), example("database.yaml")]
    writeFileSync(file, JSON.stringify({ manifests, steps: [{ advance: "1h" }] }))
    return costOf(checkout, file, 0).cpu_s
  }
  const idle_s = idleCpu_s(packageFile("."))
  const theirs = yieldOf(base)
  const ours = yieldOf(packageFile("."))
  return [
    { name: "a trial of the base", value: theirs.cpu_s / trials, unit: "CPU seconds" },
    { name: "a trial of this version", value: ours.cpu_s / trials, unit: "CPU seconds" },
    { name: "faults per CPU minute of the base", value: perCpuMinute(theirs), unit: "faults" },
    { name: "faults per CPU minute of this version", value: perCpuMinute(ours), unit: "faults" },
    {
      name: "faults per CPU minute / those of the base",
      value: perCpuMinute(ours) / perCpuMinute(theirs),
      unit: "times",
      least: 1 / slowdownInTurns_max,
      goal: { least: gainOverSingleFaults }
    },
    {
      name: "the trials without faults of an idle simulated hour",
      value: idle_s,
      unit: "CPU seconds",
      goal: { most: 5 }
    },
    { name: "that time / that of the base", value: idle_s / idleCpu_s(base), unit: "times", most: slowdownInTurns_max }
  ]
}

export const controllerBench = (base: string): Promise<ReadonlyArray<Measured>> =>
  Effect.gen(function* () {
    const { binary } = yield* buildGo(example(""), () => {})
    return measure(base, binary, yield* temporaryDirectory("bench"))
  }).pipe(Effect.scoped, Effect.runPromise)

interface PollingReport {
  readonly fields: Readonly<Record<string, ReadonlyArray<string>>>
  readonly counterexamples: ReadonlyArray<unknown>
  readonly trials: number
  readonly missed: number
}

const measurePolling = (binary: string, directory: string): ReadonlyArray<Measured> => {
  const check = (...flags: ReadonlyArray<string>): PollingReport & Cost => {
    const files = ["-f", example("queue/crd.yaml"), "-f", example("queue/queue.yaml")]
    const args = [launcherOf(packageFile(".")), "check", ...files, "--seed=1", "--jobs=1", "--json", "--out", directory]
    const began = { cpu_s: childrenCpu_s(), wall_ms: performance.now() }
    const { stderr, stdout } = spawnSync(process.execPath, [...args, ...flags], {
      encoding: "utf8",
      env: childEnvironment()
    })
    if (stdout === "") throw new Error(stderr)
    const cost = { cpu_s: childrenCpu_s() - began.cpu_s, wall_s: (performance.now() - began.wall_ms) / 1_000 }
    return { ...(JSON.parse(stdout) as PollingReport), ...cost }
  }
  const whole = check("--sequences=100", "--runs=36", "--", binary)
  const limited = check("--minutes=1", "--", binary, "--bug=create-again")
  return [
    { name: "fields", value: Object.values(whole.fields).flat().length, unit: "fields", least: 60 },
    { name: "fields that were not tried", value: whole.fields["not tried"]!.length, unit: "fields", most: 0 },
    { name: "trials in which a fault took place", value: whole.trials - whole.missed, unit: "trials", least: 30 },
    { name: "findings in the correct controller", value: whole.counterexamples.length, unit: "findings", most: 0 },
    { name: "CPU time of that check", value: whole.cpu_s, unit: "CPU seconds", most: 300 },
    { name: "findings with a bug and --minutes 1", value: limited.counterexamples.length, unit: "findings", least: 1 },
    { name: "wall time of that check", value: limited.wall_s, unit: "seconds", most: 65 }
  ]
}

/** The example that polls its pods and has more than 60 fields. */
export const pollingBench = (): Promise<ReadonlyArray<Measured>> =>
  Effect.gen(function* () {
    const { binary } = yield* buildGo(example("queue"), () => {}, { cover: true })
    return measurePolling(binary, yield* temporaryDirectory("bench"))
  }).pipe(Effect.scoped, Effect.runPromise)
