/**
 * Properties of the cloud node lifecycle controller: it deletes a Node exactly when its machine no longer exists.
 *
 * Exemption from invariant 78: the controller may act on an older, unready state of the Node until the cluster has long
 * been fault-free. Cloud responses are at most a few seconds stale, and a deleted machine never returns.
 */
import { Iterable } from "effect"
import type { Line } from "#model/events.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import { period_ms, shutdownTaint } from "#model/limits/controllers/cloud-node-lifecycle.ts"
import { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms, requestTimeout_ms } from "#model/limits.ts"
import type { Node } from "#model/objects/node.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import { converge_ms } from "#properties/controller/converge.ts"
import { unexpired } from "#properties/controller/expiry.ts"
import { readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { changedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import {
  always, eventually, kept, leadsTo, needing, type Obligation, type Property, sometimes
} from "#properties/property.ts"

const prefix = "/registry/nodes/"

const takesOnlyTheGone = (history: History) => {
  const machines = history.part(CloudMachines)
  return ({ at_ms, event }: Line): string | number | undefined => {
    if (event.type !== "write.requested" || event.agent !== "cloud-controller-manager") return undefined
    if (event.verb !== "delete" || !event.key.startsWith(prefix)) return undefined
    const name = event.key.slice(prefix.length)
    if (machines.get(name)?.isThere === true) return `${name} was deleted, but its machine still exists`
    const wasUnready = Iterable.some(unexpired(history, history.now.nodes.history(name), at_ms), ({ object }) =>
      object !== undefined && readyOf(object) !== "True")
    return wasUnready ? kept : `${name} was deleted, but has long been Ready`
  }
}

/** The provider detects the loss, the Node is marked unreachable, and the next poll finds it. Each may restart. */
export const nodeGoes_ms = limits.loss_ms_max + 2 * (nodeMonitorGracePeriod_ms + nodeMonitorPeriod_ms) + converge_ms

const theGoneGo = (history: History) => {
  const machines = history.part(CloudMachines)
  return {
    *open(): Generator<Obligation> {
      for (const { metadata: { name } } of history.now.nodes.all()) {
        const gone = machines.gone(name)
        if (gone !== undefined) yield { entity: name, since_ms: gone.at_ms, seq: gone.seq, within_ms: nodeGoes_ms }
      }
    }
  }
}

const isMarked = (node: Node | undefined): boolean =>
  node?.spec.taints?.some(({ key }) => key === shutdownTaint) === true
/** The longest delay between the cloud's response and the resulting write. */
const late_ms = 2 * requestTimeout_ms
/** The processes that handle that write. After a pause they continue with the cloud's earlier response. */
const isBetween = (process: string): boolean => /^(cloud-controller-manager|api-server)\//.test(process)
const marksTheSwitchedOff = () => {
  /** Until when each machine was powered off; Infinity if it still is. */
  const offUntil_ms = new Map<string, number>()
  const pausedAt_ms = new Map<string, number>()
  return (line: Line): string | number | undefined => {
    const { at_ms, chart, entity, event, state } = line
    if (event.type === "process.paused" && isBetween(event.process)) pausedAt_ms.set(event.process, at_ms)
    if (event.type === "process.resumed") {
      const since_ms = pausedAt_ms.get(event.process) ?? Infinity
      for (const [name, until_ms] of offUntil_ms) {
        if (until_ms !== Infinity && until_ms >= since_ms - late_ms) offUntil_ms.set(name, at_ms)
      }
    }
    if (chart === "hardware.machine" && typeof state === "object") {
      if (state["power"] === "off") offUntil_ms.set(entity, Infinity)
      else if (offUntil_ms.get(entity) === Infinity) offUntil_ms.set(entity, at_ms)
      return undefined
    }
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated" || !isMarked(change.object) || isMarked(change.previous)) return undefined
    const { name } = change.object.metadata
    return (offUntil_ms.get(name) ?? 0) >= at_ms - late_ms ? kept
      : `${name} got the shutdown taint, but its machine has been on for more than ${late_ms} ms`
  }
}

export const properties: ReadonlyArray<Property> = [
  needing(["requests", "nodes", "cloud"], always(
    "cloud-node-lifecycle.node-deletion-justified",
    "the cloud controller deletes a Node only if it is not ready and its machine no longer exists",
    [78], takesOnlyTheGone, ["write.requested"])),
  leadsTo("cloud-node-lifecycle.node-of-lost-machine-deleted",
    "the Node of a machine that no longer exists is eventually deleted",
    [78], theGoneGo, ["nodes.", "machine.vanished"]),
  always("cloud-node-lifecycle.shutdown-taint-justified",
    "a Node gets the shutdown taint only if its machine was powered off", [], marksTheSwitchedOff,
    ["nodes.", "machine.", "process.paused", "process.resumed"]),
  needing(["nodes", "times"], eventually("cloud-node-lifecycle.ready-node-has-no-shutdown-taint",
    "at quiescence no Ready Node has the shutdown taint", [], (history) => ({
      holds: () => {
        const { nodes } = history.now
        const wrong = nodes.all().find((node) => readyOf(node) === "True" && isMarked(node)
          && !changedBeforeEnd(history, nodes, node.metadata.uid, period_ms + reaction_ms))
        return wrong === undefined ? undefined : `${wrong.metadata.name} is Ready but has the shutdown taint`
      }
    }), ["nodes."])),
  sometimes("cloud-node-lifecycle.shutdown-taint-added",
    "a Node gets the shutdown taint because its machine is powered off", () => () => true, ["cloudNode.shutDown"]),
  sometimes("cloud-node-lifecycle.node-deleted", "a Node is deleted because its machine no longer exists",
    () => () => true, ["cloudNode.deleted"])
]
