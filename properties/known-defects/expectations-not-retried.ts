/**
 * A controller waits until it has observed the pods that it created. A new list lacks one that is already gone, and the
 * expiry of the expectations triggers no sync.
 */
import { controllerOf } from "#model/controller.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import type { ApiObject } from "#model/kinds.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { objectWithUid } from "#properties/framework/event-objects.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const controllers: Readonly<Record<string, Replaceable>> = {
  ReplicaSet: "replicaset-controller",
  ReplicationController: "replicationcontroller-controller",
  Job: "job-controller",
  DaemonSet: "daemonset-controller"
}

/** True if the controller may have missed one of the owner's pods, and no pod has changed since that wait expired. */
const awaitsMissedPod = ({ now, views }: History, { metadata }: ApiObject): boolean => {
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

/** The controller still writes the counts of the status while it waits. */
const cause = ({ field, objects: [subject] }: Finding, history: History): boolean => {
  if (subject?.uid === undefined || field?.startsWith("status") === true) return false
  const controller = controllers[subject.kind]
  if (controller === undefined || !history.views.isExternal(controller)) return false
  return awaitsMissedPod(history, objectWithUid(history.now, subject.uid)!)
}

export const expectationsNotRetried: KnownDefect = {
  name: "expectations-not-retried",
  says: "a workload gets no further pods after one of them was created and deleted between two lists",
  requires: "Between two lists one of its pods was created and deleted",
  source: "pkg/controller/controller_utils.go SatisfiedExpectations",
  scenario: "examples/known-defects/expectations-not-retried.scenario.yaml",
  isSimulated: false,
  components: ["replicaset-controller", "replicationcontroller-controller", "job-controller", "daemonset-controller"],
  breaks: [
    "replica-set.desired-count-reached",
    "replica-set.converges",
    "replica-set.converges-promptly",
    "replication-controller.desired-count-reached",
    "replication-controller.converges",
    "replication-controller.converges-promptly",
    "job.missing-pods-created",
    "job.outcome-reported",
    "job.pods-managed-promptly",
    "job.status-updated-promptly",
    "job.converges",
    "daemon-set.generation-observed",
    "daemon-set.converges",
    "daemon-set.failed-pod-deleted",
    "daemon-set.pods-managed-promptly",
    "cluster.workloads-converge",
    "cluster.replicas-survive-machine-loss"
  ],
  cause
}
