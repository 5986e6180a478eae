/**
 * Properties of the node IPAM controller: each Node is eventually assigned a podCIDR, which no other Node gets while it
 * exists.
 *
 * Exemptions: leaders are not fenced, so a former leader's in-flight patch may commit once alongside the new leader's
 * allocations, until the cluster has long been fault-free. A new Node waits if all CIDRs are taken.
 * Source: pkg/controller/nodeipam/ipam/range_allocator.go, v1.36.
 */
import { rangesOf } from "#model/controllers/node-ipam.ts"
import { isBare, specification, type View, type Write } from "#model/controllers/node-ipam/decision.ts"
import type { Line } from "#model/events.ts"
import { clusterCidr, listRetry_ms, nodeMaskSize } from "#model/limits/controllers/node-ipam.ts"
import { overlap, parseRange, type Range, sizeOf } from "#model/objects/ip.ts"
import type { Node } from "#model/objects/node.ts"
import { unansweredEvents, Unanswered } from "#properties/kubernetes/controller/expiry.ts"
import { committed, type History } from "#properties/framework/history.ts"
import {
  about, always, type Exemption, type MonitorResult, type Property, satisfied, sometimes
} from "#properties/framework/property.ts"
import { cachedComponent } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import { afterFailedReads } from "#properties/framework/specification/waits.ts"

const cidrsOf = (node: Node): ReadonlyArray<Range> =>
  rangesOf(node).map(parseRange).filter((cidr) => cidr !== undefined)

/** The Node that this event assigns a podCIDR to, if any. */
const assignedBy = (line: Line): Node | undefined => {
  const change = committed(line, "nodes")
  if (change === undefined || change.type === "object.deleted" || rangesOf(change.object).length === 0) return undefined
  return change.type === "object.updated" && rangesOf(change.previous).length > 0 ? undefined : change.object
}

/** Tracks the Node patches of former leaders that may still commit. */
class LatePatches {
  /** Each request is stored with its sender's term. */
  readonly #sent: Unanswered<number>
  readonly #terms = new Map<string, number>()
  #term = 0

  constructor(history: History) {
    this.#sent = new Unanswered(history)
  }
  line(line: Line): void {
    const { actor, event } = line
    this.#sent.onEvent(line)
    if (event.type === "controllerManager.led") this.#terms.set(actor, ++this.#term)
    else if (event.type === "request.sent" && event.resource === "nodes" && event.verb === "patch") {
      const term = this.#terms.get(actor)
      if (term !== undefined) this.#sent.sent(line, event.key, term)
    }
  }
  /** Call when a patch assigns the Node its podCIDR. Returns true if a former leader may have sent it. */
  gave(name: string, at_ms: number): boolean {
    return this.#sent.arrived(name, at_ms).some((term) => term < this.#term)
  }
}

/** Avoids comparing each new podCIDR with every Node's: ranges of one size overlap only if they are the same. */
class AssignedRanges {
  /** By subnet: the uid of the first Node that had it. */
  readonly #holders = new Map<bigint, string>()
  readonly #sizes = new Set<bigint>()

  /** False if no other Node has ever had a range that overlaps those of the event's Node. */
  onEvent(line: Line): boolean {
    const change = committed(line, "nodes")
    if (change === undefined || (change.type === "object.updated" && change.previous.spec === change.object.spec)) {
      return true
    }
    let isShared = false
    for (const range of cidrsOf(change.object)) {
      const size = sizeOf(range)
      const holder = this.#holders.get(range.first / size)
      this.#sizes.add(size)
      if (holder === undefined) this.#holders.set(range.first / size, line.entity)
      else isShared ||= holder !== line.entity
    }
    return isShared || this.#sizes.size > 1
  }
}

const deposedLeader: Exemption = {
  name: "deposed-leader",
  reason: "Leader election is no fence, so a former leader's patch may commit after the new one's list."
}

const isDisjoint = (history: History) => {
  const { now } = history
  const late = new LatePatches(history)
  /** The uids of the Nodes whose podCIDR a former leader may have assigned. */
  const doubtful = new Set<string>()
  const assigned = new AssignedRanges()
  return (line: Line): MonitorResult => {
    late.line(line)
    const mayOverlap = assigned.onEvent(line)
    const node = assignedBy(line)
    if (node === undefined) return undefined
    const { name, uid } = node.metadata
    if (line.event.type === "object.updated" && late.gave(name, line.at_ms)) doubtful.add(uid)
    if (!mayOverlap) return satisfied
    const cidrs = cidrsOf(node)
    const other = now.nodes.all().find((one) => one.metadata.uid !== uid && !doubtful.has(one.metadata.uid)
      && cidrsOf(one).some((otherCidr) => cidrs.some((own) => overlap(own, otherCidr))))
    return other === undefined ? satisfied : doubtful.has(uid) ? deposedLeader
      : about([node, other],
        `${name} gets ${rangesOf(node).join()}, while ${other.metadata.name} has ${rangesOf(other).join()}`)
  }
}

/** A Node may be created with any podCIDR. The controller assigns one by an update. */
const isAssignment = (_: Node, { line }: { readonly line: Line }): boolean =>
  line.event.type === "object.updated" && assignedBy(line) !== undefined

// A real cluster need not run this controller, and only the simulated cluster's CIDR is known.
const allocator = cachedComponent<View, Write>({
  name: "the node IPAM controller", part: "node-ipam-controller", queues: ["cidrallocator_node"], of: "nodes",
  reads: ["nodes"], needs: ["controllers"], specification,
  // At its start the controller lists the Nodes, and tries that again after this time.
  reaction_ms: listRetry_ms,
  viewOf: ({ nodes }, node: Node) =>
    ({ node, taken: isBare(node) ? nodes.all().flatMap(rangesOf) : [], clusterCidr, maskSize: nodeMaskSize }),
  matters: ({ object, previous }) => isBare(object as Node) !== isBare(previous as Node),
  writeOf: ({ change, line }) => {
    const node = change === "updated" ? assignedBy(line) : undefined
    return node && { type: "cidr.assigned", podCIDRs: rangesOf(node) }
  },
  madeFor: (_, { object }) => object.metadata.name,
  waits: (history) => () => [afterFailedReads(history, 0)]
})

export const properties: ReadonlyArray<Property> = [
  always("node-ipam.pod-cidrs-disjoint", "no two Nodes have overlapping podCIDRs", [], isDisjoint,
    ["nodes.", ...unansweredEvents, "controllerManager.led"], {
      trust: { taken: "that the leader changed: it may report that only in the instant in which its elector "
        + "acquires the committed Lease" }
    }),
  allowed(allocator, {
    id: "node-ipam.pod-cidr-in-cluster-cidr", conditions: { "cidr.assigned": "all" },
    says: "a Node's podCIDR lies within the cluster CIDR, has the configured size, and is free in the view"
  }),
  prompt(allocator, {
    id: "node-ipam.pod-cidr-assigned", work: { assignment: "cidr.assigned" },
    says: "every non-terminating Node is assigned a podCIDR promptly, unless none is free"
  }),
  settled(allocator, {
    id: "node-ipam.converges", says: "at quiescence every non-terminating Node has a podCIDR, unless none is free"
  }),
  sometimes("node-ipam.pod-cidr-reused", "a Node is assigned the podCIDR of a deleted Node", () => {
    const owners = new Map<string, string>()
    return (line) => {
      const node = assignedBy(line)
      if (node === undefined) return false
      const before = owners.get(rangesOf(node).join())
      owners.set(rangesOf(node).join(), node.metadata.uid)
      return before !== undefined && before !== node.metadata.uid
    }
  }, ["nodes."]),
  sometimes({ id: "node-ipam.allocated-after-leader-change", says: "a podCIDR is allocated after a leader change",
    each: "nodes", needs: ["controllers"],
    while: (node, context) => isAssignment(node, context)
      && (context.history.holders.of("kube-controller-manager", context.at_ms)?.predecessors ?? 0) > 0 })
]
