/**
 * Reads --bound and --shard. A sweep checks a user's properties in every scenario up to a bound, which is a number of
 * operations, such as rollouts, and a number of faults.
 */
import { BadInput } from "#harness/files/bad-input.ts"
import { type Shard, shardOf } from "#harness/options/shard.ts"
import type { ManifestsFlags } from "#harness/manifests/flags.ts"

export interface Bound {
  readonly operations: number
  readonly faults: number
}

export interface SweepPlan {
  /** Without it, the sweep raises the bound while its budget lasts. */
  readonly bound: Bound | undefined
  readonly shard: Shard
}

/** The limit of each number of a bound. ASSUMED: the scenarios of a larger bound take years. */
const moves_max = 4

const boundIn = (text: string): Bound => {
  const bound = { operations: 0, faults: 0 }
  for (const word of text.split(",")) {
    const [, key, amount] = /^(operations|faults)=(\d+)$/.exec(word.trim()) ?? []
    if (key === undefined || Number(amount) > moves_max) {
      throw new BadInput({ message: `--bound ${text}: expected operations=N,faults=N, each from 0 to ${moves_max}` })
    }
    bound[key as keyof Bound] = Number(amount)
  }
  return bound
}

/**
 * Returns undefined if there is no sweep: without --properties, or if --runs without --bound asks for generated runs
 * only. Throws BadInput.
 */
export const sweepPlanOf = ({ bound, properties, runs, shard }: ManifestsFlags): SweepPlan | undefined => {
  if (shard !== undefined && bound === undefined) {
    throw new BadInput({ message: "--shard divides a bound: give --bound operations=N,faults=N" })
  }
  if (bound !== undefined && properties === undefined) {
    throw new BadInput({ message: "--bound is for your own properties: give --properties FILE" })
  }
  if (properties === undefined || (runs !== undefined && bound === undefined)) return undefined
  return { bound: bound === undefined ? undefined : boundIn(bound), shard: shardOf(shard) }
}
