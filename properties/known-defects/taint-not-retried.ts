/**
 * Kubernetes syncs a Node's NoSchedule taints once for each change and each new leader, and does not retry a failure.
 */
import { queued_ms, requiredSince_ms } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { hasStaleTaint } from "#properties/controllers/node-lifecycle/duties.ts"
import type { History } from "#properties/history.ts"
import { sync_ms } from "#properties/history/bounds.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/property/known-defect.ts"

const mayHaveFailed = (finding: Finding, history: History): boolean => {
  const { at_ms, holders, limits, now, views } = history
  const node = objectOf(finding, history, "nodes")
  if (node === undefined || !views.isExternal("node-lifecycle")) return false
  // The removal of a NoExecute taint is retried.
  if (finding.obligation !== undefined && hasStaleTaint(node)) return false
  const leads_ms = holders.of("kube-controller-manager", at_ms)?.since_ms ?? -Infinity
  const first_ms = Math.max(requiredSince_ms(now, node), leads_ms)
  if (!views.mayHaveFailedToReact("nodes", first_ms)) return false
  const undisturbed = now.nodes
    .versions(node.metadata.uid)
    .find((version) => version.at_ms > first_ms && !views.mayHaveFailedToReact("nodes", version.at_ms))
  if (undisturbed === undefined) return true
  // The sync after that change has its own time. The deadline of an obligation restarts when this cause ends.
  const allowed_ms = 2 * limits.nodeMonitorPeriod_ms + sync_ms + queued_ms(now)
  return finding.obligation === undefined && at_ms - undisturbed.at_ms <= allowed_ms
}

/** The event at which a missed deadline is noticed may be the late repair. */
const cause = (finding: Finding, history: History): boolean =>
  finding.line === undefined
    ? mayHaveFailed(finding, history)
    : history.justBefore(() => mayHaveFailed(finding, history))

export const taintNotRetried: KnownDefect = {
  name: "taint-not-retried",
  says: "after a failed request, a Node's NoSchedule taints stay wrong until the Node changes again",
  requires: "A fault may have failed the controller's requests for Nodes at each change since",
  source: "pkg/controller/nodelifecycle doNodeProcessingPassWorker",
  scenario: "examples/known-defects/taint-not-retried.scenario.yaml",
  shownBy: { binaries: "Yes", controlPlane: "1.34.3" },
  isSimulated: false,
  breaks: ["node-lifecycle.taints-match-conditions", "node-lifecycle.taints-synced-promptly"],
  cause
}
