/**
 * Properties of the cloud node lifecycle controller: it deletes a Node exactly when its machine no longer exists.
 *
 * The controller may act on an older, unready state of the Node until the cluster has long been fault-free. Cloud
 * responses are at most a few seconds stale, and a deleted machine never returns.
 */
import { Iterable } from "effect"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Line } from "#model/events.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import { period_ms, shutdownTaint } from "#model/limits/controllers/cloud-node-lifecycle.ts"
import type { Node } from "#model/objects/node.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import { unexpired } from "#properties/controller/expiry.ts"
import { inFlight_ms } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { caughtUp_ms, elected_ms } from "#properties/history/bounds.ts"
import { changedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import { outside_ms } from "#properties/history/periods.ts"
import {
  always, eventually, leadsTo, type MonitorResult, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/property.ts"

const prefix = "/registry/nodes/"

/**
 * The provider detects the loss, the controller manager marks the Node Unknown, possibly after its grace period has
 * restarted once, and the next pass finds it. Two leaders take part, so the bound allows for their recovery itself.
 */
const deleted_ms = ({ limits: { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms } }: History): number =>
  limits.loss_ms_max + 2 * (nodeMonitorGracePeriod_ms + nodeMonitorPeriod_ms) + elected_ms + caughtUp_ms + period_ms

const hasShutdownTaint = (node: Node): boolean => node.spec.taints?.some(({ key }) => key === shutdownTaint) === true

/** A process that was paused continues with the cloud's earlier response, so pauses do not count. */
const taintsOnlyIfOff = (history: History) => {
  /** Until when each machine was powered off; Infinity if it still is. */
  const offUntil_ms = new Map<string, number>()
  return (line: Line): MonitorResult => {
    const { at_ms, chart, entity, state } = line
    if (chart === "hardware.machine" && typeof state === "object") {
      if (state["power"] === "off") offUntil_ms.set(entity, Infinity)
      else if (offUntil_ms.get(entity) === Infinity) offUntil_ms.set(entity, at_ms)
    }
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated" || !hasShutdownTaint(change.object) || hasShutdownTaint(change.previous)) {
      return undefined
    }
    const { name } = change.object.metadata
    const on_ms = outside_ms(history.able.controlPlanePauses, offUntil_ms.get(name) ?? 0, at_ms)
    return on_ms <= inFlight_ms ? satisfied
      : `Node ${name} got the shutdown taint after its machine had been on for ${on_ms} ms, expected ${inFlight_ms} ms`
  }
}

const traits: Traits = { releasedBy: ["nodes/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always({
    id: "cloud-node-lifecycle.node-deletion-justified", invariants: [78],
    says: "the cloud controller deletes a Node only if it is not ready and its machine no longer exists",
    each: "write.requested", needs: ["nodes", "cloud"], uses: [CloudMachines],
    while: ({ agent, key, verb }) =>
      agent === "cloud-controller-manager" && verb === "delete" && key.startsWith(prefix),
    check: ({ key }, { at_ms, history, now }) => {
      const name = key.slice(prefix.length)
      if (history.part(CloudMachines).get(name)?.exists === true) {
        return `was asked to delete Node ${name}, whose machine still exists`
      }
      return Iterable.some(unexpired(history, now.nodes.history(name), at_ms), ({ object }) =>
        object !== undefined && readyOf(object) !== "True")
        || `was asked to delete Node ${name}, which has long been Ready`
    }
  }),
  leadsTo({
    id: "cloud-node-lifecycle.node-of-lost-machine-deleted", invariants: [78],
    says: "the Node of a machine that no longer exists is eventually deleted",
    each: "nodes", uses: [CloudMachines], within_ms: (_, { history }) => deleted_ms(history),
    while: ({ metadata }, { history }) => history.part(CloudMachines).gone(metadata.name) !== undefined,
    related: { "machine.vanished": (_, { entity, now }) => [now.nodes.named(entity)] },
    detail: (node) => `exists with Ready=${readyOf(node)}, although its machine does not`
  }),
  always("cloud-node-lifecycle.shutdown-taint-justified",
    "a Node gets the shutdown taint only if its machine was powered off", [], taintsOnlyIfOff,
    ["nodes.updated", "machine."]),
  eventually({
    id: "cloud-node-lifecycle.ready-node-has-no-shutdown-taint",
    says: "at quiescence no Ready Node has the shutdown taint",
    each: "nodes", needs: ["times"], while: (node) => readyOf(node) === "True",
    check: (node, { history, now }) => !hasShutdownTaint(node)
      || (changedBeforeEnd(history, now.nodes, node.metadata.uid, period_ms + reaction_ms)
        ? { name: "recording-ended" } : "is Ready but has the shutdown taint")
  }),
  sometimes({ id: "cloud-node-lifecycle.shutdown-taint-added",
    says: "a Node gets the shutdown taint because its machine is powered off", each: "cloudNode.shutDown" }),
  sometimes({ id: "cloud-node-lifecycle.node-deleted", says: "a Node is deleted because its machine no longer exists",
    each: "cloudNode.deleted" })
])
