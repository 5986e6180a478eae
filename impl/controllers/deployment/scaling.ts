/**
 * controllers/deployment/scaling: pure functions that compute the next size of each ReplicaSet, one kind of step at a
 * time.
 * Source: pkg/controller/deployment/{rolling,recreate,sync}.go, util/deployment_util.go, v1.36.
 * Deviates: An old ReplicaSet loses its unavailable and its surplus replicas in one update; Kubernetes sends two.
 * (row old-replicas-in-one-update)
 * Deviates: A new ReplicaSet without replicas is never saturated, so a Recreate Deployment that is scaled to zero can
 * keep several active old ones. IsSaturated accepts it. (row saturated-at-zero)
 */
import { byAge, desiredOf, isOfTemplate, isRolling, margins, maxReplicasOf } from "#impl/controllers/deployment/sets.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

export interface Sets {
  readonly current: ReplicaSet | undefined
  /** Oldest first. */
  readonly old: ReadonlyArray<ReplicaSet>
}
/** The new ReplicaSet is the oldest one that has the current template. `owned` must be sorted oldest first. */
export const split = (deployment: Deployment, owned: ReadonlyArray<ReplicaSet>): Sets => {
  const current = owned.find((set) => isOfTemplate(deployment, set))
  return { current, old: owned.filter((set) => set !== current) }
}
export type Sizes = ReadonlyArray<readonly [set: ReplicaSet, replicas: number]>

export const allOf = ({ current, old }: Sets): ReadonlyArray<ReplicaSet> =>
  current === undefined ? old : [...old, current]
const totalReplicas = (sets: ReadonlyArray<ReplicaSet>): number =>
  sets.reduce((sum, { spec }) => sum + spec.replicas, 0)
const availableReplicasOf = (sets: ReadonlyArray<ReplicaSet>): number =>
  sets.reduce((sum, { status }) => sum + (status.availableReplicas ?? 0), 0)
const isActive = ({ spec }: ReplicaSet): boolean => spec.replicas > 0

/** The size to which the new ReplicaSet may scale up. */
export const scaleUpTarget = (deployment: Deployment, sets: Sets): number => {
  const { replicas } = deployment.spec
  if (!isRolling(deployment)) return replicas
  const currentReplicas = sets.current?.spec.replicas ?? 0
  const headroom = replicas + margins(deployment).surge - totalReplicas(allOf(sets))
  return headroom <= 0 ? currentReplicas : currentReplicas + Math.min(headroom, replicas - currentReplicas)
}

/**
 * Distributes a scale-down of up to `replicas_max` replicas, oldest ReplicaSet first and at most `limitOf(set)` from
 * each.
 */
const distributeScaleDown = (
  sets: ReadonlyArray<ReplicaSet>, replicas_max: number, limitOf: (set: ReplicaSet) => number
): Map<string, number> => {
  const taken = new Map<string, number>()
  let remaining = replicas_max
  for (const set of sets) {
    const reduction = Math.max(0, Math.min(remaining, limitOf(set)))
    taken.set(set.metadata.uid, reduction)
    remaining -= reduction
  }
  return taken
}

const unavailableOf = ({ spec, status }: ReplicaSet): number => spec.replicas - (status.availableReplicas ?? 0)

/** One rolling update step: scales the new ReplicaSet, or else removes unavailable and then surplus old replicas. */
export const rolled = (deployment: Deployment, sets: Sets): Sizes => {
  const { replicas } = deployment.spec
  const { current, old } = sets
  if (current === undefined) return []
  const size = current.spec.replicas > replicas ? replicas : scaleUpTarget(deployment, sets)
  if (size !== current.spec.replicas) return [[current, size]]
  const active = old.filter(isActive)
  const available_min = replicas - margins(deployment).unavailable
  const scaleDown_max = totalReplicas(allOf(sets)) - available_min - unavailableOf(current)
  if (scaleDown_max <= 0) return []
  // A ReplicaSet with more available pods than replicas still counts pods that are about to be deleted. The step ends
  // at that ReplicaSet, unless the older ReplicaSets use up the allowance first (cleanupUnhealthyReplicas).
  const stale = active.findIndex((set) => unavailableOf(set) < 0)
  const unhealthy = distributeScaleDown(stale < 0 ? active : active.slice(0, stale), scaleDown_max, unavailableOf)
  const isCutShort = stale >= 0
    && [...unhealthy.values()].reduce((sum, reduction) => sum + reduction, 0) < scaleDown_max
  const healthyReplicas = (set: ReplicaSet): number => set.spec.replicas - (unhealthy.get(set.metadata.uid) ?? 0)
  const surplus = distributeScaleDown(active,
    isCutShort ? 0 : availableReplicasOf([...active, current]) - available_min, healthyReplicas)
  // The first round of writes removes only unavailable replicas.
  const losesAvailable = (set: ReplicaSet): number => Number(surplus.get(set.metadata.uid)! > 0)
  return active.toSorted((a, b) => losesAvailable(a) - losesAvailable(b))
    .map((set) => [set, healthyReplicas(set) - surplus.get(set.metadata.uid)!] as const)
    .filter(([set, size]) => size !== set.spec.replicas)
}

/** Whether spec.replicas differs from the desired-replicas annotation of an active ReplicaSet. */
export const isRescaled = ({ spec }: Deployment, sets: Sets): boolean =>
  allOf(sets).filter(isActive).some((set) => (desiredOf(set) ?? spec.replicas) !== spec.replicas)

const isSaturated = ({ spec }: Deployment, set: ReplicaSet | undefined): boolean =>
  set !== undefined && set.spec.replicas === spec.replicas && desiredOf(set) === spec.replicas
    && set.status.availableReplicas === spec.replicas

const shareOf = (deployment: Deployment, set: ReplicaSet): number => {
  const { spec: { replicas }, status } = deployment
  if (replicas === 0) return -set.spec.replicas
  const before = maxReplicasOf(set) || (status.replicas ?? 0)
  const replicas_max = replicas + margins(deployment).surge
  return before === 0 ? 0 : Math.round((set.spec.replicas * replicas_max) / before) - set.spec.replicas
}

/** Scales the only active ReplicaSet to spec.replicas, or several proportionally, the largest first. */
export const scaleProportionally = (deployment: Deployment, sets: Sets): Sizes => {
  const { replicas } = deployment.spec
  const active = allOf(sets).filter(isActive)
  if (active.length <= 1) {
    const onlySet = active[0] ?? sets.current ?? sets.old.at(-1)
    return onlySet === undefined || onlySet.spec.replicas === replicas ? [] : [[onlySet, replicas]]
  }
  if (isSaturated(deployment, sets.current)) return sets.old.filter(isActive).map((set) => [set, 0])
  if (!isRolling(deployment)) return []
  const change = (replicas === 0 ? 0 : replicas + margins(deployment).surge) - totalReplicas(active)
  const sorted = [...active].sort((a, b) =>
    b.spec.replicas - a.spec.replicas || (change > 0 ? byAge(b, a) : byAge(a, b)))
  let distributed = 0
  const sizes = sorted.map((set): [ReplicaSet, number] => {
    const share = shareOf(deployment, set)
    const delta = change === distributed ? 0 : change > 0 ? Math.min(share, change - distributed)
      : Math.max(share, change - distributed)
    distributed += delta
    return [set, set.spec.replicas + delta]
  })
  if (change !== 0) sizes[0]![1] = Math.max(0, sizes[0]![1] + change - distributed)
  return sizes
}
