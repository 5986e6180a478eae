/** Plays a generated input on the simulator and on Kubernetes, and compares the objects at quiescence. */
import { Struct } from "effect"
import { generateRun } from "#properties/harness/generators.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { judging } from "#properties/harness/modes/checks.ts"
import { playOnKubernetes, type RealRun } from "#properties/harness/modes/confirm/play.ts"
import type { Kubernetes } from "#properties/harness/on-kubernetes/commands.ts"
import { type Difference, endDifferences } from "#properties/harness/on-kubernetes/differences.ts"
import { commonInput, later, whyNotInjectable, whyNotPlayable } from "#properties/harness/on-kubernetes/input.ts"
import { statesOf, Versions } from "#properties/harness/on-kubernetes/object-states.ts"
import { run } from "#properties/harness/run.ts"
import { withSimulatedProcesses } from "#properties/harness/serve/without-input.ts"

export interface Comparison {
  /** Its result has the violations of Kubernetes. */
  readonly real: RealRun
  /** Empty if the real run was stopped. */
  readonly differences: ReadonlyArray<Difference>
}

/** ASSUMED: enough to show most outcomes of a race. */
const simulatedSeeds = 6
/** A simulated node becomes Ready later than a real one, and the operations must meet the same nodes. */
const nodesReady_ms = 12_000
/** Longer than the longest back-off of a container. */
const period_ms = 330_000
/** ASSUMED: a few inputs keep a cluster busy for half an hour, and would use up a measurement. */
const limit_ms = 900_000

/**
 * The campaign's generated input with this index, without the faults that Kubernetes cannot have; or why it is left
 * out.
 */
export const generatedFor = (seed: number, index: number, hasFaults: boolean): RunInput | string => {
  const generated = generateRun(seed, index)
  const faults = generated.faults.filter((fault) => whyNotInjectable(fault, generated.topology) === undefined)
  const input = hasFaults
    ? { ...generated, faults }
    : { ...Struct.omit(generated, ["coreFaults"]), faults: [], core_ms: 0 }
  return whyNotPlayable(input) ?? later(input, nodesReady_ms)
}

/** The simulator gets the real run's steps, time of day and certificate. `end_ms` is when that run ended. */
export const simulatedEnds = (given: RunInput, real: RunInput, end_ms: number): ReadonlyArray<Versions> => {
  const input = withSimulatedProcesses(real)
  const topology = { ...commonInput(given).topology, ...Struct.pick(real.topology, ["epoch_ms", "rootCertificate"]) }
  return Array.from({ length: simulatedSeeds }, (_, offset) => {
    const versions = new Versions(end_ms)
    const options = { ...judging().options, collect: true, listen: versions.onEvent }
    run({ ...input, topology, until_ms: end_ms + period_ms, seed: input.seed + offset }, options)
    return versions
  })
}

export const compareOnKubernetes = async (
  kubernetes: Kubernetes,
  input: RunInput,
  signal: AbortSignal
): Promise<Comparison> => {
  const real = await playOnKubernetes(kubernetes, input, { checks: judging().options, signal, limit_ms })
  if (real.input.stop_ms !== undefined) return { real, differences: [] }
  const simulated = simulatedEnds(input, real.input, real.result.counts.virtual_ms)
  return { real, differences: endDifferences(simulated, statesOf(real.lines)) }
}
