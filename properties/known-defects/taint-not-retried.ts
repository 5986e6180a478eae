/**
 * Kubernetes syncs a Node's NoSchedule taints once for each change and each new leader, and does not retry a failure.
 */
import { readyOf, requiredKeys } from "#model/controllers/node-lifecycle/taints.ts"
import type { Node } from "#model/objects/node.ts"
import type { History } from "#properties/framework/history.ts"
import { endOfCase, type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const requiresSame = (a: Node, b: Node): boolean =>
  requiredKeys(a).join() === requiredKeys(b).join() && (readyOf(a) === "none") === (readyOf(b) === "none")

const cause = (finding: Finding, history: History): boolean => {
  const { at_ms, holders, now, views } = history
  const node = objectOf(finding, history, "nodes")
  // The changes of NoExecute taints, which name no field, are retried.
  const isOfNoSchedule = finding.field === "spec.taints" || finding.id === endOfCase
  if (node === undefined || !isOfNoSchedule || !views.isExternal("node-lifecycle")) return false
  const leads_ms = holders.of("kube-controller-manager", at_ms)?.since_ms ?? -Infinity
  const first_ms = Math.max(now.nodes.since(node.metadata.uid, requiresSame)?.at_ms ?? at_ms, leads_ms)
  const changes_ms = now.nodes.versions(node.metadata.uid).map((version) => version.at_ms)
  return [first_ms, ...changes_ms.filter((changed_ms) => changed_ms > first_ms)].every((changed_ms) =>
    views.mayHaveFailedToReact("nodes", changed_ms)
  )
}

export const taintNotRetried: KnownDefect = {
  name: "taint-not-retried",
  says: "after a failed request, a Node's NoSchedule taints stay wrong until the Node changes again",
  requires: "A fault may have failed the controller's requests for Nodes at each change since",
  source: "pkg/controller/nodelifecycle doNodeProcessingPassWorker",
  scenario: "examples/known-defects/taint-not-retried.scenario.yaml",
  isSimulated: false,
  components: ["node-lifecycle"],
  breaks: ["node-lifecycle.taints-match-conditions", "node-lifecycle.converges"],
  cause
}
