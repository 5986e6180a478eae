/**
 * Properties of the disruption controller and of evictions. They use committed objects alone, so that recorded clusters
 * can be checked. A "permit" is a pod's entry in status.disruptedPods.
 *
 * Exemptions: evicting a pod that is not ready, is already terminating, or is covered by no PodDisruptionBudget or by
 * several needs no permit. Deletions, preemption, taints and kubelets bypass budgets. A budget's counts are not checked
 * if the scale of its pods' controllers is unknown.
 * Source: pkg/controller/disruption/disruption.go; registry/core/pod/storage/eviction.go, v1.36;
 * invariants 103, 104.
 */
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"
import { isReady } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { isLongPast } from "#properties/controller/expiry.ts"
import { generationObserved } from "#properties/controller/dependents.ts"
import { lag_ms, recentPodRevisions, recentStates } from "#properties/controller/recent.ts"
import { delayedWrite, staleSync } from "#properties/controller/staleness.ts"
import { covers, entryIsRemoved, hasFailed, removedEntries } from "#properties/controllers/disruption/disrupted-pods.ts"
import { conditionIsCleared, conditionIsNotClearedEarly } from "#properties/controllers/disruption/stale-condition.ts"
import { afterFault, clockSkew } from "#properties/exemptions.ts"
import { request_ms } from "#properties/history/bounds.ts"
import { committed, type History } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"
import {
  about, always, type Checked, eventually, type MonitorResult, needing, type Property, satisfied, sharing, sometimes,
  type Traits, withTraits
} from "#properties/property.ts"

const isEvicted = ({ status }: Pod): boolean => {
  const condition = status.conditions?.find(({ type }) => type === "DisruptionTarget")
  return condition?.status === "True" && condition.reason === "EvictionByEvictionAPI"
}

/**
 * Invariants 103 and 104. The permit is written before the pod. Between the two writes the budget may be created or
 * start to cover the pod. That window lasts as long as the eviction, during which etcd or the server may be paused.
 */
const evictionIsRecorded = (history: History) => {
  /** By request: the evictions without a response. */
  const pendingEvictions = new ByActor<{ readonly pod: string; readonly at_ms: number }>()
  const within_ms = (pod: string, at_ms: number): number => {
    // Not every trace shows when the eviction was requested.
    let first_ms = at_ms - request_ms
    for (const [, , one] of pendingEvictions) {
      if (one.pod === pod && !isLongPast(history, one.at_ms, at_ms)) first_ms = Math.min(first_ms, one.at_ms)
    }
    return at_ms - first_ms
  }
  return (line: Line): MonitorResult => {
    const { event } = line
    if (event.type === "request.answered") return void pendingEvictions.take(line.actor, line.entity)
    if (event.type === "request.sent") {
      if (event.subresource === "eviction") pendingEvictions.set(line.actor, line.entity,
        { pod: event.key, at_ms: line.at_ms })
      return undefined
    }
    const change = committed(line, "pods")
    if (change?.type !== "object.updated" || !isEvicted(change.object) || isEvicted(change.previous)
      || !isReady(change.previous) || change.previous.status.phase !== "Running"
      || change.previous.metadata.deletionTimestamp !== undefined) return undefined
    const { name, namespace = "" } = change.object.metadata
    const budgets = history.now.poddisruptionbudgets.by("namespace", namespace)
      .filter((budget) => covers(budget, change.previous))
    const [budget] = budgets
    if (budget === undefined || budgets.length > 1) return undefined
    // The API server takes the permit based on a read from etcd, not on a controller's cache.
    const stale = delayedWrite(history, line, budget.metadata.uid)
    if (stale !== undefined) return stale
    const { poddisruptionbudgets } = history.now
    const since_ms = poddisruptionbudgets.first(budget.metadata.uid)?.at_ms ?? line.at_ms
    const long_ms = within_ms(`${namespace}/${name}`, line.at_ms)
    const wasCovered = [...recentStates(history.now.pods, line.entity, line.at_ms, long_ms)]
      .every((pod) => pod !== undefined && covers(budget, pod))
    // A controller whose clock is far ahead expires the permit at once, before the pod is written.
    const versions = [...recentStates(poddisruptionbudgets, budget.metadata.uid, line.at_ms, Math.max(lag_ms, long_ms))]
    if (versions.some((one) => ownValue(one?.status.disruptedPods, name) !== undefined)) return satisfied
    if (line.at_ms - since_ms < long_ms || !wasCovered) return { name: "newly-covered" }
    if (history.able.longestPause_ms(["api-server", "etcd"], since_ms - lag_ms, line.at_ms) > request_ms) {
      return { name: "process-paused" }
    }
    return about([history.now.pods.known(line.entity), budget],
      `${name} was evicted without an entry in the disruptedPods of ${budget.metadata.name}`)
  }
}

const statusMatchesRecentPods = always({
  id: "disruption.status-matches-recent-pods",
  says: "a PodDisruptionBudget's currentHealthy and expectedPods match its pods at some recent revision",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [103], each: "poddisruptionbudgets.updated", needs: ["pods", "leases", "times"],
  while: ({ metadata, status }, { previous }) => status.observedGeneration === metadata.generation
    && (status.currentHealthy !== previous.status.currentHealthy
      || status.expectedPods !== previous.status.expectedPods),
  check: (object, { at_ms, entity, history, line, previous }) => {
    const { currentHealthy = 0, expectedPods } = object.status
    // Invariant 104. A controller that removes a permit has observed the pod terminating, so its view is no older.
    const since = Math.max(0, ...[...removedEntries(history, { object, previous }, at_ms)]
      .map(({ goneSince = 0 }) => goneSince))
    for (const revision of recentPodRevisions(history, committed(line, "poddisruptionbudgets")!.revision, at_ms)) {
      if (revision < since) continue
      const pods = coveredIn(history.at(revision), object)
      const ready = pods.filter((pod) => pod.metadata.deletionTimestamp === undefined && isReady(pod))
      const least = ready.filter(({ metadata }) => ownValue(previous.status.disruptedPods, metadata.name) === undefined)
      // An unused permit expires after a while.
      if (currentHealthy >= least.length && currentHealthy <= ready.length
        && (typeof object.spec.minAvailable !== "number" || expectedPods === pods.length)) return true
    }
    return staleSync(history, line, entity)
      ?? `reports ${currentHealthy} of ${expectedPods} pods healthy, matching no recent state`
  }
})

/** The pods that are in the disruptedPods of `budget` and not in those of `other`. */
const onlyIn = (budget: Budget, other: Budget): ReadonlyArray<string> => Object.keys(budget.status.disruptedPods ?? {})
  .filter((pod) => ownValue(other.status.disruptedPods, pod) === undefined)

const evictionsAreBounded = always({
  id: "disruption.disruptions-allowed-bounded",
  says: "a PodDisruptionBudget allows an eviction only while currentHealthy exceeds desiredHealthy",
  invariants: [103, 104], each: "poddisruptionbudgets.updated",
  while: (budget, { previous }) => onlyIn(budget, previous).length > 0,
  check: (budget, { previous }) => {
    const { currentHealthy = 0, desiredHealthy = 0, disruptionsAllowed = 0, observedGeneration } = previous.status
    const taken = onlyIn(budget, previous)
    return (Math.min(disruptionsAllowed, currentHealthy - desiredHealthy) >= taken.length
      && observedGeneration === previous.metadata.generation)
      || `allowed evicting ${taken.join()} with currentHealthy ${currentHealthy}, desiredHealthy ${desiredHealthy}, `
        + `disruptionsAllowed ${disruptionsAllowed} and observedGeneration ${observedGeneration}`
  }
})

/**
 * A status computed before a permit was taken must not overwrite it. The controller drops the permit of a pod that is
 * not in its informer cache (buildDisruptedPodMap).
 */
const keepsEntries = always({
  id: "disruption.disrupted-pod-entry-kept",
  says: "a disruptedPods entry is removed only when its pod is terminating or removed, or the entry has timed out",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [104], each: "poddisruptionbudgets.updated", needs: ["pods", "leases", "times"],
  while: (budget, { previous }) => onlyIn(previous, budget).length > 0, unless: [clockSkew],
  check: (object, { at_ms, entity, history, line, previous }) => {
    const early = [...removedEntries(history, { object, previous }, at_ms)].find((one) => one.goneSince === undefined)
    return early === undefined || (staleSync(history, line, entity)
      ?? `removed ${early.name} from disruptedPods, but that pod is not terminating`)
  }
})

const coveredIn = ({ pods }: Stored, budget: Budget): ReadonlyArray<Pod> =>
  pods.by("namespace", budget.metadata.namespace).filter((pod) => covers(budget, pod))

/** The total scale of these pods' controllers, or undefined if one of them is unknown. */
const scaleOf = ({ now }: Pick<History, "now">, pods: ReadonlyArray<Pod>): number | undefined => {
  const scales = new Map<string, number>()
  for (const pod of pods) {
    const reference = controllerOf(pod)
    if (reference === undefined) continue
    const set = reference.kind === "ReplicaSet" ? now.replicasets.get(reference.uid) : undefined
    const above = set === undefined ? undefined : controllerOf(set)
    const scaling = above?.kind === "Deployment" ? now.deployments.get(above.uid)
      : set ?? (reference.kind === "StatefulSet" ? now.statefulsets.get(reference.uid) : undefined)
        ?? (reference.kind === "ReplicationController" ? now.replicationcontrollers.get(reference.uid) : undefined)
    if (scaling === undefined) return undefined
    scales.set(scaling.metadata.uid, scaling.spec.replicas ?? 1)
  }
  return [...scales.values()].reduce((total, one) => total + one, 0)
}
/** Computes expectedPods and desiredHealthy. */
const demandOf = (history: History, { spec }: Budget, pods: ReadonlyArray<Pod>) => {
  const { maxUnavailable, minAvailable } = spec
  if (maxUnavailable === undefined && minAvailable === undefined) return { expected: 0, desired: 0 }
  if (maxUnavailable === undefined && typeof minAvailable === "number") {
    return { expected: pods.length, desired: minAvailable }
  }
  const expected = scaleOf(history, pods)
  if (expected === undefined) return undefined
  const desired = maxUnavailable === undefined ? scaled(minAvailable, expected, "up")
    : Math.max(0, expected - scaled(maxUnavailable, expected, "up"))
  return { expected, desired }
}

const checkStatus = (history: History, budget: Budget): Checked => {
  const { conditions, currentHealthy = 0, desiredHealthy = 0, disruptedPods = {}, disruptionsAllowed = 0,
    expectedPods = 0, observedGeneration } = budget.status
  const { generation } = budget.metadata
  if (observedGeneration !== generation) return `has observedGeneration ${observedGeneration}, expected ${generation}`
  const pods = coveredIn(history.now, budget)
  const demand = demandOf(history, budget, pods)
  if (demand === undefined) return { name: "scale-unknown" }
  const healthy = pods.filter((pod) => pod.metadata.deletionTimestamp === undefined && isReady(pod)
    && ownValue(disruptedPods, pod.metadata.name) === undefined).length
  if (currentHealthy !== healthy) return `has currentHealthy ${currentHealthy}, expected ${healthy}`
  if (expectedPods !== demand.expected) return `has expectedPods ${expectedPods}, expected ${demand.expected}`
  if (desiredHealthy !== demand.desired) return `has desiredHealthy ${desiredHealthy}, expected ${demand.desired}`
  const allowed = expectedPods === 0 ? 0 : Math.max(0, healthy - demand.desired)
  if (disruptionsAllowed !== allowed) return `has disruptionsAllowed ${disruptionsAllowed}, expected ${allowed}`
  return isTrue(conditions, "DisruptionAllowed") === (allowed > 0) ? undefined
    : `has a DisruptionAllowed condition that contradicts disruptionsAllowed ${allowed}`
}
const seen_changes = 30 // ASSUMED: the changes within a few milliseconds

const isOfJob = (pod: Pod): boolean => controllerOf(pod)?.kind === "Job"
/** A Job has no scale subresource. */
const unscalable = "jobs.batch does not implement the scale subresource"
const failsForAReason = always({
  id: "disruption.sync-failure-justified",
  says: "a PodDisruptionBudget's sync fails only if a controller of its pods is missing or has no scale subresource",
  invariants: [103], each: "poddisruptionbudgets.updated",
  needs: ["pods", "deployments", "replicasets", "statefulsets", "faults"],
  while: (budget, { previous }) => hasFailed(budget) && !hasFailed(previous),
  check: (budget, { history, line }) => {
    const { revision: written } = committed(line, "poddisruptionbudgets")!
    const { message } = budget.status.conditions!.find(({ type }) => type === "DisruptionAllowed")!
    let wrong = "failed to sync, although the controllers of its pods exist"
    // The cache may be a few changes behind, and a ReplicaSet may have been recreated since.
    for (let revision = written - 1; revision > written - seen_changes; revision--) {
      const then = history.at(revision)
      const pods = coveredIn(then, budget)
      if (scaleOf({ now: then }, pods) !== undefined) continue
      if (!pods.every(isOfJob) || message === unscalable) return true
      wrong = `failed to sync with the message "${message}"; expected "${unscalable}"`
      break
    }
    return history.faultFree.isSinceStart ? wrong : afterFault
  }
})

/** True if the budget needs the scale of a Job, which cannot be read. */
const cannotBeCounted = ({ now }: History, budget: Budget): boolean =>
  (budget.spec.maxUnavailable !== undefined || typeof budget.spec.minAvailable === "string")
    && now.pods.by("namespace", budget.metadata.namespace).some((pod) => covers(budget, pod) && isOfJob(pod))

const converges = eventually({
  id: "disruption.status-converges", says: "at quiescence a PodDisruptionBudget's status matches its pods",
  invariants: [103], each: "poddisruptionbudgets", needs: ["pods"],
  optional: ["deployments", "replicasets", "statefulsets"],
  while: (budget) => budget.metadata.deletionTimestamp === undefined && !hasFailed(budget),
  check: (budget, { history }) =>
    cannotBeCounted(history, budget) ? "synced successfully, but Jobs have no scale" : checkStatus(history, budget)
})

const traits: Traits = { releasedBy: ["poddisruptionbudgets/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  needing(["poddisruptionbudgets", "pods", "leases", "times"], always("disruption.eviction-consumes-budget",
    "evicting a Ready pod that a PodDisruptionBudget covers records the pod in disruptedPods first",
    [103, 104], evictionIsRecorded, ["pods.updated", "request.sent", "request.answered"])),
  statusMatchesRecentPods, evictionsAreBounded, keepsEntries, failsForAReason, conditionIsNotClearedEarly,
  conditionIsCleared, entryIsRemoved,
  withTraits(generationObserved("disruption", "poddisruptionbudgets", "disruption", (budget) => !hasFailed(budget)), {
    trust: { witnessed: "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, and "
      + "no event shows it",
      by: ["cluster.spec-observed-promptly"] }
  }), converges
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "disruption.budget-exhausted", says: "evictions exhaust a PodDisruptionBudget",
    each: "poddisruptionbudgets.updated", while: ({ status }, { previous }) => status.disruptionsAllowed === 0
      && (previous.status.disruptionsAllowed ?? 0) > 0 && Object.keys(status.disruptedPods ?? {}).length > 0
  }),
  sometimes({
    id: "disruption.budget-recovered", says: "a PodDisruptionBudget's disruptionsAllowed rises from 0",
    each: "poddisruptionbudgets.updated", while: ({ status }, { previous }) => (status.disruptionsAllowed ?? 0) > 0
      && previous.status.observedGeneration !== undefined && previous.status.disruptionsAllowed === 0
  })
]
