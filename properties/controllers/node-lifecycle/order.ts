/**
 * Ordering rules of the node controller: a node is observed, then its zone, then a token is taken, then a taint set.
 */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import { noExecuteTaints } from "#model/objects/taints.ts"
import { unexpired, sinceStart } from "#properties/controller/expiry.ts"
import { after, said } from "#properties/order.ts"
import { anywhere, registered } from "#properties/order/keys.ts"
import { always, type Property } from "#properties/property.ts"
import { labelledZone } from "#properties/controllers/node-lifecycle/committed-nodes.ts"

/** The controller adds a zone when it observes the zone's first node. */
const zonesAreSeenWithTheirNodes = always("node-lifecycle.zone-added-with-first-node",
  "the node controller adds a zone exactly when it observes the zone's first node", [], ({ now }) => {
    const known = new Map<string, Set<string>>()
    const due = new Map<string, string>()
    /** The first version of the latest Node with that name, even if deleted. A user-created Node has its given zone. */
    const madeAs = (name: string): Node | undefined => {
      let first: Node | undefined
      for (const { object } of now.nodes.history(name)) {
        if (object === undefined && first !== undefined) break
        first = object ?? first
      }
      return first
    }
    return ({ actor, entity, event }) => {
      const expected = due.get(actor)
      if (event.type === "process.crashed" || event.type === "process.stopped") {
        known.delete(event.process)
        due.delete(event.process)
      } else if (event.type === "zone.gone") known.get(actor)?.delete(entity)
      else if (event.type === "zone.seen") {
        if (expected !== entity) return `${actor} added zone ${entity} without observing a node in it`
        due.delete(actor)
      } else if (event.type === "nodeHealth.seen") {
        if (expected !== undefined) return `${actor} did not add zone ${expected} with its first node`
        const node = madeAs(entity)
        const mine = known.get(actor) ?? new Set()
        if (node === undefined || mine.has(labelledZone(node))) return undefined
        known.set(actor, mine.add(labelledZone(node)))
        due.set(actor, labelledZone(node))
      } else if (expected !== undefined) return `${actor} did not add zone ${expected} with its first node`
      return undefined
    }
  }, ["zone.", "nodeHealth.", "process.crashed", "process.stopped"])

/** Another client may have added the taint: the controller does not rewrite one that already exists. */
const taintsWereThere = always("node-lifecycle.reported-taint-committed",
  "the node controller reports a taint only if a committed version of the Node has it", [],
  (history) => ({ actor, at_ms, entity, event }) => {
    if (event.type !== "nodeTaint.added" && event.type !== "nodeTaint.swapped") return undefined
    const versions = sinceStart(history, history.now.nodes.history(entity), actor)
    for (const { object } of unexpired(history, versions, at_ms)) {
      if (object !== undefined && noExecuteTaints(object).some(({ key }) => key === event.key)) return undefined
    }
    return `${actor} reported ${event.type} for ${entity}, but no version that it can have observed has ${event.key}`
  }, ["nodeTaint.added", "nodeTaint.swapped"])

const nodeKey = (_event: object, { entity }: Line): string => `node-lifecycle:${entity}`

export const order: ReadonlyArray<Property> = [
  after({ id: "node-lifecycle.observed-node-exists",
    says: "the node controller observes a node only after the Node was created", home: anywhere, stays: true,
    first: registered, second: said("nodeHealth.seen") }),
  after({ id: "node-lifecycle.writes-only-for-taken-key",
    says: "only the worker that holds a node's key writes its conditions and marks its pods",
    first: said("key.taken"), until: said("key.done"),
    second: { ...said("nodeHealth.markedUnknown", nodeKey), ...said("nodeHealth.podsMarked", nodeKey) } }),
  after({ id: "node-lifecycle.token-taken-for-queued-node",
    says: "the node controller takes a rate limiter token only for a node that is queued for one",
    first: said("nodeTaint.queued"), until: said("nodeTaint.cleared"),
    second: said("zone.tokenTaken", ({ node }) => node) }),
  after({ id: "node-lifecycle.first-taint-needs-token",
    says: "a node gets its first NoExecute taint only with a rate limiter token of its zone", spends: true,
    first: said("zone.tokenTaken", ({ node }) => node), second: said("nodeTaint.added") }),
  zonesAreSeenWithTheirNodes, taintsWereThere
]
