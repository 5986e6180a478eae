/** A pod that has failed for its node's labels did not match them. Checked on the committed pods and Nodes. */
import type { Pod } from "#model/objects/pod.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { selectsNode } from "#model/scheduler/fit.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { always, satisfied, needing, type Property, sometimes } from "#properties/framework/property.ts"

/** True if the pod failed to match its node at some time since the event `seq`, or the Node was missing. */
const mismatchedSince = ({ now }: History, pod: Pod, seq: number): boolean => {
  for (const { object, seq: changed } of now.nodes.history(pod.spec.nodeName ?? "")) {
    if (object === undefined || !selectsNode(pod, object)) return true
    if (changed < seq) return false
  }
  return true
}

/**
 * Also covers a running pod that a restarted kubelet rejects, and reports once it has stopped the pod. A kubelet that
 * can reach the API reads its Node again before such a rejection, so versions superseded before the pod arrived do not
 * count. A paused API server may commit the status after the next kubelet has started.
 */
const failsForItsNode = always("kubelet.node-affinity-failure-justified",
  "a pod fails with reason NodeAffinity only if its node's labels do not match", [53], (history) => {
    const { faultFree, now, processes } = history
    /** By pod: the start of the kubelet that last rejected or terminated it. */
    const endedBy = new Map<string, number>()
    return (line) => {
      const change = committed(line, "pods")
      if (change?.type !== "object.updated") {
        return void endedBy.set(line.entity, processes.get(line.actor)?.started ?? 0)
      }
      const { object: pod, previous } = change
      // A static pod may be admitted long before an API server is available.
      if (pod.status.reason !== "NodeAffinity" || previous.status.reason === "NodeAffinity" || isMirror(pod)) {
        return undefined
      }
      const { metadata: { name, uid }, spec: { nodeName } } = pod
      const bound = now.pods.versions(uid).find(({ object }) => object?.spec.nodeName === nodeName)!
      const hasReread = faultFree.wasSettled(bound.at_ms)
      const started = endedBy.get(uid) ?? processes.get(`kubelet/${nodeName}`)?.started ?? 0
      return mismatchedSince(history, pod, Math.max(started, hasReread ? bound.seq : 0)) ? satisfied
        : `pod ${name} failed with reason NodeAffinity, but the labels of ${nodeName} have matched since ${
          hasReread ? "the pod was bound" : "its kubelet started"}`
    }
  }, ["podWorker.rejected", "podWorker.terminated", "pods.updated"], {
    releasedBy: ["nodes/status"],
    trust: { taken: "which kubelet process rejected or stopped it, from whose start the labels count: a rejection "
      + "must be true when it is made" }
  })

export const rejections: ReadonlyArray<Property> = [
  needing(["pods", "nodes", "faults", ...Kubelets.needs], failsForItsNode),
  sometimes({ id: "kubelet.rejected-for-capacity", says: "a kubelet rejects a pod for lack of resources",
    each: "podWorker.rejected", while: ({ reason }) => reason.startsWith("OutOf") }),
  sometimes({ id: "kubelet.rejected-under-pressure", says: "a kubelet rejects a pod because of node pressure",
    each: "podWorker.rejected", while: ({ reason }) => reason === "Evicted" }),
  sometimes({ id: "kubelet.rejected-for-node-mismatch", says: "a kubelet rejects a pod that does not match its node",
    each: "podWorker.rejected", while: ({ reason }) => reason === "NodeAffinity" })
]
