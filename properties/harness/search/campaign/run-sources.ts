/** The generators among which a campaign divides its work. */
import { type Rig, rigs } from "#model/events/run.ts"
import type { ComponentName } from "#harness/generate/component-names.ts"
import type { DirectedRun } from "#harness/generate/directed/director.ts"
import { etcdRig } from "#harness/generate/directed/etcd-rig.ts"
import { lifeCycleRun } from "#harness/generate/directed/life-cycle.ts"
import { type Profile, profiles } from "#harness/generate/directed/profiles.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import type { FocusArea } from "#harness/generate/focus-area-names.ts"

/** What --about selects. */
export type Topic = ComponentName | FocusArea

export interface RunSource {
  readonly component: ComponentName
  readonly weight: number
  readonly generate: (random: Random, tried: Tried) => DirectedRun
}

const ofEtcd: RunSource = { component: "etcd", weight: 7, generate: etcdRig } // ASSUMED: the weight.

/** ASSUMED: the share of a component's work that its rig gets. The other runs show how it works with its neighbours. */
const rigShare = 0.7

const sourcesOf = (profile: Profile, hasRigs: boolean): ReadonlyArray<RunSource> => {
  const source = (share: number, rig?: Rig): RunSource => ({
    component: profile.component,
    weight: share * profile.weight,
    generate: (random, tried) => lifeCycleRun(random, profile, tried, rig)
  })
  // A rig plays no sessions.
  const rig = profile.first.includes("api.session") ? undefined : rigs.find((name) => name === profile.component)
  return hasRigs && rig !== undefined ? [source(rigShare, rig), source(1 - rigShare)] : [source(1)]
}

/** A topic that has nothing but a rig keeps it, whatever `hasRigs` is. */
export const sourcesAbout = (topic?: Topic, hasRigs = true): ReadonlyArray<RunSource> => {
  if (topic === "etcd" || topic === "elections") return [ofEtcd]
  const chosen = profiles.flatMap((profile) => {
    if (topic === undefined || topic === profile.component) return [profile]
    const areas = profile.areas.filter((area) => area === topic)
    return areas.length === 0 ? [] : [{ ...profile, areas }]
  })
  const sources = chosen.flatMap((profile) => sourcesOf(profile, hasRigs))
  return topic === undefined && hasRigs ? [ofEtcd, ...sources] : sources
}

/** The sources of a component that no focus area selects, such as the kubelet's runs under node pressure. */
export const sourcesWithoutArea = (component: string): ReadonlyArray<RunSource> =>
  profiles
    .filter((profile) => profile.component === component && profile.areas.length === 0)
    .flatMap((profile) => sourcesOf(profile, false))
