/**
 * A guarantee that no rule over a view gives: a stale list does not make the controller delete a pod that is needed.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { deletionBy, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { pastOfWrite } from "#properties/kubernetes/controller/past.ts"
import { hasRivalRevision } from "#properties/kubernetes/controller/revisions.ts"
import { recentStatesByName } from "#properties/framework/specification/recent.ts"
import { desires } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import type { History } from "#properties/framework/history.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { always } from "#properties/framework/property.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"

const rivalRevision: Exemption = {
  name: "rival-revision",
  reason: "A newer revision has the same template, and the controller may roll it out before its status names it."
}

const deletes = (_: Pod, { history, line }: { readonly history: History; readonly line: Line }): boolean =>
  deletionBy("statefulsets", history, line) !== undefined

/** When the process that sent the commit's requests started; -Infinity if that process is gone. */
const senderStarted_ms = ({ processes, requests }: History, line: Line): number =>
  Math.min(
    ...requests.of(line).map(({ actor, seq }) => {
      const process = processes.get(actor === externalActor ? "controller-manager/external" : actor)
      return process === undefined || process.started > seq ? -Infinity : process.started_ms
    })
  )

/** Stricter than the possible views, which allow whatever list the API server has sent. */
export const currentPodKept = always({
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
    if (hadCause) return true
    if (hasRivalRevision(history, pastOfWrite(history, line)!.views, set, revisionOf(pod))) return rivalRevision
    return `was deleted, but has been desired and at ${revisionOf(pod)} since its controller started`
  }
})
