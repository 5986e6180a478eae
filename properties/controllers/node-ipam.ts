/**
 * Properties of the node IPAM controller: each Node is eventually assigned a podCIDR, which no other Node gets while it
 * exists.
 *
 * Exemptions: leaders are not fenced, so a former leader's in-flight patch may commit once alongside the new leader's
 * allocations, until the cluster has long been fault-free. A new Node waits if all CIDRs are taken.
 * Source: pkg/controller/nodeipam/ipam/range_allocator.go, v1.36.
 */
import { isGoing } from "#model/api-server/life.ts"
import { rangesOf } from "#model/controllers/node-ipam.ts"
import type { Line } from "#model/events.ts"
import { clusterCidr, nodeMaskSize } from "#model/limits/controllers/node-ipam.ts"
import { overlap, parseRange, type Range } from "#model/objects/ip.ts"
import type { Node } from "#model/objects/node.ts"
import { converge_ms } from "#properties/controller/converge.ts"
import { unansweredEvents, Unanswered } from "#properties/controller/expiry.ts"
import { committed, type History } from "#properties/history.ts"
import { always, kept, leadsTo, type Obligation, type Property, type Said, sometimes } from "#properties/property.ts"

const controllerName = "node-ipam-controller"
const whole = parseRange(clusterCidr)!

const cidrsOf = (node: Node): ReadonlyArray<Range> =>
  rangesOf(node).map(parseRange).filter((cidr) => cidr !== undefined)

/** The Node that this event assigns a podCIDR to, if any. */
const rangedBy = (line: Line): Node | undefined => {
  const change = committed(line, "nodes")
  if (change === undefined || change.type === "object.deleted" || rangesOf(change.object).length === 0) return undefined
  return change.type === "object.updated" && rangesOf(change.previous).length > 0 ? undefined : change.object
}

/** Tracks the Node patches of former leaders that may still commit. */
class Late {
  /** Each request is stored with its sender's term. */
  readonly #sent: Unanswered<number>
  readonly #terms = new Map<string, number>()
  #term = 0

  constructor(history: History) {
    this.#sent = new Unanswered(history)
  }
  line(line: Line): void {
    const { actor, event } = line
    this.#sent.hear(line)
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

const isItsOwn = (history: History) => {
  const { now } = history
  const late = new Late(history)
  /** The uids of the Nodes whose podCIDR a former leader may have assigned. */
  const doubtful = new Set<string>()
  return (line: Line): Said => {
    late.line(line)
    const node = rangedBy(line)
    if (node === undefined) return undefined
    const { name, uid } = node.metadata
    if (line.event.type === "object.updated" && late.gave(name, line.at_ms)) doubtful.add(uid)
    const cidrs = cidrsOf(node)
    const other = now.nodes.all().find((one) => one.metadata.uid !== uid && !doubtful.has(one.metadata.uid)
      && cidrsOf(one).some((theirs) => cidrs.some((own) => overlap(own, theirs))))
    return other === undefined ? kept : doubtful.has(uid) ? undefined
      : `${name} gets ${rangesOf(node).join()}, while ${other.metadata.name} has ${rangesOf(other).join()}`
  }
}

const isOfTheCluster = () => (line: Line): Said => {
  const node = rangedBy(line)
  if (node === undefined) return undefined
  const isOne = cidrsOf(node).some((own) => own.prefix === nodeMaskSize && overlap(own, whole))
  return isOne && rangesOf(node).length === 1 ? kept
    : `${node.metadata.name} gets ${rangesOf(node).join()}, expected one /${nodeMaskSize} within ${clusterCidr}`
}

/** Every Node is eventually assigned a podCIDR, except a terminating one (syncNode). */
const comesToHaveOne = ({ now }: History) => {
  const since = new Map<string, Obligation>()
  let isHosted = false
  return {
    line: (line: Line): number | void => {
      const { at_ms: since_ms, entity, event, seq } = line
      if (event.type === "controllerManager.controllerStarted") isHosted ||= event.controller === controllerName
      const change = committed(line, "nodes")
      if (change === undefined) return
      const { object, type } = change
      if (type === "object.deleted" || isGoing(object) || rangesOf(object).length > 0) since.delete(entity)
      else if (!since.has(entity)) {
        since.set(entity, { entity: object.metadata.name, since_ms, seq, within_ms: converge_ms })
        return 1
      }
    },
    open: (): Iterable<Obligation> => {
      const isFull = now.nodes.all().length > 2 ** (nodeMaskSize - whole.prefix)
      return isHosted && !isFull ? since.values() : []
    }
  }
}

export const properties: ReadonlyArray<Property> = [
  always("node-ipam.pod-cidrs-disjoint", "no two Nodes have overlapping podCIDRs", [], isItsOwn,
    ["nodes.", ...unansweredEvents, "controllerManager.led"]),
  always("node-ipam.pod-cidr-in-cluster-cidr",
    "a Node's podCIDR lies within the cluster CIDR and has the configured size", [], isOfTheCluster,
    ["nodes.", "controllerManager.led"]),
  leadsTo("node-ipam.pod-cidr-assigned",
    "every non-terminating Node is eventually assigned a podCIDR, unless none is free", [], comesToHaveOne,
    ["nodes.", "controllerManager.controllerStarted"]),
  sometimes("node-ipam.pod-cidr-reused", "a Node is assigned the podCIDR of a deleted Node", () => {
    const had = new Map<string, string>()
    return (line) => {
      const node = rangedBy(line)
      const range = node === undefined ? undefined : rangesOf(node).join()
      const before = range === undefined ? undefined : had.get(range)
      if (range !== undefined) had.set(range, node!.metadata.uid)
      return before !== undefined && before !== node!.metadata.uid
    }
  }, ["nodes."]),
  sometimes("node-ipam.allocated-after-leader-change", "a podCIDR is allocated after a leader change", () => {
    let leaders = 0
    return (line) => {
      if (line.event.type === "controllerManager.led") leaders++
      return leaders > 1 && rangedBy(line) !== undefined
    }
  }, ["nodes.", "controllerManager.led"])
]
