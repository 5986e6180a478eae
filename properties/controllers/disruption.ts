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
import { isReportedOn } from "#properties/controller/dependents.ts"
import { heardByTrying, onceTried } from "#properties/controller/waiting.ts"
import { lag_ms, latePods, lately } from "#properties/controller/recent.ts"
import { staleSync, staleWrite, WriteOrigins } from "#properties/controller/staleness.ts"
import { covers, forgotten, hasFailed, entryIsRemoved } from "#properties/controllers/disruption/disrupted-pods.ts"
import { conditionIsCleared, conditionIsNotClearedEarly } from "#properties/controllers/disruption/stale-condition.ts"
import { committed, type History } from "#properties/history.ts"
import { onceShown } from "#properties/history/informed.ts"
import type { Stored } from "#properties/history/store.ts"
import {
  alsoReading, always, eventually, kept, leadsTo, needing, type Property, type Said, sometimes
} from "#properties/property.ts"

const isEvicted = ({ status }: Pod): boolean => {
  const said = status.conditions?.find(({ type }) => type === "DisruptionTarget")
  return said?.status === "True" && said.reason === "EvictionByEvictionAPI"
}

/** The time from the budget lookup to the deletion, for traces that do not show when the eviction was requested. */
const evicts_ms = 1_000 // ASSUMED

/**
 * Invariants 103 and 104. The permit is written before the pod. Between the two writes the budget may be created or
 * start to cover the pod. That window lasts as long as the eviction, during which etcd or the server may be paused.
 */
const evictionIsRecorded = (history: History) => {
  history.part(WriteOrigins)
  /** By request: the evictions without a response. */
  const asked = new ByActor<{ readonly pod: string; readonly at_ms: number }>()
  const within_ms = (pod: string, at_ms: number): number => {
    let first_ms = at_ms - evicts_ms
    for (const [, , one] of asked) {
      if (one.pod === pod && !isLongPast(history, one.at_ms, at_ms)) first_ms = Math.min(first_ms, one.at_ms)
    }
    return at_ms - first_ms
  }
  return (line: Line): Said => {
    const { event } = line
    if (event.type === "request.answered") return void asked.take(line.actor, line.entity)
    if (event.type === "request.sent") {
      if (event.subresource === "eviction") asked.set(line.actor, line.entity, { pod: event.key, at_ms: line.at_ms })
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
    if (staleWrite(history, line, budget.metadata.uid) !== undefined) return undefined
    const { poddisruptionbudgets } = history.now
    const since_ms = poddisruptionbudgets.first(budget.metadata.uid)?.at_ms ?? line.at_ms
    const long_ms = within_ms(`${namespace}/${name}`, line.at_ms)
    if (line.at_ms - since_ms < long_ms) return undefined
    const wasCovered = [...lately(history.now.pods, line.entity, line.at_ms, long_ms)]
      .every((pod) => pod !== undefined && covers(budget, pod))
    if (!wasCovered) return undefined
    // A controller whose clock is far ahead expires the permit at once, before the pod is written.
    const versions = [...lately(poddisruptionbudgets, budget.metadata.uid, line.at_ms, Math.max(lag_ms, long_ms))]
    return versions.some((one) => ownValue(one?.status.disruptedPods, name) !== undefined) ? kept
      : `${name} was evicted without an entry in the disruptedPods of ${budget.metadata.name}`
  }
}

/** The status matches the pods at one recent revision. */
const statusMatchesRecentPods = (history: History) => {
  history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "poddisruptionbudgets")
    if (change?.type !== "object.updated" || staleSync(history, line, line.entity) !== undefined) return undefined
    const { object, previous } = change
    const { currentHealthy, expectedPods, observedGeneration } = object.status
    if (observedGeneration !== object.metadata.generation || (currentHealthy === previous.status.currentHealthy
      && expectedPods === previous.status.expectedPods)) return undefined
    const disrupted = previous.status.disruptedPods ?? {}
    const counts = typeof object.spec.minAvailable === "number"
    // Invariant 104. A controller that removes a permit has observed the pod terminating, so its view is no older.
    const since = Math.max(0, ...[...forgotten(history, change, line.at_ms)].map(({ goneSince = 0 }) => goneSince))
    for (const revision of latePods(history, change.revision, line.at_ms)) {
      if (revision < since) continue
      const pods = history.at(revision).pods.by("namespace", object.metadata.namespace)
        .filter((pod) => covers(object, pod))
      const ready = pods.filter((pod) => pod.metadata.deletionTimestamp === undefined && isReady(pod))
      const least = ready.filter(({ metadata: { name } }) => ownValue(disrupted, name) === undefined).length
      // An unused permit expires after a while.
      if ((currentHealthy ?? 0) >= least && (currentHealthy ?? 0) <= ready.length
        && (!counts || expectedPods === pods.length)) return kept
    }
    return `${object.metadata.name} reports ${currentHealthy} of ${expectedPods} pods healthy, matching no recent state`
  }
}

/** Invariant 103: according to the status, each eviction leaves enough healthy pods. */
const evictionsAreBounded = (): (line: Line) => Said => (line) => {
  const change = committed(line, "poddisruptionbudgets")
  if (change?.type !== "object.updated") return undefined
  const [before, now] = [change.previous.status, change.object.status]
  const taken = Object.keys(now.disruptedPods ?? {}).filter((pod) => ownValue(before.disruptedPods, pod) === undefined)
  if (taken.length === 0) return undefined
  const permits = (before.currentHealthy ?? 0) - (before.desiredHealthy ?? 0)
  return (before.disruptionsAllowed ?? 0) >= taken.length && permits >= taken.length
    && before.observedGeneration === change.previous.metadata.generation ? kept
    : `${change.object.metadata.name} allowed evicting ${taken.join()} with currentHealthy ${before.currentHealthy}, `
      + `desiredHealthy ${before.desiredHealthy} and disruptionsAllowed ${before.disruptionsAllowed}`
}

/**
 * Invariant 104. A status computed before a permit was taken must not overwrite it. The controller drops the permit of
 * a pod that is not in its informer cache (buildDisruptedPodMap).
 */
const keepsEntries = (history: History) => {
  history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "poddisruptionbudgets")
    if (change?.type !== "object.updated" || change.previous.status.disruptedPods === undefined) return undefined
    for (const { goneSince, name } of forgotten(history, change, line.at_ms)) {
      if (goneSince !== undefined) continue
      return staleSync(history, line, line.entity) !== undefined ? undefined
        : `${change.object.metadata.name} removed ${name} from disruptedPods, but that pod is not terminating`
    }
    return kept
  }
}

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

const wrongStatus = (history: History, budget: Budget): string | undefined => {
  const { conditions, currentHealthy = 0, desiredHealthy = 0, disruptedPods = {}, disruptionsAllowed = 0,
    expectedPods = 0, observedGeneration } = budget.status
  const { generation } = budget.metadata
  if (observedGeneration !== generation) return `has observedGeneration ${observedGeneration}, expected ${generation}`
  const pods = coveredIn(history.now, budget)
  const demand = demandOf(history, budget, pods)
  if (demand === undefined) return undefined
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
/** Before any fault, a sync fails only if a pod's controller is missing or has no scale subresource. */
const failsForAReason = (history: History) => (line: Line): Said => {
  const change = committed(line, "poddisruptionbudgets")
  if (change?.type !== "object.updated" || !history.calm.isUntouched || !hasFailed(change.object)
    || hasFailed(change.previous)) return undefined
  const { name } = change.object.metadata
  const { message, reason } = change.object.status.conditions!.find(({ type }) => type === "DisruptionAllowed")!
  // The cache may be a few changes behind, and a ReplicaSet may have been recreated since.
  for (let revision = change.revision - 1; revision > change.revision - seen_changes; revision--) {
    const then = history.at(revision)
    const pods = coveredIn(then, change.object)
    if (scaleOf({ now: then }, pods) !== undefined) continue
    return reason === "SyncFailed" && (!pods.every(isOfJob) || message === unscalable) ? kept
      : `${name} failed to sync with ${reason}: ${message}; expected SyncFailed: ${unscalable}`
  }
  return `${name} failed to sync, although the controllers of its pods exist`
}

/** True if the budget needs the scale of a Job, which cannot be read. */
const cannotBeCounted = ({ now }: History, budget: Budget): boolean =>
  (budget.spec.maxUnavailable !== undefined || typeof budget.spec.minAvailable === "string")
    && now.pods.by("namespace", budget.metadata.namespace).some((pod) => covers(budget, pod) && isOfJob(pod))

const converges = (history: History) => ({
  holds: (): Said => {
    let held = 0
    for (const budget of history.now.poddisruptionbudgets.all()) {
      if (budget.metadata.deletionTimestamp !== undefined) continue
      if (!hasFailed(budget) && cannotBeCounted(history, budget)) {
        return `${budget.metadata.namespace}/${budget.metadata.name} synced successfully, but Jobs have no scale`
      }
      if (hasFailed(budget)) continue
      const wrong = wrongStatus(history, budget)
      if (wrong !== undefined) return `${budget.metadata.namespace}/${budget.metadata.name} ${wrong}`
      held++
    }
    return held
  }
})

export const properties: ReadonlyArray<Property> = [
  needing(["poddisruptionbudgets", "pods", "leases", "times"], always("disruption.eviction-consumes-budget",
    "evicting a Ready pod that a PodDisruptionBudget covers records the pod in disruptedPods first",
    [103, 104], evictionIsRecorded, ["pods.updated", "request.sent", "request.answered"])),
  needing(["poddisruptionbudgets", "pods", "leases", "times"], always("disruption.status-matches-recent-pods",
    "a PodDisruptionBudget's currentHealthy matches its pods at some recent revision",
    [103], statusMatchesRecentPods, ["poddisruptionbudgets.updated"])),
  always("disruption.disruptions-allowed-bounded",
    "a PodDisruptionBudget allows an eviction only while currentHealthy exceeds desiredHealthy",
    [103, 104], evictionsAreBounded, ["poddisruptionbudgets.updated"]),
  needing(["poddisruptionbudgets", "pods", "leases", "times"], always("disruption.disrupted-pod-entry-kept",
    "a disruptedPods entry is removed only when its pod is terminating or removed, or the entry has timed out",
    [104], keepsEntries, ["poddisruptionbudgets.updated"])),
  needing(["poddisruptionbudgets", "pods", "deployments", "replicasets", "statefulsets", "faults"], always(
    "disruption.sync-failure-justified",
    "a PodDisruptionBudget's sync fails only if a controller of its pods is missing or has no scale subresource",
    [103], failsForAReason, ["poddisruptionbudgets.updated"])),
  needing(["pods", "times"], always("disruption.stale-condition-not-cleared-early",
    "the disruption controller resets a pod's DisruptionTarget condition only after two minutes", [],
    conditionIsNotClearedEarly, ["pods.updated"])),
  needing(["pods", "times"], leadsTo("disruption.stale-condition-cleared",
    "the DisruptionTarget condition of a pod that is not deleted is eventually reset", [],
    onceShown(["pods"], conditionIsCleared), ["pods."])),
  needing(["poddisruptionbudgets", "times"], leadsTo("disruption.disrupted-pod-entry-removed",
    "a disruptedPods entry is eventually removed once its pod is terminating or two minutes have passed",
    [104], onceTried("disruption", onceShown(["poddisruptionbudgets", "pods"], entryIsRemoved)),
    ["poddisruptionbudgets.", ...heardByTrying])),
  needing(["poddisruptionbudgets"], alsoReading(["pods"], leadsTo("disruption.generation-observed",
    "a PodDisruptionBudget's observedGeneration eventually reaches its generation", [],
    onceShown(["poddisruptionbudgets"], isReportedOn("poddisruptionbudgets", hasFailed)),
    ["poddisruptionbudgets.", "object.seen", "retry.postponed"]))),
  needing(["poddisruptionbudgets", "pods"], alsoReading(["deployments", "replicasets", "statefulsets"], eventually(
    "disruption.status-converges",
    "at quiescence a PodDisruptionBudget's status matches its pods",
    [103], converges, ["poddisruptionbudgets."])))
]

export const situations: ReadonlyArray<Property> = [
  sometimes("disruption.budget-exhausted", "evictions exhaust a PodDisruptionBudget", () => (line) => {
    const change = committed(line, "poddisruptionbudgets")
    return change?.type === "object.updated" && change.object.status.disruptionsAllowed === 0
      && (change.previous.status.disruptionsAllowed ?? 0) > 0
      && Object.keys(change.object.status.disruptedPods ?? {}).length > 0
  }, ["poddisruptionbudgets.updated"]),
  sometimes("disruption.budget-recovered", "an exhausted PodDisruptionBudget allows evictions again", () => (line) => {
    const change = committed(line, "poddisruptionbudgets")
    return change?.type === "object.updated" && change.previous.status.observedGeneration !== undefined
      && change.previous.status.disruptionsAllowed === 0 && (change.object.status.disruptionsAllowed ?? 0) > 0
  }, ["poddisruptionbudgets.updated"])
]
