/** Compares lists and watches with the committed history. Invariants 25 to 30 of model/invariants.ts. */
import { isObject } from "#properties/kubernetes/api-server/history.ts"
import { type Cursor, Scopes } from "#properties/kubernetes/api-server/scopes.ts"
import {
  always, type Context, type Exemption, satisfied, type LineOf, type Property
} from "#properties/framework/property.ts"
import { ByActor } from "#properties/framework/by-actor.ts"

/** The state of a scope with selectors is not computed after thousands of changes. */
const untracked: Exemption = { name: "long-history" }

const ofLists = { recalls: ["read.requested"], forgetsAt: ["read.served", "read.refused"] } as const
const requestOf = ({ last }: Context): LineOf<"read.requested">["event"] | undefined => last("read.requested")?.event
const served = (context: Context): string => {
  const { agent, resource } = requestOf(context)!
  return `served ${agent} a list of ${resource}`
}

const lists: ReadonlyArray<Property> = [
  always("api-server.consistent-list-fresh",
    "a list without resourceVersion reflects every write that was committed before the request", [25], () => {
      /** By request: the newest revision that was committed when it arrived. */
      const requests = new ByActor<{ readonly what: string; readonly committed: number }>()
      let newest = 0
      return ({ actor, entity, event }) => {
        if (isObject(event)) newest = event.revision
        else if (event.type === "read.requested") {
          const what = `a list of ${event.resource} for ${event.agent}`
          if (event.mode === "consistent") requests.set(actor, entity, { what, committed: newest })
        } else if (event.type === "process.crashed" || event.type === "process.stopped") requests.forget(event.process)
        else {
          const request = requests.take(actor, entity)
          if (request === undefined || event.type !== "read.served") return undefined
          return event.revision >= request.committed ? satisfied
            : `${request.what} shows revision ${event.revision}; ${request.committed} had been committed`
        }
        return undefined
      }
    }, ["object.", "read.", "process.crashed", "process.stopped"], {
      trust: { taken: "what was requested, and when: an informer's cache must hold everything committed before its "
        + "request" }
    }),
  always({ id: "api-server.list-honors-resource-version", invariants: [30],
    says: "a list with a resourceVersion is at least that new, or exactly that version if Exact was requested",
    trust: { unchecked: "what was requested: only informers emit events for lists" },
    each: "read.served", ...ofLists, while: (_, context) => requestOf(context) !== undefined,
    check: ({ revision }, context) => {
      const { asked, mode } = requestOf(context)!
      return (mode === "exact" ? revision === asked : revision >= asked)
        || `${served(context)} at revision ${revision}, expected ${mode === "exact" ? "exactly" : "at least"} ${asked}`
    } }),
  always("api-server.list-expired-only-if-compacted",
    "a list at a revision that has not been compacted is not rejected as expired", [30], () => {
      const asked = new ByActor<number>()
      let compacted = 0
      return ({ actor, entity, event }) => {
        if (event.type === "history.marked") compacted = Math.max(compacted, event.compacted)
        else if (event.type === "read.requested" && event.mode === "exact") asked.set(actor, entity, event.asked)
        if (event.type !== "read.served" && event.type !== "read.refused") return undefined
        const revision = asked.take(actor, entity)
        if (revision === undefined) return undefined
        return event.type === "read.served" || event.reason !== "Expired" || revision < compacted ? satisfied
          : `${actor} rejected revision ${revision} as expired, but compaction has only reached ${compacted}`
      }
    }, ["read.", "history.marked"], {
      trust: { unchecked: "that an exact revision was requested, and why it was rejected: no client emits an event "
        + "for such a list" }
    }),
  always({ id: "api-server.list-is-snapshot", invariants: [26],
    says: "a list returns the complete state at one revision",
    trust: { taken: "what was requested and sent: an informer's digest must match the committed objects" },
    each: "read.served", ...ofLists, uses: [Scopes], while: (_, context) => requestOf(context) !== undefined,
    check: ({ count, revision, versions }, context) => {
      const state = context.history.part(Scopes).cursor(requestOf(context)!, revision).state()
      return state === undefined ? untracked : (state.count === count && state.versions === versions)
        || `${served(context)} at revision ${revision} with ${count} objects (versions ${versions}), ` +
          `expected ${state.count} (${state.versions})`
    } })
]

const watches: ReadonlyArray<Property> = [
  always({ id: "api-server.watch-initial-events-are-snapshot", invariants: [26],
    says: "the initial events of a watch are the complete state at one revision",
    trust: { taken: "what was requested and sent: an informer's digest must match the committed objects" },
    each: "serverWatch.opened", uses: [Scopes], while: ({ initial }) => initial !== undefined,
    check: (watch, { history }) => {
      const [{ count, versions }, state] = [watch.initial!, history.part(Scopes).cursor(watch, watch.from).state()]
      return state === undefined ? untracked : (state.count === count && state.versions === versions)
        || `began the watch of ${watch.agent} on ${watch.resource} at revision ${watch.from} with ${count} objects ` +
          `(versions ${versions}), expected ${state.count} (${state.versions})`
    } }),
  always("api-server.watch-complete-and-ordered",
    "a watch delivers each matching change once and in order, before any bookmark that covers it",
    [27, 28, 29], (history) => {
      const scopes = history.part(Scopes)
      /** Each watch has a cursor in the changes that it must deliver. */
      const openWatches = new ByActor<{ readonly agent: string; readonly resource: string; readonly cursor: Cursor }>()
      return ({ actor, entity, event }) => {
        if (event.type === "process.crashed" || event.type === "process.stopped") openWatches.forget(event.process)
        else if (event.type === "serverWatch.opened") {
          openWatches.set(actor, entity, { ...event, cursor: scopes.cursor(event, event.from) })
        }
        if (event.type !== "serverWatch.synced" && event.type !== "serverWatch.bookmarked"
          && event.type !== "serverWatch.closed") return undefined
        const watch = event.type === "serverWatch.closed" ? openWatches.take(actor, entity)
          : openWatches.get(actor, entity)
        if (watch === undefined) return undefined
        const due = watch.cursor.advance(event.revision)
        return due.events === event.events && due.digest === event.digest ? satisfied
          : `${watch.agent} was sent ${event.events} changes of ${watch.resource} up to revision `
            + `${event.revision}, expected ${due.events}` + (due.events === event.events ? " different ones" : "")
      }
    }, ["serverWatch.", "process.crashed", "process.stopped"], {
      trust: { taken: "what was requested and sent: an informer's digest must match the committed objects" }
    })
]

export const servingProperties: ReadonlyArray<Property> = [...lists, ...watches]
