/** Since when nothing has delayed the node controller. Faults on the requests for other resources do not. */
import type { Fault } from "#model/events/faults.ts"
import type { History } from "#properties/history.ts"
import { request_ms, retried_ms, sync_ms } from "#properties/history/bounds.ts"
import type { Reach } from "#properties/history/interruptions.ts"

const watched = ["nodes", "pods", "leases"]

const isRelevant = (fault: Fault): boolean => {
  if (fault.type !== "request.fail" && fault.type !== "watch.hold") return true
  // A controller manager starts no controller before all its informers have listed.
  if (fault.type === "request.fail" && (fault.verb === "list" || fault.verb === "watch")) return true
  return fault.resource === undefined || watched.includes(fault.resource.split("/")[0]!)
}

/** No event shows a read. If the fault can leave one without a response, the controller may wait for its timeout. */
const aftermath_ms = ({ client, fault, onlyStops }: Reach): number | undefined => {
  if (fault === undefined) return onlyStops || client === "external" ? undefined : retried_ms
  if (!isRelevant(fault)) return undefined
  if (fault.type === "watch.hold") return request_ms
  if (fault.type === "request.fail") return fault.outcome === "lost" ? retried_ms : sync_ms
  return "process" in fault && fault.process.startsWith("controller-manager/") ? request_ms : retried_ms
}

/** When the last fault ceased to delay the controller, however long ago. A grace period may outlast the recovery. */
export const lastFault_ms = ({ able }: History): number => able.lastFault_ms("controller-manager", aftermath_ms)

/** When the last disturbance ended. The result is later than the current time while one lasts. */
export const disturbedUntil_ms = (history: History): number => {
  const { able, at_ms, informers, processes } = history
  if (able.hasRecovered("controller-manager")) return -Infinity
  const leader = processes.leaderOf("kube-controller-manager")
  let ended_ms = Math.max(lastFault_ms(history), leader?.since_ms ?? Infinity)
  if (leader === undefined || ended_ms > at_ms) return Infinity
  for (const resource of watched) {
    if (informers.last(leader.actor, resource) === undefined) return Infinity
    for (const { from_ms, to_ms } of informers.outages(leader.actor, resource)) {
      if (Math.min(to_ms, at_ms) - from_ms > request_ms) ended_ms = Math.max(ended_ms, to_ms)
    }
  }
  return ended_ms
}
