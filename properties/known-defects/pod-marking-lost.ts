/**
 * Kubernetes marks a Node's pods as not ready when it sees the Node change, and keeps a retry only in memory. A new
 * leader looks at each pod once, and skips it if its first pass over the Nodes has not yet reached the pod's Node.
 */
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const { at_ms, holders, now, views } = history
  const node = objectOf(finding, history, "nodes")
  if (node === undefined || readyOf(node) !== "Unknown" || !views.isExternal("node-lifecycle")) return false
  const marked = now.nodes.since(node.metadata.uid, (a, b) => readyOf(a) === readyOf(b))
  const leader = holders.of("kube-controller-manager", at_ms)
  return marked !== undefined && leader !== undefined && leader.since_ms > marked.at_ms
}

export const podMarkingLost: KnownDefect = {
  name: "pod-marking-lost",
  says: "the pods of an Unknown Node stay ready if the controller manager restarts before it has marked them",
  requires: "The leader was elected after the Node had become Unknown",
  source: "pkg/controller/nodelifecycle processPod",
  upstream: "kubernetes/kubernetes#135205",
  scenario: "examples/known-defects/pod-marking-lost.scenario.yaml",
  isSimulated: false,
  components: ["node-lifecycle"],
  breaks: ["node-lifecycle.silent-node-marked-unknown", "node-lifecycle.converges"],
  cause
}
