/** The generators among which a campaign divides its work. */
import type { ComponentName } from "#properties/harness/generators/component-names.ts"
import type { DirectedRun } from "#properties/harness/generators/directed/director.ts"
import { etcdRig } from "#properties/harness/generators/directed/etcd-rig.ts"
import { lifeCycleRun } from "#properties/harness/generators/directed/life-cycle.ts"
import { profiles } from "#properties/harness/generators/directed/profiles.ts"
import type { Random } from "#properties/harness/generators/directed/random.ts"
import type { SituationCounts } from "#properties/harness/generators/directed/situations.ts"
import type { FocusArea } from "#properties/harness/generators/focus-area-names.ts"

/** What --about selects. */
export type Topic = ComponentName | FocusArea

export interface RunSource {
  readonly component: ComponentName
  readonly weight: number
  readonly generate: (random: Random, earlier: SituationCounts) => DirectedRun
}

const ofEtcd: RunSource = { component: "etcd", weight: 8, generate: etcdRig } // ASSUMED: the weight.

export const sourcesAbout = (topic?: Topic): ReadonlyArray<RunSource> => {
  if (topic === "etcd" || topic === "elections") return [ofEtcd]
  const chosen = profiles.flatMap((profile) => {
    if (topic === undefined || topic === profile.component) return [profile]
    const areas = profile.areas.filter((area) => area === topic)
    return areas.length === 0 ? [] : [{ ...profile, areas }]
  })
  const sources = chosen.map((profile): RunSource => ({
    component: profile.component,
    weight: profile.weight,
    generate: (random, earlier) => lifeCycleRun(random, profile, earlier)
  }))
  return topic === undefined ? [ofEtcd, ...sources] : sources
}
