/** A recording names no fault. These changes of its objects are signs of one. */
import type { Line } from "#model/events.ts"
import type { FaultName } from "#model/events/assumptions.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { committed } from "#properties/framework/history.ts"

/** Each of these makes a Node not ready. */
export const nodeFaults: ReadonlyArray<FaultName> = ["lose-node", "lose-zone", "partition", "shutdown", "reboot"]
const leaderFaults: ReadonlyArray<FaultName> = ["crash", "pause", "control-plane"]
const pressures = ["MemoryPressure", "DiskPressure", "PIDPressure"]

export const faultsShownBy = (line: Line): ReadonlyArray<FaultName> => {
  const lease = committed(line, "leases")
  if (lease?.type === "object.updated") {
    const hasNewHolder = lease.object.spec?.holderIdentity !== lease.previous.spec?.holderIdentity
    return hasNewHolder && lease.object.metadata.namespace === "kube-system" ? leaderFaults : []
  }
  const node = committed(line, "nodes")
  if (node === undefined || node.type === "object.created") return []
  const { status } = node.object
  const hasRebooted =
    node.type === "object.updated" && node.previous.status.nodeInfo?.bootID !== status.nodeInfo?.bootID
  const isDown = hasRebooted || !hasCondition(status, "Ready")
  return [
    ...(isDown ? nodeFaults : []),
    ...(pressures.some((type) => hasCondition(status, type)) ? ["pressure" as const] : [])
  ]
}
