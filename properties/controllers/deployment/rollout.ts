/**
 * Invariants 82 and 83: a rollout stays within maxSurge and maxUnavailable, and Recreate waits for the old pods. If
 * another client scaled a ReplicaSet, or managedFields are stripped so that this is unknown, the case is exempt.
 * Source: pkg/controller/deployment/{rolling,recreate,sync}.go, util/deployment_util.go, v1.36.
 */
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isOver } from "#model/pod/phase.ts"
import { lag_ms, recentStates, recentVersions } from "#properties/controller/recent.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { ScaledBy, scaledByAnother } from "#properties/controllers/deployment/scaled-by.ts"
import {
  annotationOf, deploymentOf, isOf, isRolling, isSteady, newSetOf, specChanged, sum, wasPaused
} from "#properties/controllers/deployment/sets.ts"
import type { History } from "#properties/history.ts"
import { always, type Exemption, type Property } from "#properties/property.ts"

const desiredOf = (set: ReplicaSet): number | undefined => annotationOf(set, "desired-replicas")
const grows = (set: ReplicaSet, previous: ReplicaSet | undefined): boolean =>
  set.spec.replicas > (previous?.spec.replicas ?? 0)
const isAnyScaledByAnother = (history: History, sets: ReadonlyArray<ReplicaSet>): boolean =>
  !sets.every((set) => history.part(ScaledBy).controllers(set))

/** When a Deployment is scaled or paused, its active ReplicaSets are resized at once (sync.go scale). */
const proportionalScaling: Exemption = { name: "proportional-scaling" }

/**
 * True if one ReplicaSet missed a scaling event that the others received. Each is scaled in proportion to its own
 * annotations, so one may grow before another shrinks (sync.go scale, util getReplicaSetFraction).
 */
const isUneven = (set: ReplicaSet, previous: ReplicaSet, sets: ReadonlyArray<ReplicaSet>): boolean => {
  const desiredSizes = [previous, set].map(desiredOf)
  return desiredSizes[0] !== desiredSizes[1]
    && sets.some((one) => one.spec.replicas > 0 && !desiredSizes.includes(desiredOf(one)))
}

const common = { needs: ["deployments", "leases", "times"], uses: [ScaledBy] } as const

/** The `max-replicas` annotation is the limit that the controller used when it scaled the ReplicaSet. */
const maxSurge = always({
  ...common, id: "deployment.max-surge-respected",
  says: "a rolling update scales no ReplicaSet up beyond replicas plus maxSurge in total",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [82], each: ["replicasets.created", "replicasets.updated"],
  while: (set, { history, previous }) => grows(set, previous) && annotationOf(set, "max-replicas") !== undefined
    && deploymentOf(history, set)?.spec.strategy?.type === "RollingUpdate",
  check: (set, context) => {
    const { at_ms, entity, history, now: { replicasets }, previous } = context
    const [deployment, limit] = [deploymentOf(history, set)!, annotationOf(set, "max-replicas")!]
    const sets = replicasets.by("owner", deployment.metadata.uid)
    // The controller may not have observed the scale-up of the other ReplicaSets yet.
    const total = sum(sets.map(({ metadata: { uid }, spec }) => uid === entity ? spec.replicas
      : Math.min(...[...recentStates(replicasets, uid, at_ms)].map((one) => one?.spec.replicas ?? 0))))
    if (total <= limit) return true
    const isResized = previous !== undefined && previous.spec.replicas > 0
    if (isResized && isUneven(set, previous, sets)) return proportionalScaling
    if (isAnyScaledByAnother(history, sets)) return scaledByAnother
    return unlessStale(context, deployment, `was scaled up to ${set.spec.replicas}: the ReplicaSets of `
      + `${deployment.metadata.name} request ${total} pods, expected at most ${limit}`)
  }
})

/**
 * The ReplicaSet's highest recent availableReplicas. For an old one this is capped at spec.replicas, because the
 * controller waits for its surplus pods to go. For the new one all count (rolling.go reconcileOldReplicaSets).
 */
const availableOf = ({ at_ms, now }: History, deployment: Deployment, set: ReplicaSet): number => Math.min(
  recentVersions(now.deployments, deployment, at_ms).some((one) => isOf(one, set)) ? Infinity : set.spec.replicas,
  Math.max(...recentVersions(now.replicasets, set, at_ms).map(({ status }) => status.availableReplicas ?? 0)))

/** An old ReplicaSet loses only pods that are unavailable or that maxUnavailable permits. */
const maxUnavailable = always({
  ...common, id: "deployment.max-unavailable-respected",
  says: "a rolling update scales no old ReplicaSet down so far that maxUnavailable is exceeded",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [82], each: "replicasets.updated",
  while: (set, { history, previous }) => set.spec.replicas < previous.spec.replicas
    && deploymentOf(history, set)?.spec.strategy?.type === "RollingUpdate",
  check: (set, context) => {
    const { at_ms, history, now, previous } = context
    const deployment = deploymentOf(history, set)!
    const sets = now.replicasets.by("owner", deployment.metadata.uid)
    const [desired, { replicas }, isNew] = [deployment.spec.replicas ?? 1, set.spec, isOf(deployment, set)]
    const needed = desired - maxUnavailableOf(deployment)
    const available = sum(sets.map((one) =>
      Math.min(availableOf(history, deployment, one), one === set ? replicas : Infinity)))
    // Unavailable pods may always be removed. The update's precondition shows that the controller saw `previous`.
    if (isNew ? newSetOf(deployment, sets) !== set || replicas >= desired
      : replicas >= (previous.status.availableReplicas ?? 0) || available >= needed) return true
    if (!isSteady(history, deployment, at_ms, isNew ? ["strategy", "replicas", "template"] : ["strategy"])) {
      return specChanged
    }
    if ([previous, ...sets].some((one) => (desiredOf(one) ?? desired) !== desired)
      || wasPaused(history, deployment, at_ms)) return proportionalScaling
    if (isAnyScaledByAnother(history, isNew ? [set] : sets)) return scaledByAnother
    return unlessStale(context, deployment, isNew ? `is the new ReplicaSet but was scaled down to ${replicas}`
      : `was scaled down to ${replicas}: ${available} pods of ${deployment.metadata.name} stay available, `
        + `expected at least ${needed}`)
  }
})

/** Adopting a ReplicaSet may give the Deployment old pods again. */
const recreateWaits = always({
  ...common, id: "deployment.recreate-waits-for-old-pods",
  says: "a Recreate Deployment scales up its new ReplicaSet only after the old pods are gone",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [83], each: ["replicasets.created", "replicasets.updated"], needs: [...common.needs, "pods"],
  while: (set, { history, now, previous }) => {
    const deployment = grows(set, previous) ? deploymentOf(history, set) : undefined
    return deployment !== undefined && !isRolling(deployment) && isOf(deployment, set)
      && now.replicasets.by("owner", deployment.metadata.uid).length > 1
  },
  check: (set, context) => {
    const { at_ms, entity, history, now: { pods, replicasets }, previous } = context
    const deployment = deploymentOf(history, set)!
    const old = replicasets.by("owner", deployment.metadata.uid)
      .flatMap(({ metadata: { uid } }) => uid === entity ? [] : pods.by("owner", uid))
      .find((pod) =>
        !isOver(pod) && (history.faultFree.isSinceStart || at_ms - pods.first(pod.metadata.uid)!.at_ms > lag_ms))
    if (old === undefined) return true
    if ((previous !== undefined && previous.spec.replicas > 0 && desiredOf(previous) !== desiredOf(set))
      || wasPaused(history, deployment, at_ms)) return proportionalScaling
    if (isAnyScaledByAnother(history, [set])) return scaledByAnother
    return !isSteady(history, deployment, at_ms, ["strategy"]) ? specChanged : unlessStale(context, deployment,
      `was scaled up to ${set.spec.replicas} pods while the old pod ${old.metadata.name} has not terminated`)
  }
})

export const rollout: ReadonlyArray<Property> = [maxSurge, maxUnavailable, recreateWaits]
