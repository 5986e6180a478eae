/** Kubernetes tries to evict a pod from a tainted node five times within 50 ms, and then forgets the eviction. */
import { keyOf } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"
import { FailedWrites } from "#properties/known-defects/causes/failed-writes.ts"

const attempts = 5 // retries; pkg/controller/tainteviction/taint_eviction.go, v1.36

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined) return false
  const created_ms = history.now.pods.first(pod.metadata.uid)?.at_ms ?? 0
  const failed = history.part(FailedWrites).since(created_ms)
  return failed.filter(({ key, resource }) => resource === "pods" && key === keyOf(pod)).length >= attempts
}

export const evictionAbandoned: KnownDefect = {
  name: "eviction-abandoned",
  says: "a pod stays on a node with a NoExecute taint if five attempts to evict it fail",
  requires: "Five of the controller's requests for that pod have failed",
  source: "pkg/controller/tainteviction deletePodHandler",
  upstream: "kubernetes/kubernetes#140639",
  scenario: "examples/known-defects/eviction-abandoned.scenario.yaml",
  isSimulated: false,
  components: ["node-lifecycle"],
  breaks: ["node-lifecycle.expired-toleration-evicts", "node-lifecycle.untolerated-pods-evicted"],
  uses: [FailedWrites],
  cause
}
