/** A node in a scheduler's cache matches the Node committed at the revision that it reports. Source: invariant 109. */
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import { ByActor } from "#properties/by-actor.ts"
import type { History } from "#properties/history.ts"
import { allocatableOf } from "#properties/scheduler/fit.ts"
import { sameRecord, taintText } from "#properties/scheduler/snapshot.ts"

type Changed = Extract<Line["event"], { readonly type: "schedulerNode.changed" }>

const differsIn = (node: Node, cached: Changed): string | undefined => {
  if ((node.spec.unschedulable === true) !== cached.unschedulable) return "unschedulable"
  if ((node.spec.taints ?? []).map(taintText).join() !== cached.taints.join()) return "taints"
  if (!sameRecord(node.metadata.labels, cached.labels)) return "labels"
  return sameRecord(allocatableOf(node), cached.allocatable) ? undefined : "allocatable"
}

/** Searches the whole run, since a paused scheduler may observe a very old version. The event must report a change. */
export const cachedNodeWasCommitted = ({ now }: History) => {
  const last = new ByActor<Omit<Changed, "revision">>()
  return ({ actor, entity, event }: Line): string | undefined => {
    if (event.type === "process.crashed" || event.type === "process.stopped") last.forget(event.process)
    else if (event.type === "schedulerNode.removed") last.take(actor, entity)
    if (event.type !== "schedulerNode.changed") return undefined
    const { revision: _, ...cached } = event
    if (equal(last.get(actor, entity), cached)) {
      return `${actor} reported a change of node ${entity}, but no cached field changed`
    }
    last.set(actor, entity, cached)
    return seen(now, actor, entity, event)
  }
}
const seen = (now: History["now"], actor: string, entity: string, event: Changed): string | undefined => {
  for (const { object, revision } of now.nodes.history(entity)) {
    if (revision !== event.revision || object === undefined) continue
    const field = differsIn(object, event)
    return field === undefined ? undefined
      : `${actor} cached node ${entity} with ${field} different from revision ${event.revision}`
  }
  return `${actor} cached node ${entity} at revision ${event.revision}, which did not write that node`
}
