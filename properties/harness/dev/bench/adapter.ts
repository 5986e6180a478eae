/** A real component beside the simulated one, in runs of the same generators with all checks. It needs Linux and Go. */
import { Effect } from "effect"
import type { Replaceable } from "#model/events/replaceable.ts"
import { adapters } from "#harness/external/adapters/table.ts"
import { cost_ms, type Measured } from "#harness/dev/bench/measured.ts"
import { childrenCpu_s } from "#harness/dev/bench/process.ts"
import { judging } from "#harness/options/checks.ts"
import { buildAdapter } from "#harness/external/adapter-program.ts"
import { type Outcome, Player } from "#harness/modes/component/player.ts"
import { run } from "#harness/run.ts"
import { areasOf } from "#harness/generate/component-runs.ts"
import { sumOf } from "#harness/counts.ts"
import { withSimulatedProcesses } from "#harness/external/server/without-input.ts"

const unit = "times real time"

const cpu_s = (): number => {
  const { system, user } = process.cpuUsage()
  return (user + system) / 1e6 + childrenCpu_s()
}

/** One run for each focus area. The speed counts the CPU time of Plimsoll and of the processes. */
const playReal = async (
  replaced: Replaceable,
  command: ReadonlyArray<string>
): Promise<{ outcomes: ReadonlyArray<Outcome>; speed: number }> => {
  const cast = {
    replaced,
    clock: "virtual",
    commands: [command],
    modules: [],
    turn_max_ms: 10_000
  } as const
  const player = new Player(cast, {})
  const outcomes: Array<Outcome> = []
  const began_s = cpu_s()
  for (const [index, about] of areasOf(replaced).entries()) {
    outcomes.push(await player.play({ source: { seed: 1, index, about } }, new AbortController().signal))
  }
  return { outcomes, speed: sumOf(outcomes, ({ simulated_ms }) => simulated_ms) / 1_000 / (cpu_s() - began_s) }
}

const simulatedSpeed = (outcomes: ReadonlyArray<Outcome>): number => {
  const { options } = judging()
  let simulated_ms = 0
  const cpu_ms = cost_ms(() => {
    for (const { input } of outcomes) simulated_ms += run(withSimulatedProcesses(input), options).counts.virtual_ms
  })
  return simulated_ms / cpu_ms
}

/** `most` bounds the ratio of the two speeds. `goal` is for the real one, which depends on the machine. */
export const adapterBench = async (
  component: Replaceable,
  most?: number,
  goal?: Measured["goal"]
): Promise<ReadonlyArray<Measured>> => {
  const adapter = adapters[component]!
  const build = buildAdapter(adapter, {}, () => {}, { coverPackages: adapter.coverPackages })
  const { binary, label } = await Effect.runPromise(build)
  const { outcomes, speed } = await playReal(component, [binary, ...adapter.arguments])
  const simulated = simulatedSpeed(outcomes)
  return [
    { name: `${label}: simulated time / CPU time`, value: speed, unit, goal },
    { name: `the simulated ${component}: simulated time / CPU time`, value: simulated, unit },
    {
      name: `speed of the simulated ${component} / that of the real one`,
      value: simulated / speed,
      unit: "times",
      ...(most !== undefined && { most })
    }
  ]
}
