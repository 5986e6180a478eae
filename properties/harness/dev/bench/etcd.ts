/** The real etcd beside the simulated one, each in runs of the etcd rig with all checks. It needs Linux and Go. */
import { Effect } from "effect"
import { adapters } from "#harness/external/adapters/table.ts"
import { launcherOf } from "#harness/dev/bench/campaign.ts"
import { cost_ms, type Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import { sumOf } from "#harness/counts.ts"
import { etcdRig } from "#harness/generate/directed/etcd-rig.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { judging } from "#harness/options/checks.ts"
import { buildAdapter } from "#harness/external/adapter-program.ts"
import { packageFile } from "#harness/package-files.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { run } from "#harness/run.ts"

const runs = { real: 40, simulated: 400 }
/** Every message and disk write of a real member crosses a process boundary. The bound catches a further third. */
const slowdown_max = 75
const unit = "times real time"

const simulatedSpeed = (): number => {
  const { options } = judging()
  let simulated_ms = 0
  const cpu_ms = cost_ms(() => {
    for (let index = 0; index < runs.simulated; index++) {
      const { director, input } = etcdRig(new Random(1, `run ${index}`))
      simulated_ms += run(input, { ...options, director }).counts.virtual_ms
    }
  })
  return simulated_ms / cpu_ms
}

/** Counts the CPU time of Plimsoll and of the members. A campaign of one run is subtracted, and with it the start. */
const realSpeed = (binary: string, out: string): number => {
  const campaign = (count: number): { readonly simulated_s: number; readonly cpu_s: number } => {
    const flags = ["--seed=1", "--jobs=1", `--runs=${count}`, "--shrink-seconds=0", "--json", "--out", out]
    const args = [launcherOf(packageFile(".")), "check", "--without=etcd", ...flags, "--", binary]
    const { cpu_s, stdout } = measureProcess(args, largeBudget_s)
    const report = JSON.parse(stdout) as { readonly runs: ReadonlyArray<{ readonly simulated_ms: number }> }
    return { simulated_s: sumOf(report.runs, ({ simulated_ms }) => simulated_ms) / 1_000, cpu_s }
  }
  const start = campaign(1)
  const whole = campaign(1 + runs.real)
  return (whole.simulated_s - start.simulated_s) / (whole.cpu_s - start.cpu_s)
}

export const etcdBench = (): Promise<ReadonlyArray<Measured>> =>
  Effect.gen(function* () {
    const adapter = adapters.etcd!
    const { binary, label } = yield* buildAdapter(adapter, {}, () => {}, { coverPackages: adapter.coverPackages })
    const real = realSpeed(binary, yield* temporaryDirectory("bench"))
    const simulated = simulatedSpeed()
    return [
      { name: `${label}: simulated time / CPU time`, value: real, unit, goal: { least: 45 } },
      { name: "the simulated etcd: simulated time / CPU time", value: simulated, unit },
      {
        name: "speed of the simulated etcd / that of the real one",
        value: simulated / real,
        unit: "times",
        most: slowdown_max
      }
    ]
  }).pipe(Effect.scoped, Effect.runPromise)
