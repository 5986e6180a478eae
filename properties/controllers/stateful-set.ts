/**
 * Properties of the StatefulSet controller. They use committed objects alone, to check recorded clusters.
 *
 * The controller acts on slightly stale caches. Exemptions: another client created or deleted the pods, the StatefulSet
 * changed meanwhile, or the leader changed. Committed objects do not show which client deleted a pod, so the order of
 * deletions (85) is not checked.
 * Source: pkg/controller/statefulset/{stateful_set_control,stateful_set_utils}.go, v1.36; invariants 84, 86.
 */
import { isGoing } from "#model/api-server/life.ts"
import { isSelected } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReportedOn, createdForExistingOwner, reportsInOrder } from "#properties/controller/dependents.ts"
import { mayBePredecessorsStatus } from "#properties/controller/reused-names.ts"
import { lately, latelyNamed, revisionsLately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { rejections } from "#properties/controller/rejections.ts"
import { respectsMinReady } from "#properties/controllers/stateful-set/min-ready.ts"
import {
  isOrdered, isUp, made, nameOf, ordinalOf, revisionOf, startOf, type StatefulSet
} from "#properties/controllers/stateful-set/pods.ts"
import { committed, type History } from "#properties/history.ts"
import { awaitsAvailability } from "#properties/history/deadlines.ts"
import {
  alsoReading, always, eventually, kept, leadsTo, needing, type Property, type Said, sometimes
} from "#properties/property.ts"

/** A new pod's labels match its name, and its ordinal was recently desired. */
const wrongPod = (owner: unknown, object: unknown, { at_ms }: Line, { now }: History): string | undefined => {
  const [set, pod] = [owner as StatefulSet, object as Pod]
  const { labels = {}, name } = pod.metadata
  const ordinal = ordinalOf(pod, set)
  if (ordinal === undefined) return `${name} is not named after its StatefulSet and an ordinal`
  if (labels["statefulset.kubernetes.io/pod-name"] !== name
    || labels["apps.kubernetes.io/pod-index"] !== String(ordinal)) return `${name} has wrong identity labels`
  if (!isSelected(set.spec.selector, pod)) return `${name} is not selected by its StatefulSet`
  const isWanted = [...lately(now.statefulsets, set.metadata.uid, at_ms)].some((one) => one !== undefined
    && ordinal >= startOf(one) && ordinal < startOf(one) + (one.spec.replicas ?? 1))
  return isWanted ? undefined : `${name} has an ordinal outside the ${set.spec.replicas ?? 1} desired replicas`
}

/** Invariant 84: pods are created in order. */
const startsInOrder = (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const { pod, set } = made(line, history) ?? {}
    const ordinal = pod === undefined ? undefined : ordinalOf(pod, set!)
    if (ordinal === undefined || !eyes.areClear(line, set!.metadata.uid)) return undefined
    const { statefulsets } = history.now
    if (![...lately(statefulsets, set!.metadata.uid, line.at_ms)].every((one) => one === undefined
      || (isOrdered(one) && startOf(one) === startOf(set!)))) return undefined
    for (let before = startOf(set!); before < ordinal; before++) {
      const wasUp = [...latelyNamed(history.now.pods, nameOf(set!, before), line.at_ms)]
        .some((one) => one !== undefined && isUp(one) && !isGoing(one))
      if (!wasUp) return `${pod!.metadata.name} was created before ${nameOf(set!, before)} was Running and Ready`
    }
    return ordinal > startOf(set!) ? kept : undefined
  }
}

/** Invariant 86: a pod mounts the claims that are named after it. */
const mountsItsClaims = (history: History) => (line: Line): Said => {
  const { pod, set } = made(line, history) ?? {}
  if (pod === undefined || (set!.spec.volumeClaimTemplates ?? []).length === 0) return undefined
  for (const { metadata } of set!.spec.volumeClaimTemplates!) {
    const claim = `${metadata?.name}-${pod.metadata.name}`
    const volume = (pod.spec.volumes ?? []).find(({ name }) => name === metadata?.name)
    if (volume?.persistentVolumeClaim?.claimName !== claim) {
      return `${pod.metadata.name} mounts ${JSON.stringify(volume)} as ${metadata?.name}, not the claim ${claim}`
    }
  }
  return kept
}

const figuresOf = ({ status }: StatefulSet, pods: ReadonlyArray<Pod>): Readonly<Record<string, number>> => {
  const stay = pods.filter((pod) => !isGoing(pod))
  return {
    replicas: pods.length, readyReplicas: pods.filter(isUp).length,
    currentReplicas: stay.filter((pod) => revisionOf(pod) === status.currentRevision).length,
    updatedReplicas: stay.filter((pod) => revisionOf(pod) === status.updateRevision).length
  }
}
/** The status matches the pods at one recent revision. */
const saysWhatWas = (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "statefulsets")
    if (change?.type !== "object.updated" || !eyes.areClear(line, line.entity)) return undefined
    if (mayBePredecessorsStatus(history, line)) return undefined
    const { metadata: { name }, status } = change.object
    if (equal(change.previous.status, status) || status.observedGeneration !== change.object.metadata.generation) {
      return undefined
    }
    for (const revision of revisionsLately(history, "pods", line)) {
      const { currentReplicas, readyReplicas, replicas, updatedReplicas } = figuresOf(change.object,
        history.at(revision).pods.by("owner", line.entity))
      if (status.replicas === replicas && (status.readyReplicas ?? 0) === readyReplicas
        && (status.updatedReplicas ?? 0) === updatedReplicas
        // A pod that the sync has just deleted no longer counts.
        && [currentReplicas, currentReplicas! - 1].includes(status.currentReplicas ?? 0)) return kept
    }
    return `${name} has status ${JSON.stringify(status)}, matching no recent state of its pods`
  }
}

/** An OrderedReady StatefulSet creates no further pods while one is not Running and Ready. */
const wrongPods = (set: StatefulSet, pods: ReadonlyArray<Pod>): string | undefined => {
  const [start, wanted] = [startOf(set), set.spec.replicas ?? 1]
  const there = new Map(pods.map((pod) => [ordinalOf(pod, set), pod]))
  for (let ordinal = start; ordinal < start + wanted; ordinal++) {
    const pod = there.get(ordinal)
    if (pod === undefined) return `has no pod ${ordinal}`
    if (isOrdered(set) && !isUp(pod)) return undefined
  }
  const condemned = pods.filter((pod) => {
    const ordinal = ordinalOf(pod, set) ?? start
    return ordinal < start || ordinal >= start + wanted
  }).toSorted((a, b) => (ordinalOf(b, set) ?? 0) - (ordinalOf(a, set) ?? 0))
  const [surplus] = condemned
  // In order, a pod that is not up is deleted only if all lower ones are up (processCondemned).
  if (surplus !== undefined && isOrdered(set) && !isUp(surplus) && !condemned.slice(1).every(isUp)) return undefined
  return surplus === undefined ? undefined : `still has ${surplus.metadata.name}, and wants ${wanted}`
}
/** Once all pods are ready, none has an older revision than the update strategy permits. */
const wrongRevision = (set: StatefulSet, pods: ReadonlyArray<Pod>): string | undefined => {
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
const wrongAtRest = (history: History, set: StatefulSet, mayBeRejected: boolean): string | undefined => {
  const pods = history.now.pods.by("owner", set.metadata.uid)
  for (const [field, figure] of Object.entries(figuresOf(set, pods))) {
    const said = (set.status as Readonly<Record<string, unknown>>)[field] ?? 0
    if (said !== figure) return `has ${field} ${String(said)}, expected ${figure}`
  }
  const isWaiting = mayBeRejected || pods.some(isGoing)
    || awaitsAvailability(history, set.metadata.uid, set.spec.minReadySeconds)
  return isWaiting ? undefined : wrongPods(set, pods) ?? wrongRevision(set, pods)
}
const isTrueAtRest = (history: History) => {
  const { mayBeRejected } = rejections(history)
  return {
    holds: (): Said => {
      let held = 0
      for (const set of history.now.statefulsets.all()) {
        if (set.metadata.deletionTimestamp !== undefined) continue
        const wrong = wrongAtRest(history, set, mayBeRejected(set))
        if (wrong !== undefined) return `${set.metadata.namespace}/${set.metadata.name} ${wrong}`
        held++
      }
      return held
    }
  }
}

const ofPods = ["statefulsets", "pods", "leases", "times"] as const
export const properties: ReadonlyArray<Property> = [
  needing(["statefulsets", "pods", "times"], always("stateful-set.pod-has-owner-and-ordinal",
    "a StatefulSet's pod is created for an existing StatefulSet and is named after a desired ordinal",
    [81], createdForExistingOwner("statefulsets", "pods", wrongPod), ["pods.created"])),
  needing(ofPods, always("stateful-set.ordered-creation",
    "an OrderedReady StatefulSet creates a pod only when all pods with lower ordinals are Running and Ready",
    [84], startsInOrder, ["pods.created"])),
  needing(ofPods, always("stateful-set.min-ready-seconds-respected",
    "a StatefulSet treats a pod as available only after it has been Ready for minReadySeconds", [84],
    respectsMinReady, ["pods.created", "pods.updated", "statefulsets.updated"])),
  needing(["statefulsets", "pods"], always("stateful-set.pod-mounts-own-claims",
    "a StatefulSet's pod mounts the claims that are named after it", [86], mountsItsClaims, ["pods.created"])),
  needing(ofPods, always("stateful-set.status-matches-recent-pods",
    "a StatefulSet's status matches its pods at some recent revision", [], saysWhatWas, ["statefulsets.updated"])),
  needing(["statefulsets", "leases", "times"], always(
    "stateful-set.observed-generation-monotonic", "a StatefulSet's observedGeneration never decreases",
    [], reportsInOrder("statefulsets"), ["statefulsets.updated"])),
  needing(["statefulsets"], alsoReading(["pods"], leadsTo("stateful-set.generation-observed",
    "a StatefulSet's observedGeneration eventually reaches its generation", [],
    isReportedOn("statefulsets"), ["statefulsets.", "object.seen"]))),
  needing(["statefulsets", "pods"], eventually("stateful-set.converges",
    "at quiescence a StatefulSet's status is correct and it has the desired pods at the desired revision",
    [], isTrueAtRest, ["statefulsets."]))
]

export const situations: ReadonlyArray<Property> = [
  sometimes("stateful-set.waited-for-predecessor", "a StatefulSet's pod waits for its predecessor",
    (history) => (line) => {
      const { pod, set } = made(line, history) ?? {}
      return pod !== undefined && (ordinalOf(pod, set!) ?? 0) > startOf(set!)
    }, ["pods.created"]),
  sometimes("stateful-set.rolled-out", "a StatefulSet rolls out a new revision", () => (line) => {
    const change = committed(line, "statefulsets")
    return change?.type === "object.updated" && change.previous.status.currentRevision !== undefined
      && change.previous.status.currentRevision !== change.object.status.currentRevision
  }, ["statefulsets.updated"])
]
