/**
 * The node controller's own events are true and in order: a node is observed, then its zone, then a token is taken,
 * then a taint set. At quiescence the leader's last reports match the committed Nodes.
 */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import { ByActor } from "#properties/by-actor.ts"
import { sinceStart, unexpired } from "#properties/controller/expiry.ts"
import { evictingKeys, labelledZone, readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import { committed, type History } from "#properties/history.ts"
import { refOfKey } from "#properties/object-ref.ts"
import { after, keyed } from "#properties/order.ts"
import { anywhere, registered } from "#properties/order/keys.ts"
import { about, always, eventually, type MonitorResult, type Property, satisfied } from "#properties/property.ts"

const addsZonesWithNodes = ({ now }: History) => {
  const zones = new ByActor<true>()
  /** By process: the zone whose first node it has just observed. */
  const due = new Map<string, string>()
  /** The zones that a Node has left or joined. A controller adds such a zone whenever it observes that version. */
  const relabelled = new Set<string>()
  const hasMoved = ({ metadata: { uid } }: Node): boolean =>
    new Set(now.nodes.versions(uid).flatMap(({ object }) => object ? [labelledZone(object)] : [])).size > 1
  /** The first version of the latest Node with that name, even if deleted. A user-created Node has its given zone. */
  const createdAs = (name: string): Node | undefined => {
    let first: Node | undefined
    for (const { object } of now.nodes.history(name)) {
      if (object === undefined && first !== undefined) break
      first = object ?? first
    }
    return first
  }
  return (line: Line): MonitorResult => {
    const { actor, entity, event } = line
    const change = committed(line, "nodes")
    if (change?.type === "object.updated") {
      const from = labelledZone(change.previous)
      const to = labelledZone(change.object)
      if (from !== to) relabelled.add(from).add(to)
      return undefined
    }
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      zones.forget(event.process)
      return void due.delete(event.process)
    }
    const expected = due.get(actor)
    if (event.type === "zone.gone") return void zones.take(actor, entity)
    if (event.type === "zone.seen") {
      due.delete(actor)
      zones.set(actor, entity, true)
      if (expected === entity || relabelled.has(entity)) return satisfied
      return `${actor} added zone ${entity} without observing a node in it`
    }
    if (expected !== undefined) return `${actor} did not add zone ${expected} with its first node`
    const node = event.type === "nodeHealth.seen" ? createdAs(entity) : undefined
    if (node === undefined || hasMoved(node) || zones.get(actor, labelledZone(node)) === true) return undefined
    zones.set(actor, labelledZone(node), true)
    return void due.set(actor, labelledZone(node))
  }
}

/**
 * For each reported reason for clearing a taint: a test on a version that the controller can have observed, and on the
 * version before it. The taint may have been on another Node with the same name.
 */
const reasons: Readonly<Record<string, (node: Node | undefined, before: Node | undefined) => boolean>> = {
  ready: (node) => node !== undefined && readyOf(node) === "True",
  seen: (node) => node !== undefined && evictingKeys(node).length > 0,
  gone: (node) => node === undefined,
  removed: (node, before) => node === undefined
    || (evictingKeys(node).length === 0 && before !== undefined && evictingKeys(before).length > 0),
  disruption: (node) => node !== undefined && readyOf(node) !== "True"
}

/** The state that an event reports for its entity: null if the entity is gone, undefined if it reports none. */
const stateOf = ({ event }: Line): string | null | undefined => {
  switch (event.type) {
    case "nodeHealth.seen":
    case "nodeHealth.observed": return `Ready=${event.ready}`
    case "nodeHealth.markedUnknown": return "Ready=Unknown"
    case "zone.seen": return "initial"
    case "zone.changed": return event.to
    case "zone.evictionsStopped": return "stopped"
    case "nodeHealth.gone":
    case "zone.gone": return null
    default: return undefined
  }
}
/** Compares the leader's last report of each entity with `actual`, which returns the states by name. */
const matchesReports = (
  noun: string, actual: (history: History, zones: Zones) => ReadonlyMap<string, string>
) => (history: History) => {
  const objectsOf = (name: string) => noun === "zone" ? [] : [refOfKey("Node", name)]
  const reports = new ByActor<Line>()
  const zones = new Zones(history)
  return {
    line: (line: Line): void => {
      zones.onEvent(line)
      if (stateOf(line) !== undefined) reports.set(line.actor, line.entity, line)
    },
    holds: (): MonitorResult => {
      const leader = history.able.actor("controller-manager")
      if (leader === undefined) return undefined
      const started = history.processes.get(leader)?.started ?? -1
      const reported = new Map([...reports.of(leader)].flatMap(([name, line]) =>
        line.seq > started && stateOf(line) !== null ? [[name, stateOf(line)]] : []))
      const states = actual(history, zones)
      for (const [name, state] of states) {
        const found = reported.get(name) ?? `no such ${noun}`
        if (found !== state) return about(objectsOf(name),
          `${noun} ${name} is ${state}, but ${leader} has recorded ${found}`)
      }
      const gone = [...reported.keys()].find((name) => !states.has(name))
      return gone === undefined ? states.size : about(objectsOf(gone),
        `${leader} still tracks ${gone}, which was deleted`)
    }
  }
}

const nodeKey = (_event: object, { entity }: Line): string => `node-lifecycle:${entity}`

export const reports: ReadonlyArray<Property> = [
  after({ id: "node-lifecycle.observed-node-exists",
    says: "the node controller observes a node only after the Node was created", home: anywhere, stays: true,
    trust: "stated",
    first: registered, second: keyed("nodeHealth.seen") }),
  after({ id: "node-lifecycle.writes-only-for-taken-key",
    says: "only the worker that holds a node's key writes its conditions and marks its pods",
    trust: { unchecked: "that it marked pods: its client's event does not show which controller of the process "
      + "wrote a pod's status" },
    first: keyed("key.taken"), until: keyed("key.done"),
    second: { ...keyed("nodeHealth.markedUnknown", nodeKey), ...keyed("nodeHealth.podsMarked", nodeKey) } }),
  after({ id: "node-lifecycle.token-taken-for-queued-node",
    says: "the node controller takes a rate limiter token only for a node that is queued for one",
    trust: { taken: "that the node is queued: its chart requires it to be reported as not ready; another property "
      + "checks the taint rate" },
    first: keyed("nodeTaint.queued"), until: keyed("nodeTaint.cleared"),
    second: keyed("zone.tokenTaken", ({ node }) => node) }),
  after({ id: "node-lifecycle.first-taint-needs-token",
    says: "a node gets its first NoExecute taint only with a rate limiter token of its zone", spends: true,
    trust: { taken: "its tokens: another property checks the rate of committed first taints" },
    first: keyed("zone.tokenTaken", ({ node }) => node), second: keyed("nodeTaint.added") }),
  always("node-lifecycle.zone-added-with-first-node",
    "the node controller adds a zone exactly when it observes the zone's first node", [], addsZonesWithNodes,
    ["zone.", "nodeHealth.", "nodes.updated", "process.crashed", "process.stopped"], { trust: "stated" }),
  always({
    id: "node-lifecycle.reported-taint-committed",
    says: "the node controller reports a taint only if a committed version of the Node has it",
    trust: "stated",
    each: ["nodeTaint.added", "nodeTaint.swapped"],
    // Another client may have added the taint: the controller does not rewrite one that already exists.
    check: ({ key, type }, { actor, at_ms, entity, history, now }) =>
      [...unexpired(history, sinceStart(history, now.nodes.history(entity), actor), at_ms)]
        .some(({ object }) => object !== undefined && evictingKeys(object).includes(key))
      || `reported ${type} for ${entity}, but no version that it can have observed has ${key}`
  }),
  always({
    id: "node-lifecycle.taint-removal-reported",
    says: "the node controller reports a true reason for removing a node's NoExecute taints",
    trust: "stated",
    each: "nodeTaint.cleared",
    check: ({ why }, { actor, at_ms, entity, history, now }) => {
      const seen = sinceStart(history, now.nodes.history(entity), actor)
      // The controller notices that another client removed the taint only when the node needs it again.
      const versions = [...why === "removed" ? seen : unexpired(history, seen, at_ms)].map(({ object }) => object)
      return versions.some((node, i) => reasons[why]?.(node, versions[i + 1]) === true)
        || `reported clearing the taints of ${entity} for "${why}", which it cannot have observed`
    }
  }),
  eventually("node-lifecycle.zone-state-converges",
    "at quiescence the node controller's state for each zone matches the zone's nodes", [74],
    matchesReports("zone", ({ now }, zones) => new Map(now.nodes.all().map((node) =>
      [labelledZone(node), zones.get(labelledZone(node))?.state ?? "normal"]))), ["nodes.", "zone."], {
        trust: "stated"
      }),
  eventually("node-lifecycle.node-view-converges",
    "at quiescence the node controller's view of the nodes matches the committed Nodes", [109],
    matchesReports("node", ({ now }) => new Map(now.nodes.all().map((node) =>
      [node.metadata.name, `Ready=${readyOf(node)}`]))), ["nodeHealth."], { trust: "stated" })
]
