/**
 * Properties of the DaemonSet controller. Most use committed objects alone.
 *
 * The controller acts on slightly stale caches. Exemptions: a second pod during a surge; a duplicate created by two
 * leaders, until the younger pod is deleted; a node that is added, removed or tainted meanwhile.
 * Source: pkg/controller/daemon/daemon_controller.go (podsShouldBeOnNode, nodeShouldRunDaemonPod,
 * updateDaemonSetStatus), util/daemonset_util.go (AddOrUpdateDaemonPodTolerations, GetTargetNodeName), v1.36;
 * invariant 87.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isNamedAfter, isSelected } from "#model/controller.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { failedPodBackoff_max_ms, failedPodBackoff_ms } from "#model/limits/controllers/daemon-set.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import {
  dependentHasOwner, generationNeverDecreases, generationObserved, checkStatusCounts
} from "#properties/controller/dependents.ts"
import { expectationsLowered } from "#properties/controller/expectations-lowered.ts"
import { historyLimited, revisionMatchesTemplate } from "#properties/controller/revisions.ts"
import { PendingExpectations, unsatisfiedExpectations } from "#properties/controller/waiting.ts"
import { lag_ms, recentRevisions } from "#properties/controller/recent.ts"
import { mayBeRejected, Restrictions } from "#properties/controller/rejections.ts"
import { reusedName } from "#properties/controller/reused-names.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { decisions } from "#properties/controllers/daemon-set/decisions.ts"
import { outcomes } from "#properties/controllers/daemon-set/outcomes.ts"
import {
  type DaemonSet, isSurging, isUpdated, precedes, runsOn, setOf
} from "#properties/controllers/daemon-set/pods.ts"
import { retried_ms, slow } from "#properties/history/bounds.ts"
import { awaitsAvailability } from "#properties/history/deadlines.ts"
import type { History } from "#properties/history.ts"
import {
  always, eventually, leadsTo, type Property, sharing, sometimes, type Traits, type Unless
} from "#properties/property.ts"

const podsFor = ({ now }: History, set: string, node: string): ReadonlyArray<Pod> =>
  now.pods.by("owner", set).filter((pod) => isActive(pod) && targetOf(pod) === node)

/** The active pods that the pod's DaemonSet has for the pod's node. */
const siblingsOf = (history: History, pod: Pod): ReadonlyArray<Pod> => {
  const [set, node] = [setOf(history, pod), targetOf(pod)]
  return set === undefined || node === undefined ? [] : podsFor(history, set.metadata.uid, node)
}

/** Invariant 87, for a controller that acts on its own cache. */
const noDuplicateCreated = always({
  id: "daemon-set.no-duplicate-pod-created", says: "a DaemonSet creates no second pod for a node that has one",
  invariants: [87], each: "pods.created", needs: ["daemonsets", "leases", "times"],
  while: (pod, { history }) => siblingsOf(history, pod).length > 0 && !isSurging(setOf(history, pod)!),
  check: (pod, context) => {
    const { at_ms, entity, history, now: { pods } } = context
    // Every cache is assumed to contain a pod that is this old.
    const other = siblingsOf(history, pod).find(({ metadata: { uid } }) => uid !== entity
      && at_ms - pods.since(uid, (a, b) => isActive(a) === isActive(b))!.at_ms > requestTimeout_ms)
    return unlessStale(context, setOf(history, pod)!, other && `was created for ${targetOf(pod)}, where `
      + `${other.metadata.name} has been active for more than ${requestTimeout_ms} ms`)
  }
})

const unsatisfied = unsatisfiedExpectations("daemonset")
const setAwaitsItsWrites: Unless<Pod> = { ...unsatisfied, when: (pod, context) => {
  const set = setOf(context.history, pod)
  return set !== undefined && unsatisfied.when(set, context)
} }
const queueKey = ({ metadata }: Pod): string => `${metadata.namespace}/${controllerOf({ metadata })?.name}`

/** Invariant 87, regardless of which client created the pods. */
const duplicateDeleted = leadsTo({
  id: "daemon-set.duplicate-pod-deleted", says: "if a node has two pods of a DaemonSet, one is eventually deleted",
  invariants: [87], each: "pods",
  while: (pod, { history }) => {
    const set = isActive(pod) ? setOf(history, pod) : undefined
    return set !== undefined && !hasDeletionTimestamp(set) && siblingsOf(history, pod).length > (isSurging(set) ? 2 : 1)
  },
  related: {
    pods: (pod, { history, previous }) => siblingsOf(history, previous ?? pod),
    daemonsets: (set, { now, previous }) => previous?.metadata.generation === set.metadata.generation ? []
      : now.pods.by("owner", set.metadata.uid)
  },
  by: "controller-manager", within_ms: retried_ms, queue: "daemonset", queueKey,
  uses: [PendingExpectations], unless: [setAwaitsItsWrites],
  detail: (pod, { history }) => `its DaemonSet has ${siblingsOf(history, pod).length} pods for ${targetOf(pod)}`
})

/** Computes the status counts, node by node. Ignores pods that have both finished and been deleted. */
export const countsOf = (
  set: DaemonSet, nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod>, isCurrent: ((pod: Pod) => boolean) | undefined
): Readonly<Record<string, number>> => {
  const counts = { desiredNumberScheduled: 0, currentNumberScheduled: 0, numberMisscheduled: 0, numberReady: 0 }
  let updated = 0
  for (const node of nodes) {
    const { shouldRun } = runsOn(set, node)
    const podsOnNode = pods.filter((pod) => targetOf(pod) === node.metadata.name
      && !(isOver(pod) && pod.metadata.deletionTimestamp !== undefined))
    if (shouldRun) counts.desiredNumberScheduled++
    if (podsOnNode.length === 0) continue
    if (!shouldRun) counts.numberMisscheduled++
    else {
      counts.currentNumberScheduled++
      const first = podsOnNode.reduce((a, b) => precedes(b, a) ? b : a)
      if (isReady(first)) counts.numberReady++
      if (isCurrent?.(first) === true) updated++
    }
  }
  return isCurrent === undefined ? counts : { ...counts, updatedNumberScheduled: updated }
}

/** The revisions just before the node was recently created or deleted, or its spec or labels changed. */
const beforeChanges = ({ now }: History, uid: string, at_ms: number): ReadonlyArray<number> => {
  const [versions, revisions] = [now.nodes.versions(uid), [] as Array<number>]
  for (let place = versions.length - 1; place >= 0 && at_ms - versions[place]!.at_ms <= lag_ms; place--) {
    const [{ object, revision }, before] = [versions[place]!, versions[place - 1]?.object]
    const isSame = equal(object?.spec, before?.spec) && equal(object?.metadata.labels, before?.metadata.labels)
    if (!isSame) revisions.push(revision - 1)
  }
  return revisions
}

const statusMatchesRecentState = always({
  id: "daemon-set.status-matches-recent-state",
  says: "a DaemonSet's status matches its pods and the nodes at some recent revision",
  each: "daemonsets.updated", needs: ["pods", "leases", "times", "nodes"], optional: ["controllerrevisions"],
  while: ({ metadata, status }, { previous }) =>
    status.observedGeneration === metadata.generation && !equal(previous.status, status),
  unless: [reusedName],
  check: (set, context) => {
    const { at_ms, entity, history, line, now: { daemonsets, nodes }, previous } = context
    // The nodes at these earlier versions of the DaemonSet include those that were deleted recently.
    const versions = daemonsets.versions(entity)
    const old = versions.findLast((version) => at_ms - version.at_ms > lag_ms) ?? versions[0]!
    const before = [old.revision, Number(previous.metadata.resourceVersion)]
      .flatMap((revision) => history.at(revision).nodes.all())
    // A node may also have been deleted just before the DaemonSet was created.
    const unobserved = history.views.of(line).uncertain("nodes").map(({ object }) => object)
    const earlier = [...nodes.all(), ...before, ...unobserved]
      .flatMap(({ metadata }) => beforeChanges(history, metadata.uid, at_ms))
    const seen = [nodes.all(), ...[...new Set(earlier)].map((revision) => history.at(revision).nodes.all())]
    const isCurrent = isUpdated(history, set)
    for (const revision of recentRevisions(history, "pods", line)) {
      const pods = history.at(revision).pods.by("owner", entity).filter((pod) => isSelected(set.spec.selector, pod))
      if (seen.some((nodeSet) =>
        checkStatusCounts(set, countsOf(set, nodeSet, pods, isCurrent)) === undefined)) return true
    }
    return unlessStale(context, set,
      `has status ${JSON.stringify(set.status)}, matching no recent state of its pods and nodes`)
  }
})

const checkPlacement = (history: History, set: DaemonSet, owned: ReadonlyArray<Pod>): string | undefined => {
  for (const node of history.now.nodes.all()) {
    const { name } = node.metadata
    const { shouldRun, mayKeepRunning } = runsOn(set, node)
    const podsOnNode = owned.filter((pod) => targetOf(pod) === name)
    const active = podsOnNode.filter(isActive)
    // The controller deletes a failed pod and recreates it after a backoff, and waits for a terminating pod.
    if (shouldRun && podsOnNode.length === 0 && !mayBeRejected(history, set)) return `has no pod for ${name}`
    if (!mayKeepRunning && active.length > 0) return `still has ${active[0]!.metadata.name} on ${name}`
    if (active.length > 1 && !isSurging(set)) return `has ${active.length} pods on ${name}`
  }
  return undefined
}

const converges = eventually({
  id: "daemon-set.converges",
  says: "at quiescence a DaemonSet's status is correct, eligible nodes have its pod and excluded nodes have none",
  each: "daemonsets", needs: ["pods", "nodes"], optional: ["controllerrevisions"], uses: [Restrictions],
  while: (set) => !hasDeletionTimestamp(set),
  check: (set, { history, now }) => {
    const owned = now.pods.by("owner", set.metadata.uid)
    const misplaced = checkPlacement(history, set, owned)
    if (misplaced !== undefined) return misplaced
    const isCurrent = isUpdated(history, set, { isQuiescent: true })
    const wrong = checkStatusCounts(set, countsOf(set, now.nodes.all(), owned, isCurrent))
    return wrong && { field: "status", found: wrong }
  }
})

/** The UIDs of all pods of the same DaemonSet that have failed on the pod's node, including deleted ones. */
const failedBeside = ({ now: { pods } }: History, pod: Pod): ReadonlyArray<string> =>
  [...pods.changedBy("owner", controllerOf(pod)!.uid, 0)].filter((uid) => {
    const one = pods.known(uid)
    return one?.status.phase === "Failed" && targetOf(one) === targetOf(pod)
  })

/** With maxSurge a node can have many failed pods. They share one back-off, which each deletion starts again. */
const otherFailedPodDeleted: Unless<Pod> = { name: "other-failed-pod-deleted", when: (pod, { history, now }) => {
  const deleted = failedBeside(history, pod).filter((uid) => now.pods.get(uid) === undefined)
  return deleted.length > 0 && Math.max(...deleted.map((uid) => now.pods.versions(uid).at(-1)!.at_ms))
} }

/** The back-off doubles with each failed pod of the node, and a sync during it waits for a whole back-off again. */
const failedPodWait_ms = (history: History, pod: Pod): number =>
  2 * slow(Math.min(failedPodBackoff_max_ms, failedPodBackoff_ms * 2 ** failedBeside(history, pod).length))

const failedPodDeleted = leadsTo({
  id: "daemon-set.failed-pod-deleted", says: "a DaemonSet's failed pod is deleted after its back-off",
  each: "pods", needs: ["daemonsets", "nodes"], uses: [PendingExpectations],
  unless: [setAwaitsItsWrites, otherFailedPodDeleted],
  while: (pod, { history, now }) => {
    const set = pod.status.phase === "Failed" && !hasDeletionTimestamp(pod) ? setOf(history, pod) : undefined
    return set !== undefined && !hasDeletionTimestamp(set) && now.nodes.named(targetOf(pod) ?? "") !== undefined
  },
  related: {
    daemonsets: (set, { now }) => now.pods.by("owner", set.metadata.uid),
    nodes: (node, { line, now }) => line.event.type === "object.updated" ? [] : now.pods.by("node", node.metadata.name)
  },
  by: "controller-manager", reads: ["daemonsets", "pods", "nodes"], queue: "daemonset", queueKey,
  within_ms: (pod, { history }) => retried_ms + failedPodWait_ms(history, pod),
  detail: (pod) => `it has failed on ${targetOf(pod)}, and has not been deleted`
})

const rolloutFinishes = eventually({
  id: "daemon-set.rollout-finishes",
  says: "at quiescence a rolling DaemonSet whose pods are all available has updated them all",
  each: "daemonsets",
  while: (set) => !hasDeletionTimestamp(set) && set.spec.updateStrategy?.type !== "OnDelete"
    && set.status.numberAvailable === set.status.desiredNumberScheduled,
  needs: ["pods"], unless: [{ name: "pod-not-ready", when: ({ metadata }, { now }) =>
    now.pods.by("owner", metadata.uid).some((pod) => !isActive(pod) || !isReady(pod)) },
  { name: "recording-ended", when: ({ metadata, spec }, { history }) =>
    awaitsAvailability(history, metadata.uid, spec.minReadySeconds) }],
  check: (set) => checkStatusCounts(set, { updatedNumberScheduled: set.status.desiredNumberScheduled })
})

const traits: Traits = { releasedBy: ["daemonsets/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  dependentHasOwner({
    id: "daemon-set.pod-has-owner-and-node",
    says: "a DaemonSet's pod is created for an existing DaemonSet and for one node",
    invariants: [81], of: "daemonsets", owns: "pods",
    check: (pod, set) => {
      if (!isNamedAfter(set, pod)) return `is not named after its DaemonSet ${set.metadata.name}`
      if (!isSelected(set.spec.selector, pod)) return "is not selected by its DaemonSet"
      if (targetOf(pod) === undefined) return "targets no node"
      return pod.metadata.labels?.["controller-revision-hash"] !== undefined || "lacks controller-revision-hash"
    }
  }),
  noDuplicateCreated, duplicateDeleted, statusMatchesRecentState, generationNeverDecreases("daemon-set", "daemonsets"),
  generationObserved("daemon-set", "daemonsets", "daemonset"), converges, failedPodDeleted, 
  rolloutFinishes, historyLimited("daemon-set", "daemonsets"), revisionMatchesTemplate("daemon-set", "daemonsets"),
  ...outcomes, ...decisions,
  expectationsLowered(
    { component: "daemon-set", name: "a DaemonSet", of: "daemonsets", owns: "pods", queue: "daemonset" })
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "daemon-set.pod-created-for-new-node", says: "a DaemonSet creates a pod for a new node", each: "pods.created",
    while: (pod, { history, now: { daemonsets, nodes } }) => {
      const set = setOf(history, pod)
      const node = set && nodes.named(targetOf(pod) ?? "")
      return node !== undefined
        && nodes.first(node.metadata.uid)!.revision > daemonsets.first(set!.metadata.uid)!.revision
    }
  }),
  sometimes({
    id: "daemon-set.rolled-out", says: "a DaemonSet's updatedNumberScheduled decreases", each: "daemonsets.updated",
    while: ({ status }, { previous }) =>
      (status.updatedNumberScheduled ?? 0) < (previous.status.updatedNumberScheduled ?? 0)
  })
]
