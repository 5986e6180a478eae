/** A node in a scheduler's cache matches the Node committed at the revision that it reports. Invariant 109. */
import { equal } from "#model/objects/equality.ts"
import { always } from "#properties/framework/property.ts"
import { differsIn } from "#properties/kubernetes/scheduler/snapshot.ts"

/** Searches the whole run, since a paused scheduler may observe a very old version. The event must report a change. */
export const cachedNodeWasCommitted = always({
  id: "scheduler.snapshot-node-committed",
  aliases: ["scheduler.cached-node-exists"],
  says: "a node in the scheduler's cache matches the committed Node at the revision that the scheduler reports",
  trust: "stated",
  invariants: [109], each: "schedulerNode.changed", needs: ["nodes"],
  recalls: ["schedulerNode.changed", "schedulerNode.removed"],
  check: (event, { entity, last, now }) => {
    const before = last("schedulerNode.changed")
    const isCached = before !== undefined && before.seq > (last("schedulerNode.removed")?.seq ?? -1)
    if (isCached && equal({ ...before.event, revision: event.revision }, event)) {
      return `reported a change of node ${entity}, but no cached field changed`
    }
    for (const { object, revision } of now.nodes.history(entity)) {
      if (revision !== event.revision || object === undefined) continue
      const field = differsIn(object, event)
      return field === undefined || `cached node ${entity} with ${field} different from revision ${revision}`
    }
    return `cached node ${entity} at revision ${event.revision}, which did not write that node`
  }
})
