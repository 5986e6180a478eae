/** A cluster is quiescent while nothing but Leases, heartbeats and Events is written. */
import type { Line } from "#model/events.ts"
import { isHeartbeat } from "#properties/kubernetes/cluster/quiescence.ts"
import { committed, isChange } from "#properties/framework/history.ts"

export const endsQuiescence = (line: Line): boolean => {
  if (!isChange(line.event) || line.event.resource === "leases" || line.event.resource === "events") return false
  const node = committed(line, "nodes")
  return node?.type !== "object.updated" || !isHeartbeat(node.previous, node.object)
}
