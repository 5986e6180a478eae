/**
 * A kubelet fails a pod that it does not admit, and the pod's controller replaces it at once. Only a DaemonSet without
 * maxSurge waits for the deletion of the failed pod, which has a back-off.
 */
import { controllerOf } from "#model/controller.ts"
import { isSurging } from "#properties/kubernetes/controllers/daemon-set/pods.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  const owner = pod && controllerOf(pod)
  if (owner === undefined) return false
  if (owner.kind === "ReplicaSet") return true
  return history.now.daemonsets.versions(owner.uid).some(({ object }) => object !== undefined && isSurging(object))
}

export const rejectedPodsPileUp: KnownDefect = {
  name: "rejected-pods-pile-up",
  says: "a ReplicaSet, or a DaemonSet with maxSurge, replaces the pods that a kubelet rejects without a back-off",
  requires: "The kubelet rejects the pods of a ReplicaSet, or of a DaemonSet with `maxSurge`",
  source: "pkg/controller: replicaset manageReplicas, daemon podsShouldBeOnNode",
  upstream: "kubernetes/kubernetes#72593",
  scenario: "examples/known-defects/rejected-pods-pile-up.scenario.yaml",
  isSimulated: true,
  breaks: ["cluster.rejected-pods-bounded"],
  cause
}
