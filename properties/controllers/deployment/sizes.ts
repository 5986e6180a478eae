/**
 * Recomputes the spec.replicas that each of a Deployment's ReplicaSets must get.
 * Source: pkg/controller/deployment/{rolling,recreate,sync}.go, util/deployment_util.go NewRSNewReplicas,
 * GetReplicaSetProportion, FindActiveOrLatest, v1.36.
 */
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isRolling, newSetOf, annotationOf, sum } from "#properties/controllers/deployment/sets.ts"

type Sets = ReadonlyArray<ReplicaSet>
/** By uid. A ReplicaSet without an entry is unchanged. Several sizes are written in order within one sync. */
type Sizes = ReadonlyMap<string, ReadonlyArray<number>>

const desiredReplicas = ({ spec }: Deployment): number => spec.replicas ?? 1
export const surgeOf = (deployment: Deployment): number => isRolling(deployment)
  ? scaled(deployment.spec.strategy?.rollingUpdate?.maxSurge, desiredReplicas(deployment), "up") : 0
const requested = (sets: Sets): number => sum(sets.map(({ spec }) => spec.replicas))
const available = (sets: Sets): number => sum(sets.map(({ status }) => status.availableReplicas ?? 0))
const age = ({ metadata }: ReplicaSet): string => `${metadata.creationTimestamp} ${metadata.name}`
export const byAge = (a: ReplicaSet, b: ReplicaSet): number => age(a) < age(b) ? -1 : 1

/** The size that the new ReplicaSet may grow to from `has` replicas, which is 0 at creation. */
export const scaleUpLimit = (deployment: Deployment, sets: Sets, has: number): number => {
  const desired = desiredReplicas(deployment)
  if (!isRolling(deployment)) return desired
  const free = desired + surgeOf(deployment) - requested(sets)
  return free <= 0 ? has : Math.min(desired, has + free)
}

/** Distributes the change in proportion to size. The first ReplicaSet takes the remainder. */
const shared = (deployment: Deployment, active: Sets): Sizes => {
  const desired = desiredReplicas(deployment)
  const most = desired === 0 ? 0 : desired + surgeOf(deployment)
  const change = most - requested(active)
  const turns = active.toSorted((a, b) =>
    b.spec.replicas - a.spec.replicas || (change > 0 ? byAge(b, a) : byAge(a, b)))
  let moved = 0
  const sizes = turns.map((set): number => {
    const before = annotationOf(set, "max-replicas") || (deployment.status.replicas ?? 0)
    const part = desired === 0 ? -set.spec.replicas
      : before === 0 ? 0 : Math.round(set.spec.replicas * most / before) - set.spec.replicas
    const remaining = change - moved
    const own = remaining === 0 ? 0 : change > 0 ? Math.min(part, remaining) : Math.max(part, remaining)
    moved += own
    return set.spec.replicas + own
  })
  return new Map(turns.map(({ metadata }, turn) =>
    [metadata.uid, [turn === 0 ? Math.max(0, sizes[0]! + change - moved) : sizes[turn]!]]))
}

/** The sizes after a scaling event, or while the Deployment is paused. */
const rescaled = (deployment: Deployment, sets: Sets, current: ReplicaSet | undefined): Sizes => {
  const desired = desiredReplicas(deployment)
  const active = sets.filter(({ spec }) => spec.replicas > 0)
  if (active.length <= 1) {
    const only = active[0] ?? current ?? sets.toSorted(byAge).at(-1)
    return new Map(only === undefined ? [] : [[only.metadata.uid, [desired]]])
  }
  const isSaturated = current !== undefined && current.spec.replicas === desired
    && annotationOf(current, "desired-replicas") === desired && current.status.availableReplicas === desired
  if (isSaturated) return new Map(active.filter((set) => set !== current).map(({ metadata }) => [metadata.uid, [0]]))
  return isRolling(deployment) ? shared(deployment, active) : new Map()
}

/** Scales down oldest first, each by at most `may` and all together by at most `most`. */
const reduced = (sets: Sets, most: number, may: (set: ReplicaSet) => number): Sets => {
  let remaining = Math.max(0, most)
  return sets.toSorted(byAge).map((set) => {
    const less = Math.max(0, Math.min(remaining, may(set)))
    remaining -= less
    return { ...set, spec: { ...set.spec, replicas: set.spec.replicas - less } }
  })
}
/**
 * Removes unhealthy replicas first, then those that minimum availability does not need. The first step fails, and ends
 * both, if it reaches a ReplicaSet with more available pods than replicas while it may still remove some.
 */
const scaledDown = (deployment: Deployment, old: Sets, current: ReplicaSet): Sizes => {
  const least = desiredReplicas(deployment) - maxUnavailableOf(deployment)
  const missing = current.spec.replicas - (current.status.availableReplicas ?? 0)
  const spare = requested([...old, current]) - least - missing
  if (spare <= 0) return new Map()
  const unhealthy = ({ spec, status }: ReplicaSet): number => spec.replicas - (status.availableReplicas ?? 0)
  const stale = old.toSorted(byAge).find((set) => unhealthy(set) < 0)
  const afterCleanup = reduced(old, spare, (set) => stale === undefined || byAge(set, stale) < 0 ? unhealthy(set) : 0)
  const hasFailed = stale !== undefined && requested(old) - requested(afterCleanup) < spare
  const needed =
    reduced(afterCleanup, hasFailed ? 0 : available([...afterCleanup, current]) - least, ({ spec }) => spec.replicas)
  return new Map(afterCleanup.map(({ metadata: { uid }, spec }, i) => [uid, [spec.replicas, needed[i]!.spec.replicas]]))
}

/** No rollout proceeds while the Deployment is paused or an active ReplicaSet has a different desired-replicas. */
export const isOnlyScaled = (deployment: Deployment, sets: Sets): boolean => {
  const desired = desiredReplicas(deployment)
  return deployment.spec.paused === true
    || sets.some((set) => set.spec.replicas > 0 && (annotationOf(set, "desired-replicas") ?? desired) !== desired)
}

export const sizesOf = (deployment: Deployment, sets: Sets): Sizes => {
  const desired = desiredReplicas(deployment)
  const current = newSetOf(deployment, sets)
  if (isOnlyScaled(deployment, sets)) return rescaled(deployment, sets, current)
  const old = sets.filter((set) => set !== current && set.spec.replicas > 0)
  if (!isRolling(deployment) && old.length > 0) return new Map(old.map(({ metadata }) => [metadata.uid, [0]]))
  if (current === undefined) return new Map()
  const { replicas } = current.spec
  const size = replicas > desired ? desired : scaleUpLimit(deployment, sets, replicas)
  return size !== replicas ? new Map([[current.metadata.uid, [size]]]) : scaledDown(deployment, old, current)
}
