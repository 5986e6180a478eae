/** The StatefulSet controller as the checks see it. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import { availableFrom_ms } from "#model/controllers/stateful-set/due.ts"
import { ordinalOf, revisionOf, type Revisions, viewOf } from "#model/controllers/stateful-set/view.ts"
import { claimsOf, specification, type View, type Write } from "#model/controllers/stateful-set/writes.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import {
  beginsDeletion,
  isClaimable,
  isDisrupted,
  keyOfOwner,
  podSetsOf
} from "#properties/kubernetes/controller/decisions.ts"
import { retryAfterUnobservedClaim_ms } from "#properties/kubernetes/controllers/stateful-set/unobserved-claims.ts"
import { lag_ms } from "#properties/framework/specification/recent.ts"
import { revisionsWithTemplate } from "#properties/kubernetes/controller/revisions.ts"
import {
  blockedSync,
  claimsBlockUntil_ms,
  claimTerminating
} from "#properties/kubernetes/controllers/stateful-set/blocked.ts"
import { isUp, nameOf, setOf, startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import { cachedComponent, type Commit, type Origin } from "#properties/framework/specification/cached.ts"
import type { Component, Postponement } from "#properties/framework/specification/component.ts"
import { isOn, releasesWith } from "#model/kinds/releases.ts"

/** The API server itself removes a pod at once if it has finished or has no node. */
export const isForced = (pod: Pod): boolean =>
  Boolean(pod.spec.nodeName) &&
  !isOver(pod) &&
  pod.spec.terminationGracePeriodSeconds !== 0 &&
  !pod.metadata.deletionGracePeriodSeconds

const writeOf = ({ change, line, object, previous, resource }: Commit, history: History): Write | undefined => {
  if (resource === "statefulsets") {
    const { status } = object as StatefulSet
    const isReport = change === "updated" && !equal(status, (previous as StatefulSet).status)
    return isReport ? { type: "status.written", status } : undefined
  }
  if (resource !== "pods") return undefined
  const ordinal = Number(/-(\d+)$/.exec(object.metadata.name)?.[1] ?? -1)
  if (change === "created") return { type: "pod.created", ordinal, pod: object as Pod }
  return beginsDeletion(history, line) ? { type: "pod.deleted", ordinal, isForced: isForced(object as Pod) } : undefined
}

/** The update takes the place of a current revision that the controller does not find. */
const possibleRevisions = (set: StatefulSet, { history, line, write }: Origin<Write>): ReadonlyArray<Revisions> => {
  const { currentRevision: current, updateRevision } = set.status
  if (write?.type === "status.written") return [{ current, update: updateRevision }]
  const mayBeMissing = history.views
    .of(line!)
    .versions("controllerrevisions", `${set.metadata.namespace}/${current}`)
    .some((revision) => revision === undefined || controllerOf(revision)?.uid !== set.metadata.uid)
  const names: Array<string | undefined> = revisionsWithTemplate(history, set).map(({ metadata }) => metadata.name)
  // A recorded cluster may store the template with other defaults.
  if (!history.requests.hasFaults) names.push(updateRevision)
  if (!history.requests.hasFaults && write?.type === "pod.created") names.push(revisionOf(write.pod))
  if (names.length === 0) names.push(write?.type === "pod.created" ? revisionOf(write.pod) : undefined)
  return names.flatMap((update) => [
    ...(current === undefined ? [] : [{ current, update }]),
    ...(mayBeMissing ? [{ current: update, update }] : [])
  ])
}

const missingClaimsOf = (set: StatefulSet, { history, line, write }: Origin<Write>): ReadonlyArray<string> => {
  if (write?.type !== "pod.created" || !history.requests.hasFaults) return []
  const views = history.views.of(line!, { isUntilCommit: true })
  const isMissing = (name: string): boolean =>
    views.versions("persistentvolumeclaims", `${set.metadata.namespace}/${name}`).every((claim) => claim === undefined)
  return claimsOf(set, write.pod.metadata.name)
    .map(([, name]) => name)
    .filter(isMissing)
}

/**
 * The controller's release, if it has the feature gate MaxUnavailableStatefulSet. If the release of a real controller
 * is unknown, the field shows the gate, because an API server without the gate drops it.
 */
const releaseWithGate = (history: History, { spec }: StatefulSet): string | undefined => {
  const hasField = spec.updateStrategy?.rollingUpdate?.maxUnavailable !== undefined
  const shown = hasField ? releasesWith("MaxUnavailableStatefulSet")[0] : undefined
  const release = history.releaseOf("statefulset-controller") ?? shown
  return isOn("MaxUnavailableStatefulSet", release) ? release : undefined
}

const viewWith = (set: StatefulSet, owned: ReadonlyArray<Pod>, revisions: Revisions, origin: Origin<Write>): View => {
  const pods = owned.filter((pod) => ordinalOf(pod, set) !== undefined)
  const release = releaseWithGate(origin.history, set)
  return {
    set,
    pods,
    revisions,
    ...(release !== undefined && { release }),
    view: viewOf(set, pods, revisions, origin.now_ms, release),
    chosen: origin.earlier.flatMap((write) => (write.type === "status.written" ? [] : write.ordinal)),
    missingClaims: missingClaimsOf(set, origin)
  }
}

const viewsOf = ({ pods }: Stored, set: StatefulSet, origin: Origin<Write>): ReadonlyArray<View> =>
  podSetsOf(set, set.spec.selector, pods, origin.history.now.pods).flatMap((owned) =>
    possibleRevisions(set, origin).map((revisions) => viewWith(set, owned, revisions, origin))
  )

const waits = (history: History, set: StatefulSet, work: string): ReadonlyArray<Postponement> => {
  if (isNamespaceTerminating(history, set.metadata.namespace)) {
    return [{ exemption: namespaceTerminating, until_ms: Infinity }]
  }
  const retry = { exemption: retryBackoff, until_ms: retryAfterUnobservedClaim_ms(history, statefulSetController, set) }
  if (work !== "creation" && work !== "deletion") return [retry]
  const blocked = blockedSync(history, set)
  if (blocked !== undefined) return [{ exemption: blocked, until_ms: Infinity }]
  return [retry, { exemption: claimTerminating, until_ms: claimsBlockUntil_ms(history, statefulSetController, set) }]
}

/**
 * The key of the set whose rolling update explains a deletion in a recording, which does not show who deleted a pod.
 * Deviates: a deletion counts as the controller's if it is the next step, and follows the previous one within `lag_ms`.
 */
const rollingSetOf = (history: History, line: Line, write: Write): string | undefined => {
  const pod = committed(line, "pods")?.object
  if (write.type !== "pod.deleted" || pod === undefined || writerOf(line) !== undefined) return undefined
  const set = setOf(history, pod)
  if (set === undefined || hasDeletionTimestamp(set) || !isUp(pod) || isDisrupted(pod)) return undefined
  const { rollingUpdate: { partition = 0 } = {}, type } = set.spec.updateStrategy ?? {}
  const { updateRevision } = set.status
  const previous = history.now.pods.named(nameOf(set, write.ordinal + 1))
  const isNext = type !== "OnDelete" && write.ordinal >= startOf(set) + partition && revisionOf(pod) !== updateRevision
  if (!isNext || previous === undefined || !isUp(previous) || revisionOf(previous) !== updateRevision) return undefined
  return history.epoch_ms + line.at_ms - readySince_ms(previous) <= lag_ms ? keyOf(set) : undefined
}

export const statefulSetController: Component<View, Write> = cachedComponent<View, Write>({
  name: "the StatefulSet controller",
  part: "statefulset-controller",
  queues: ["statefulset"],
  of: "statefulsets",
  reads: ["statefulsets", "pods", "persistentvolumeclaims", "controllerrevisions"],
  liveReads: ["statefulsets", "controllerrevisions"],
  optional: ["persistentvolumeclaims", "controllerrevisions"],
  reaction_ms: 0,
  specification,
  viewOf: ({ pods }, set: StatefulSet, origin) => {
    const revisions = { current: set.status.currentRevision, update: set.status.updateRevision }
    return viewWith(set, podSetsOf(set, set.spec.selector, pods)[0]!, revisions, origin)
  },
  viewsOf,
  instantsOf: availableFrom_ms,
  subjectsOf: { pods: ({ metadata }) => [`${metadata.namespace}/${metadata.name.replace(/-\d+$/, "")}`] },
  writeOf,
  madeFor: (write, { line, object, resource }, history) =>
    resource === "statefulsets"
      ? keyOf(object)
      : (keyOfOwner("statefulsets", history, line) ?? rollingSetOf(history, line, write)),
  followsRecorded: ({ metadata, status }: StatefulSet, { type }, { now }) =>
    type === "pod.deleted" &&
    now.statefulsets.first(metadata.uid)?.object?.status.updateRevision !== status.updateRevision,
  readsFor: (set: StatefulSet) => ({
    pods: { only: isClaimable(set) },
    persistentvolumeclaims: { only: () => false },
    controllerrevisions: { only: () => false }
  }),
  waits: (history) => (set, work) => waits(history, set as StatefulSet, work.name)
})
