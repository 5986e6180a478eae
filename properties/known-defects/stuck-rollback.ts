/**
 * An OrderedReady StatefulSet waits for each pod to become Ready before it replaces any, so a pod of a broken template
 * stays after the template is corrected, until a user deletes the pod (processReplica in stateful_set_control.go).
 */
import { controllerOf } from "#model/controller.ts"
import { ordinalOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { keepsCurrent, startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { stuckRollbackPod } from "#properties/kubernetes/controllers/stateful-set/stuck-rollback.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/**
 * True if the pod got its revision before the update, or from another owner. False if the controller chose
 * the old revision although the StatefulSet already called for the new one, which another correction would not repair.
 */
const predatesUpdate = ({ able, now, origins }: History, set: StatefulSet, pod: Pod): boolean => {
  const created = now.pods.first(pod.metadata.uid)!
  if (controllerOf(created.object!)?.uid !== set.metadata.uid) return true
  if (origins.seen_ms(pod.metadata.uid) !== undefined) return true
  const index = ordinalOf(pod, set)! - startOf(set)
  const updated = now.statefulsets.since(
    set.metadata.uid,
    (before) => before.status.updateRevision === set.status.updateRevision && !keepsCurrent(before, index)
  )
  if (updated === undefined || created.at_ms <= updated.at_ms + sync_ms || keepsCurrent(set, index)) return true
  // A former leader that was paused, or whose request was delayed, may create the pod late.
  return [...able.outages("controller-manager"), ...able.outages("api-server"), ...able.outages("etcd")].some(
    ({ from_ms, to_ms }) => from_ms <= updated.at_ms + sync_ms && created.at_ms <= to_ms + sync_ms
  )
}

const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "statefulsets")
  if (set === undefined) return false
  const stuck = stuckRollbackPod(set, history.now.pods.by("owner", set.metadata.uid))
  return stuck !== undefined && predatesUpdate(history, set, stuck)
}

export const stuckRollback: KnownDefect = {
  name: "stuck-rollback",
  says: "an OrderedReady StatefulSet does not replace a pod that is not Ready after its template is corrected",
  requires: "The pod got its revision before the template was corrected",
  source: "kubernetes/kubernetes#67250",
  scenario: "examples/known-defects/stuck-rollback.scenario.yaml",
  isSimulated: true,
  breaks: ["stateful-set.outdated-pod-replaced"],
  cause
}
