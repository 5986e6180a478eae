/**
 * Each pod that a StatefulSet's controller creates or deletes follows the model's rules in a view that it could have
 * had.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { creation, deletions } from "#model/controllers/stateful-set/rules.ts"
import { ordinalOf, revisionOf, type Revisions, viewOf } from "#model/controllers/stateful-set/view.ts"
import { unmetRequirement } from "#model/described.ts"
import type { Line } from "#model/events.ts"
import type { StatefulSetView } from "#model/events/controllers/stateful-set.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import {
  availabilityTimes,
  creationBy,
  deletionBy,
  forSome,
  inNoView,
  isClaimable,
  type OwnersWrite,
  wallPeriodOf,
  withPodsOf,
  writersAndFaults
} from "#properties/controller/decisions.ts"
import { recentStatesByName } from "#properties/controller/recent.ts"
import { revisionsWithTemplate } from "#properties/controller/revisions.ts"
import { claimKeys } from "#properties/controllers/stateful-set/claims.ts"
import { desires, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import type { History } from "#properties/history.ts"
import { externalActor } from "#properties/history/clients.ts"
import { always, type Checked, type Property } from "#properties/property.ts"

type Write = OwnersWrite<StatefulSet>

/** The update takes the place of a current revision that the controller does not find. */
const possibleRevisions = (history: History, { views }: Write, set: StatefulSet): ReadonlyArray<Revisions> => {
  const { currentRevision: current } = set.status
  const mayBeMissing = views
    .versions("controllerrevisions", `${set.metadata.namespace}/${current}`)
    .some((revision) => revision === undefined || controllerOf(revision)?.uid !== set.metadata.uid)
  const names = revisionsWithTemplate(history, set).map(({ metadata }) => metadata.name)
  return (names.length === 0 ? [undefined] : names).flatMap((update) => [
    ...(current === undefined ? [] : [{ current, update }]),
    ...(mayBeMissing ? [{ current: update, update }] : [])
  ])
}

/** `unmet` returns what the rules require in vain. */
const checkInViews = (
  history: History,
  write: Write,
  what: string,
  unmet: (view: StatefulSetView, revisions: Revisions) => string | undefined
): Checked => {
  const { owner, views } = write
  const period = wallPeriodOf(history, views, "pods")
  const reads = {
    statefulsets: { only: (set: StatefulSet) => keyOf(set) === keyOf(owner) },
    pods: { only: isClaimable(owner) }
  }
  const result = views.allow(reads, ({ pods, statefulsets }) => {
    const set = statefulsets.get(owner.metadata.uid)
    if (set === undefined) return "the StatefulSet exists"
    return forSome(possibleRevisions(history, write, set), (revisions) =>
      withPodsOf(set, set.spec.selector, pods, (owned) =>
        forSome(
          availabilityTimes(period, owned, set.spec.minReadySeconds),
          (wall_ms) => unmet(viewOf(set, owned, revisions, wall_ms), revisions) ?? true
        )
      )
    )
  })
  return typeof result === "string" ? inNoView(what, result) : result
}

const needs = ["statefulsets", "controllerrevisions", writersAndFaults] as const

const noCreationWhileTerminating = always({
  id: "stateful-set.no-creation-while-terminating",
  says: "a StatefulSet that is being deleted creates no pod",
  each: "pods.created",
  needs: ["statefulsets", writersAndFaults],
  while: (_, { history, line }) => creationBy("statefulsets", history, line) !== undefined,
  check: (_, { history, line }) => {
    const { owner, views } = creationBy("statefulsets", history, line)!
    return (
      views
        .versions("statefulsets", keyOf(owner))
        .some((set) => set?.metadata.uid === owner.metadata.uid && !hasDeletionTimestamp(set)) ||
      inNoView("was created", "the StatefulSet exists and is not terminating")
    )
  }
})

const creationAllowed = always({
  id: "stateful-set.new-pod-follows-partition",

  says:
    "a live StatefulSet creates a pod only for a vacant desired ordinal, in order, with " +
    "its claims and the revision for that ordinal",
  invariants: [84, 85, 86],
  each: "pods.created",
  needs: [...needs, "persistentvolumeclaims"],
  while: (_, { history, line }) => creationBy("statefulsets", history, line) !== undefined,
  check: (pod, { history, line }) => {
    const write = creationBy("statefulsets", history, line)!
    const missing = claimKeys(write.owner, pod.metadata.name).find((key) =>
      write.views.versions("persistentvolumeclaims", key).every((claim) => claim === undefined)
    )
    if (missing !== undefined) return `was created without its claim ${missing}`
    const ordinal = ordinalOf(pod, write.owner) ?? -1
    const revision = revisionOf(pod)
    return checkInViews(
      history,
      write,
      `was created at revision ${revision}`,
      (view, { current, update }) =>
        unmetRequirement([creation], { view, chosen: [] }, { ordinal, isUpdated: revision === update }) ??
        (revision === update || revision === current ? undefined : "the pod has the current or the update revision")
    )
  }
})

/** The API server itself removes a pod at once if it has finished or has no node. */
const isForced = (pod: Pod): boolean =>
  Boolean(pod.spec.nodeName) &&
  !isOver(pod) &&
  pod.spec.terminationGracePeriodSeconds !== 0 &&
  !pod.metadata.deletionGracePeriodSeconds

const deletes = (_: Pod, { history, line }: { readonly history: History; readonly line: Line }): boolean =>
  deletionBy("statefulsets", history, line) !== undefined

const deletionAllowed = always({
  id: "stateful-set.ordered-deletion",
  says:
    "a StatefulSet deletes a pod only if it has finished, is surplus or is outdated, " +
    "gracefully and in the order of its policy",
  invariants: [85],
  each: ["pods.updated", "pods.deleted"],
  needs,
  while: deletes,
  check: (pod, { history, line }) => {
    const write = deletionBy("statefulsets", history, line)!
    const deletion = { ordinal: ordinalOf(pod, write.owner) ?? -1, isForced: isForced(pod) }
    return checkInViews(history, write, "was deleted", (view) =>
      unmetRequirement(deletions, { view, chosen: [] }, deletion)
    )
  }
})

/** When the process that sent the commit's requests started; -Infinity if that process is gone. */
const senderStarted_ms = ({ processes, requests }: History, line: Line): number =>
  Math.min(
    ...requests.of(line).map(({ actor, seq }) => {
      const process = processes.get(actor === externalActor ? "controller-manager/external" : actor)
      return process === undefined || process.started > seq ? -Infinity : process.started_ms
    })
  )

/** Stricter than the possible views, which allow whatever list the API server has sent. */
const currentPodKept = always({
  id: "stateful-set.current-pod-not-deleted",
  says: "a StatefulSet's controller deletes no pod that has been desired and up to date since its process started",
  each: ["pods.updated", "pods.deleted"],
  needs: ["statefulsets", writersAndFaults, "processes"],
  while: (pod, context) => deletes(pod, context) && context.history.requests.of(context.line).length > 0,
  check: (pod, { at_ms, history, line, now }) => {
    const set = deletionBy("statefulsets", history, line)!.owner
    const { generation, uid } = set.metadata
    // An external process has read its first lists by the time it counts as started.
    const age_ms = at_ms - senderStarted_ms(history, line)
    const isSettled =
      desires(set, ordinalOf(pod, set) ?? -1) &&
      [...recentStatesByName(now.statefulsets, keyOf(set), at_ms, age_ms)].every(
        (one) =>
          one?.metadata.uid === uid &&
          one.metadata.generation === generation &&
          one.status.observedGeneration === generation &&
          one.status.updateRevision === set.status.updateRevision
      )
    if (!isSettled) return true
    const hadCause = [...recentStatesByName(now.pods, keyOf(pod), at_ms, age_ms)].some(
      (one) =>
        one !== undefined &&
        (revisionOf(one) !== set.status.updateRevision || (isOver(one) && !hasDeletionTimestamp(one)))
    )
    return hadCause || `was deleted, but has been desired and at ${revisionOf(pod)} since its controller started`
  }
})

export const decisions: ReadonlyArray<Property> = [
  noCreationWhileTerminating,
  creationAllowed,
  deletionAllowed,
  currentPodKept
]
