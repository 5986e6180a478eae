/**
 * Properties of the StatefulSet controller. Those in this file use committed objects alone.
 *
 * The controller acts on slightly stale caches. Exemptions: another client created or deleted the pods, the StatefulSet
 * changed meanwhile, or the leader changed.
 * Source: pkg/controller/statefulset/{stateful_set_control,stateful_set_utils}.go, v1.36; invariants 84, 86.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isSelected } from "#model/controller.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import {
  dependentHasOwner, generationNeverDecreases, generationObserved, checkStatusCounts
} from "#properties/controller/dependents.ts"
import { recentStatesByName, recentVersions, recentRevisions } from "#properties/controller/recent.ts"
import { creationRejected, mayBeRejected, Restrictions } from "#properties/controller/rejections.ts"
import { reusedName } from "#properties/controller/reused-names.ts"
import { historyLimited, revisionMatchesTemplate } from "#properties/controller/revisions.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { blockedSync } from "#properties/controllers/stateful-set/blocked.ts"
import { claimProperties } from "#properties/controllers/stateful-set/claims.ts"
import { deadlines } from "#properties/controllers/stateful-set/deadlines.ts"
import { respectsMinReady } from "#properties/controllers/stateful-set/min-ready.ts"
import { outcomes } from "#properties/controllers/stateful-set/outcomes.ts"
import { decisions } from "#properties/controllers/stateful-set/decisions.ts"
import { isOrdered, isUp, nameOf, setOf, startOf, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import { updateProperties } from "#properties/controllers/stateful-set/updates.ts"
import { awaitsAvailability } from "#properties/history/deadlines.ts"
import {
  always, type Context, eventually, needing, type Property, sharing, sometimes, type Traits
} from "#properties/property.ts"

const podHasOwner = dependentHasOwner({
  id: "stateful-set.pod-has-owner-and-ordinal",
  says: "a StatefulSet's pod is created for an existing StatefulSet and is named after a desired ordinal",
  invariants: [81], of: "statefulsets", owns: "pods",
  check: (pod, set, context) => {
    const { at_ms, now } = context
    const { labels = {}, name } = pod.metadata
    const ordinal = ordinalOf(pod, set)
    if (ordinal === undefined) return `is not named after its StatefulSet ${set.metadata.name} and an ordinal`
    const [label, index] = [labels["statefulset.kubernetes.io/pod-name"], labels["apps.kubernetes.io/pod-index"]]
    if (label !== name || index !== String(ordinal)) return `is labelled as ${label} with index ${index}`
    if (!isSelected(set.spec.selector, pod)) return "is not selected by its StatefulSet"
    return recentVersions(now.statefulsets, set, at_ms)
      .some((one) => ordinal >= startOf(one) && ordinal < startOf(one) + (one.spec.replicas ?? 1))
      || unlessStale(context, set,
        `has ordinal ${ordinal}, but its StatefulSet has ${set.spec.replicas ?? 1} replicas from ${startOf(set)}`)
  }
})

const hasPredecessor = (pod: Pod, { history }: Context): boolean => {
  const set = setOf(history, pod)
  return set !== undefined && (ordinalOf(pod, set) ?? 0) > startOf(set)
}

const orderedCreation = always({
  id: "stateful-set.ordered-creation",
  says: "an OrderedReady StatefulSet creates a pod only when all pods with lower ordinals are Running and Ready",
  invariants: [84], each: "pods.created", needs: ["statefulsets", "leases", "times"],
  while: (pod, context) => hasPredecessor(pod, context) && isOrdered(setOf(context.history, pod)!),
  check: (pod, context) => {
    const { at_ms, history, now } = context
    const set = setOf(history, pod)!
    if (recentVersions(now.statefulsets, set, at_ms).some((one) => startOf(one) !== startOf(set))) {
      return { name: "spec-changed" }
    }
    for (let before = startOf(set); before < ordinalOf(pod, set)!; before++) {
      const wasUp = [...recentStatesByName(now.pods, nameOf(set, before), at_ms)]
        .some((one) => one !== undefined && isUp(one) && !hasDeletionTimestamp(one))
      if (!wasUp) return unlessStale(context, set, `was created while ${nameOf(set, before)} was not Running and Ready`)
    }
    return true
  }
})

const mountsOwnClaims = always({
  id: "stateful-set.pod-mounts-own-claims", says: "a StatefulSet's pod mounts the claims that are named after it",
  invariants: [86], each: "pods.created", needs: ["statefulsets"],
  while: (pod, { history }) => (setOf(history, pod)?.spec.volumeClaimTemplates ?? []).length > 0,
  check: (pod, { history }) => {
    for (const { metadata } of setOf(history, pod)!.spec.volumeClaimTemplates!) {
      const claim = `${metadata?.name}-${pod.metadata.name}`
      const volume = (pod.spec.volumes ?? []).find(({ name }) => name === metadata?.name)
      if (volume?.persistentVolumeClaim?.claimName !== claim) {
        return `mounts ${JSON.stringify(volume)} as ${metadata?.name}, expected the claim ${claim}`
      }
    }
    return true
  }
})

const countsOf = ({ status }: StatefulSet, pods: ReadonlyArray<Pod>) => {
  const ofRevision = (revision?: string): number =>
    pods.filter((pod) => !hasDeletionTimestamp(pod) && revisionOf(pod) === revision).length
  return { replicas: pods.length, readyReplicas: pods.filter(isUp).length,
    currentReplicas: ofRevision(status.currentRevision), updatedReplicas: ofRevision(status.updateRevision) }
}

const statusMatchesRecentPods = always({
  id: "stateful-set.status-matches-recent-pods",
  says: "a StatefulSet's status matches its pods at some recent revision",
  each: "statefulsets.updated", needs: ["pods", "leases", "times"],
  while: ({ metadata, status }, { previous }) =>
    status.observedGeneration === metadata.generation && !equal(previous.status, status),
  unless: [reusedName],
  check: (set, context) => {
    const { entity, history, line } = context
    for (const revision of recentRevisions(history, "pods", line)) {
      // A terminating StatefulSet keeps a pod that it no longer selects, and does not count it (ClaimObject, v1.36).
      const pods = history.at(revision).pods.by("owner", entity).filter((pod) => isSelected(set.spec.selector, pod))
      const counts = countsOf(set, pods)
      // A pod that the sync has just deleted no longer counts.
      if ([counts, { ...counts, currentReplicas: counts.currentReplicas - 1 }]
        .some((one) => checkStatusCounts(set, one) === undefined)) return true
    }
    return unlessStale(context, set, `has status ${JSON.stringify(set.status)}, matching no recent state of its pods`)
  }
})

/** An OrderedReady StatefulSet creates no further pods while one is not Running and Ready. */
const checkPods = (set: StatefulSet, pods: ReadonlyArray<Pod>): string | undefined => {
  const [start, desired] = [startOf(set), set.spec.replicas ?? 1]
  const podsByOrdinal = new Map(pods.map((pod) => [ordinalOf(pod, set), pod]))
  for (let ordinal = start; ordinal < start + desired; ordinal++) {
    const pod = podsByOrdinal.get(ordinal)
    if (pod === undefined) return `has no pod ${ordinal}`
    if (isOrdered(set) && !isUp(pod)) return undefined
  }
  const condemned = pods.filter((pod) => {
    const ordinal = ordinalOf(pod, set) ?? start
    return ordinal < start || ordinal >= start + desired
  }).toSorted((a, b) => (ordinalOf(b, set) ?? 0) - (ordinalOf(a, set) ?? 0))
  const [surplus] = condemned
  // In order, a pod that is not up is deleted only if all lower ones are up (processCondemned).
  if (surplus !== undefined && isOrdered(set) && !isUp(surplus) && !condemned.slice(1).every(isUp)) return undefined
  return surplus === undefined ? undefined : `still has ${surplus.metadata.name}, and wants ${desired}`
}
/** Once all pods are ready, none has an older revision than the update strategy permits. */
const checkRevision = (set: StatefulSet, pods: ReadonlyArray<Pod>): string | undefined => {
  const { type, rollingUpdate } = set.spec.updateStrategy ?? {}
  if (type === "OnDelete" || !pods.every(isUp)) return undefined
  // The partition counts from the first ordinal.
  const partition = startOf(set) + (rollingUpdate?.partition ?? 0)
  const old = pods.find((pod) =>
    (ordinalOf(pod, set) ?? 0) >= partition && revisionOf(pod) !== set.status.updateRevision)
  if (old !== undefined) return `leaves ${old.metadata.name} at revision ${revisionOf(old)}`
  return partition > startOf(set) || set.status.currentRevision === set.status.updateRevision ? undefined
    : `has currentRevision ${set.status.currentRevision}, expected ${set.status.updateRevision}`
}

const converges = eventually({
  id: "stateful-set.converges",
  says: "at quiescence a StatefulSet's status is correct and it has the desired pods at the desired revision",
  each: "statefulsets", needs: ["pods"], optional: ["persistentvolumeclaims"], uses: [Restrictions],
  while: (set) => !hasDeletionTimestamp(set),
  check: (set, { history, now }) => {
    const pods = now.pods.by("owner", set.metadata.uid)
    const wrong = checkPods(set, pods) ?? checkRevision(set, pods)
    const isWaiting = pods.some(hasDeletionTimestamp)
      || awaitsAvailability(history, set.metadata.uid, set.spec.minReadySeconds)
    const exemption = mayBeRejected(history, set) ? creationRejected
      : isWaiting ? { name: "recording-ended" } : undefined
    const miscounted = checkStatusCounts(set, countsOf(set, pods))
    if (miscounted !== undefined) return { field: "status", found: miscounted }
    return wrong && (blockedSync(history, set) ?? exemption ?? wrong)
  }
})

const traits: Traits = { releasedBy: ["statefulsets/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  podHasOwner, orderedCreation,
  needing(["statefulsets", "pods", "leases", "times"], always("stateful-set.min-ready-seconds-respected",
    "a StatefulSet treats a pod as available only after it has been Ready for minReadySeconds", [84],
    respectsMinReady, ["pods.created", "pods.updated", "statefulsets.updated"])),
  mountsOwnClaims, statusMatchesRecentPods, generationNeverDecreases("stateful-set", "statefulsets"),
  generationObserved("stateful-set", "statefulsets", "statefulset"), converges, ...updateProperties,
  historyLimited("stateful-set", "statefulsets"), revisionMatchesTemplate("stateful-set", "statefulsets"), ...outcomes,
  ...claimProperties, ...decisions, ...deadlines
])

export const situations: ReadonlyArray<Property> = [
  sometimes({ id: "stateful-set.waited-for-predecessor",
    says: "a StatefulSet creates a pod with an ordinal above its first",
    each: "pods.created", while: (pod, context) => hasPredecessor(pod, context) }),
  sometimes({
    id: "stateful-set.rolled-out", says: "a StatefulSet's currentRevision changes", each: "statefulsets.updated",
    while: ({ status }, { previous: { status: { currentRevision } } }) =>
      currentRevision !== undefined && currentRevision !== status.currentRevision
  })
]
