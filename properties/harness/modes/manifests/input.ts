/** Reads what the campaign of `check -f` needs from its flags and files. */
import type { ManifestsFlags } from "#harness/manifests/flags.ts"
import {
  type FaultBudget,
  parseFaults,
  parseRequirements,
  type Requirements
} from "#harness/manifests/application/flags.ts"
import { type Bound, boundIn } from "#harness/modes/manifests/sweep/bound.ts"
import { readVersions, type Versions } from "#harness/manifests/versions.ts"
import { type Shard, shardOf } from "#harness/options/shard.ts"

export interface ManifestsInput extends Versions {
  readonly shard: Shard
  readonly bound: Bound | undefined
  readonly budget: FaultBudget
  readonly requirements: Requirements
}

/** Rejects with BadInput. The flags are read first, because a chart can take long to render. */
export const readInput = async (flags: ManifestsFlags): Promise<ManifestsInput> => {
  const shard = shardOf(flags.shard)
  const bound = flags.bound === undefined ? undefined : boundIn(flags.bound)
  const budget = parseFaults(flags.faults, flags.properties !== undefined)
  const requirements = parseRequirements(flags.expect, budget)
  return { ...(await readVersions(flags)), shard, bound, budget, requirements }
}
