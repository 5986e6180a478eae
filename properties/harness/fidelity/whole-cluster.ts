/** Plays a generated input on the simulator and on Kubernetes, and compares the objects at quiescence. */
import { Struct } from "effect"
import { generateRun } from "#properties/harness/generators.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { judging } from "#properties/harness/modes/checks.ts"
import { type Difference, endDifferences } from "#properties/harness/on-kubernetes/differences.ts"
import { commonInput, later, whyNotPlayable } from "#properties/harness/on-kubernetes/input.ts"
import { ObjectStates, statesOf } from "#properties/harness/on-kubernetes/object-states.ts"
import { playOnKubernetes, type RealRun } from "#properties/harness/on-kubernetes/play.ts"
import type { Kubernetes } from "#properties/harness/on-kubernetes/programs.ts"
import { type Options, run } from "#properties/harness/run.ts"

export interface Comparison {
  /** Its result has the violations of Kubernetes. */
  readonly real: RealRun
  readonly differences: ReadonlyArray<Difference>
}

/** ASSUMED: enough to show most outcomes of a race. */
const simulatedSeeds = 6

/** The campaign's generated input with this index, or the reason for which Kubernetes cannot play it. */
export const generatedFor = (seed: number, index: number, hasFaults: boolean): RunInput | string => {
  const generated = generateRun(seed, index)
  const input = hasFaults ? generated : { ...Struct.omit(generated, ["coreFaults"]), faults: [], core_ms: 0 }
  return whyNotPlayable(input) ?? input
}

/** The simulator gets the real run's time of day and certificate, and goes on for as long. */
export const simulatedEnds = (given: RunInput, real: RunInput, until_ms: number): ReadonlyArray<ObjectStates> => {
  const input = later(commonInput(given))
  const topology = { ...input.topology, ...Struct.pick(real.topology, ["epoch_ms", "rootCertificate"]) }
  return Array.from({ length: simulatedSeeds }, (_, offset) => {
    const states = new ObjectStates()
    const options: Options = { ...judging().options, collect: true, listen: (line) => void states.onEvent(line) }
    run({ ...input, topology, until_ms, seed: input.seed + offset }, options)
    return states
  })
}

export const compareOnKubernetes = async (
  kubernetes: Kubernetes,
  input: RunInput,
  signal: AbortSignal
): Promise<Comparison> => {
  const real = await playOnKubernetes(kubernetes, input, { checks: judging().options, signal })
  const simulated = signal.aborted ? [] : simulatedEnds(input, real.input, real.result.counts.virtual_ms)
  return { real, differences: signal.aborted ? [] : endDifferences(simulated, statesOf(real.lines)) }
}
