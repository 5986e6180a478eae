/** Kubernetes keeps the time of the last heartbeat by name, and restarts it only for a Node that has a status. */
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import { nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, { at_ms, holders, now }: History): boolean => {
  const write = line && committed(line, "nodes")
  if (write?.type !== "object.updated" || readyOf(write.previous) !== "none") return false
  const { name, uid } = write.object.metadata
  // The defect makes the controller early, and never late.
  if (at_ms - now.nodes.first(uid)!.at_ms > nodeStartupGracePeriod_ms + viewLag_ms) return false
  const leads_ms = holders.of("kube-controller-manager", at_ms)?.since_ms ?? Infinity
  const versions = [...now.nodes.history(name)]
  const wasReplaced = versions.some((version) => version.object === undefined && version.at_ms > leads_ms)
  return wasReplaced && at_ms - versions.at(-1)!.at_ms >= nodeStartupGracePeriod_ms - viewLag_ms
}

export const nodeHealthInherited: KnownDefect = {
  name: "node-health-inherited",
  says: "a re-created Node without a status is marked Unknown early, by the silence of the Node that had its name",
  requires: "It has no status, and replaced a namesake under the same leader",
  source: "pkg/controller/nodelifecycle tryUpdateNodeHealth",
  scenario: "examples/known-defects/node-health-inherited.scenario.yaml",
  isSimulated: false,
  components: ["node-lifecycle"],
  breaks: ["node-lifecycle.writes-justified"],
  cause
}
