/** Lowers the thresholds that no generated run would reach at their defaults. The choice depends only on the seed. */
import { Chance } from "#impl/sim/draws.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

const share = 0.05 // ASSUMED
const terminatedPods_max = 3 // ASSUMED: one Job or one evicted ReplicaSet leaves more.

export const sometimesWithLowThresholds = (input: RunInput): RunInput => {
  const random = new Chance(input.seed).stream("generators/thresholds", "")
  return random.unit() >= share ? input
    : { ...input, topology: { ...input.topology, terminatedPods_max: 1 + random.below(terminatedPods_max) } }
}
