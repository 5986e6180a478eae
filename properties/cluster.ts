/** Properties of a whole run: nothing panics, a healthy core works on its own, and the run exercises something. */
import type { Line } from "#model/events.ts"
import { properties as answers } from "#properties/cluster/answers.ts"
import { hotLoops } from "#properties/cluster/hot-loops.ts"
import { properties as knowledge } from "#properties/cluster/knowledge.ts"
import { ownWrites } from "#properties/cluster/own-writes.ts"
import { properties as processes } from "#properties/cluster/processes.ts"
import { properties as seats } from "#properties/cluster/seats.ts"
import { committed } from "#properties/history.ts"
import { always, leadsTo, sometimes, type Obligation, type Property } from "#properties/property.ts"

/** Allows for a keep-alive (45 s), a dial (30 s), a reflector's backoff (30 s) and a Lease takeover (15 s). */
const coreWorks_ms = 130_000 // ASSUMED

const nodeLeases = "/kube-node-lease/"

const noPanic = () => ({ event }: Line): string | undefined =>
  event.type === "process.crashed" && event.reason.startsWith("panic") ? `${event.process}: ${event.reason}` : undefined

/**
 * Once the core is healed, the leader election Leases and the Lease of each of its nodes are renewed. That requires an
 * etcd leader, an API server, and clients that have reconnected to it. A node's Lease belongs to its Node, so no
 * renewal is due while the Node is missing, as after a deletion until the kubelet restarts.
 */
const coreWorks = () => {
  const nodes = new Set<string>()
  let workers: ReadonlyArray<string> = []
  let frozen: ReadonlyArray<string> = []
  let hasBegun = false
  const leaders = ["kube-scheduler", "kube-controller-manager"]
  const open = new Map<string, Obligation>()
  const owe = ({ at_ms, seq }: Line, entity: string) =>
    open.set(entity, { entity, since_ms: at_ms, seq, within_ms: coreWorks_ms })
  const oweNode = (line: Line, name: string): void => {
    if (workers.includes(name) && !frozen.includes(name)) owe(line, nodeLeases + name)
  }
  return {
    line: (line: Line) => {
      const { event } = line
      if (event.type === "run.started") {
        workers = event.workers
        if (event.cloud !== undefined) leaders.push("cloud-controller-manager")
      } else if (event.type === "machine.vanished") {
        workers = workers.filter((name) => name !== line.entity)
        open.delete(nodeLeases + line.entity)
      } else if (event.type === "phase.began") {
        open.clear()
        hasBegun = event.phase !== "safety"
        if (!hasBegun) return
        frozen = event.frozen
        for (const one of leaders) owe(line, `/kube-system/${one}`)
        for (const name of nodes) oweNode(line, name)
        return
      }
      const node = committed(line, "nodes")
      if (node !== undefined) {
        const name = node.key.slice("/registry/nodes/".length)
        if (node.type === "object.deleted") {
          nodes.delete(name)
          open.delete(nodeLeases + name)
        } else if (!nodes.has(name)) {
          nodes.add(name)
          if (hasBegun) oweNode(line, name)
        }
        return
      }
      const lease = committed(line, "leases")
      if (lease !== undefined) open.delete(lease.key.slice("/registry/leases".length))
    },
    open: () => open.values()
  }
}

export const properties: ReadonlyArray<Property> = [
  always("cluster.no-panic", "no process panics", [], noPanic, ["process.crashed"]),
  leadsTo("cluster.core-available",
    "an etcd majority with an API server, a scheduler, a controller manager and nodes works while the rest is faulty",
    [12],
    coreWorks, ["run.started", "phase.began", "machine.vanished", "nodes.", "leases.created", "leases.updated"], true),
  ...processes, ...knowledge, ...answers, ...ownWrites, ...hotLoops, ...seats,
  sometimes("cluster.operation-succeeded", "a user operation succeeds",
    () => ({ event }) => event.type === "operation.completed" && event.outcome === "ok",
    ["operation.completed"]),
  sometimes("cluster.operation-outcome-unknown", "the outcome of a user operation is unknown", () => ({ event }) =>
    event.type === "operation.completed" && event.outcome === "unknown", ["operation.completed"]),
  sometimes("cluster.core-ran-beside-faults", "a machine stays faulty while the healed core of the cluster works",
    () => ({ event }) =>
      event.type === "phase.began" && event.phase === "core" && event.frozen.length > 0, ["phase.began"])
]
