/** Properties of a whole run: nothing panics, a healthy core works on its own, and the run exercises something. */
import { rejectedPodsBounded } from "#properties/kubernetes/cluster/rejected-pods.ts"
import type { Line } from "#model/events.ts"
import { componentsIn } from "#model/events/replaceable.ts"
import { properties as answers } from "#properties/kubernetes/cluster/responses.ts"
import { deletionJustified } from "#properties/kubernetes/cluster/deletions.ts"
import { userFields } from "#properties/kubernetes/cluster/user-fields.ts"
import { hotLoops } from "#properties/kubernetes/cluster/hot-loops.ts"
import { properties as knowledge } from "#properties/kubernetes/cluster/cited-revisions.ts"
import { noRedundantWrites } from "#properties/kubernetes/cluster/redundant-writes.ts"
import { ownWrites } from "#properties/kubernetes/cluster/own-writes.ts"
import { properties as processes } from "#properties/kubernetes/cluster/processes.ts"
import { properties as machineLoss } from "#properties/kubernetes/cluster/machine-loss.ts"
import { ownershipMatchesSelector } from "#properties/kubernetes/controller/selectors.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { unelectedOf } from "#properties/framework/history/processes.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import {
  always, satisfied, leadsTo, sometimes, type Obligation, type Property
} from "#properties/framework/property.ts"
import { nodeLeaseRenewInterval_ms } from "#model/limits.ts"
import { reflectorBackoff_max_ms } from "#model/limits/client.ts"
import { elected_ms, reconnected_ms, slow } from "#properties/framework/history/bounds.ts"

/** A client reconnects, waits out a backoff, and a standby takes over the Lease. */
const coreWorks_ms = reconnected_ms + reflectorBackoff_max_ms + elected_ms

const nodeLeases = "/kube-node-lease/"

/**
 * Once the core is healed, the leader election Leases and the Lease of each of its nodes are renewed. That requires an
 * etcd leader, an API server, and clients that have reconnected to it. A node's Lease belongs to its Node, so no
 * renewal is due while the Node is missing, as after a deletion until the kubelet restarts.
 */
const coreWorks = (history: History) => {
  const nodes = new Set<string>()
  let workers: ReadonlyArray<string> = []
  let frozen: ReadonlyArray<string> = []
  let hasBegun = false
  let leaders = ["kube-scheduler", "kube-controller-manager"]
  const open = new Map<string, Obligation>()
  const owe = ({ at_ms, seq }: Line, entity: string, within_ms = coreWorks_ms) =>
    open.set(entity, { objects: [refOfKey("Lease", entity.slice(1))],
      entity, detail: "the Lease was not renewed", since_ms: at_ms, seq, within_ms })
  const oweNode = (line: Line, name: string): void => {
    // The bound covers the default interval between two renewals.
    const longer_ms = slow(history.heartbeats.nodeLeaseRenewInterval_ms - nodeLeaseRenewInterval_ms)
    if (workers.includes(name) && !frozen.includes(name)) owe(line, nodeLeases + name, coreWorks_ms + longer_ms)
  }
  return {
    line: (line: Line) => {
      const { event } = line
      if (event.type === "run.started") {
        workers = event.workers
        const unelected = [...unelectedOf(event).values()]
        leaders = leaders.filter((lease) => !unelected.includes(lease))
        // An external scheduler need not elect a leader, and may name its Lease as it likes.
        if (componentsIn(event.replaced).includes("scheduler")) {
          leaders = leaders.filter((lease) => lease !== "kube-scheduler")
        }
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
        return open.size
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
  always("cluster.no-panic", "no process panics", [], () => ({ event }) =>
    event.type === "process.crashed" && event.reason.startsWith("panic") ? `${event.process}: ${event.reason}`
      : satisfied,
  ["process.crashed"]),
  leadsTo("cluster.core-available",
    "once the core of the cluster is healed, its leaders and nodes renew their Leases while the rest stays faulty",
    [12],
    coreWorks, ["run.started", "phase.began", "machine.vanished", "nodes.", "leases.created", "leases.updated"],
    { inCore: true, within: coreWorks_ms, needsAddonElections: true }),
  ...processes, ...knowledge, ...answers, ...ownWrites, ...hotLoops, ...machineLoss, deletionJustified, ...userFields,
  noRedundantWrites, ownershipMatchesSelector, rejectedPodsBounded,
  sometimes({ id: "cluster.operation-succeeded", says: "a user operation succeeds",
    each: "operation.completed", while: ({ outcome }) => outcome === "ok" }),
  sometimes({ id: "cluster.operation-outcome-unknown", says: "the outcome of a user operation is unknown",
    each: "operation.completed", while: ({ outcome }) => outcome === "unknown" }),
  sometimes({ id: "cluster.core-ran-beside-faults",
    says: "a machine stays faulty while the healed core of the cluster works",
    each: "phase.began", while: ({ frozen, phase }) => phase === "core" && frozen.length > 0 })
]
