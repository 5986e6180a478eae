/**
 * The cause of the known defect expectations-not-retried. A controller waits until it has observed the pods that it
 * created. A new list lacks one that is already gone, and the expiry of the expectations triggers no sync.
 * Source: pkg/controller/controller_utils.go SatisfiedExpectations, v1.36.
 */
import { controllerOf } from "#model/controller.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import type { ApiObject } from "#model/kinds.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import type { History } from "#properties/history.ts"
import { expectationsNotRetried } from "#properties/known-defects.ts"
import type { Unless } from "#properties/property.ts"

const controllers: Readonly<Record<string, Replaceable>> = {
  ReplicaSet: "replicaset-controller",
  ReplicationController: "replicationcontroller-controller",
  Job: "job-controller",
  DaemonSet: "daemonset-controller"
}

/** True if the controller may have missed one of the owner's pods, and no pod has changed since that wait expired. */
export const awaitsMissedPod = ({ now, views }: History, { kind, metadata }: ApiObject): boolean => {
  const controller = controllers[kind]
  if (controller === undefined || !views.isExternal(controller)) return false
  const uids = [...now.pods.changedBy("owner", metadata.uid, 0)]
  const changed_ms = Math.max(...uids.map((uid) => now.pods.versions(uid).at(-1)?.at_ms ?? 0))
  const lastCreated = Math.max(...uids.map((uid) => now.pods.versions(uid)[0]?.seq ?? 0))
  return uids.some((uid) => {
    const [created] = now.pods.versions(uid)
    // The controller has stopped waiting if it has created a pod since that one was deleted.
    if (created === undefined || now.pods.versions(uid).at(-1)!.seq < lastCreated) return false
    if (now.pods.get(uid) !== undefined || controllerOf(created.object!)?.uid !== metadata.uid) return false
    return changed_ms < created.at_ms + expectationsTimeout_ms && views.mayHaveMissedObject("pods", uid)
  })
}

export const missedPodAwaited: Unless<ApiObject> = {
  ...expectationsNotRetried,
  when: (owner, { history }) => awaitsMissedPod(history, owner)
}
