/**
 * Properties of informers: a cache holds a real state, the initial list is fresh, and every informer eventually catches
 * up. Invariants 25, 109.
 */
import type { Line } from "#model/events.ts"
import { isResource } from "#model/kinds.ts"
import {
  expiredRelist_ms, reconnected_ms, reported_ms, retried_ms, slow
} from "#properties/framework/history/bounds.ts"
import { CommittedSets } from "#properties/framework/history/committed-sets.ts"
import {
  always, leadsTo, type Obligation, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/framework/property.ts"
import { ByActor } from "#properties/framework/by-actor.ts"

/** A dead connection is detected and dialled again, the watch has expired, and the new list is reported. */
const catchUp_ms = slow(reconnected_ms + expiredRelist_ms) + retried_ms + reported_ms

/** The cache matches the revision that it reports. It may be stale, but not wrong. */
const cacheMatches = always({ id: "informer.cache-matches-revision", invariants: [26, 109],
  says: "an informer's cache equals the committed state at the cache's revision",
  trust: "stated",
  each: ["reflector.listed", "reflector.reported"], uses: [CommittedSets],
  unless: [{ name: "untracked-selector",
    reason: "The checker does not follow the committed objects that this informer's selector matches.",
    when: (_, { entity, history }) => history.part(CommittedSets).get(entity) === undefined }],
  check: ({ digest, objects, resourceVersion }, { entity, history }) => {
    const committed = history.part(CommittedSets).get(entity)!.digestAt(resourceVersion)
    return committed === digest || `holds ${objects} ${entity} at revision ${resourceVersion}, digest ${digest}; ` +
      `committed at that revision was ${committed}`
  } })

/** A relist after a gap requests at least the reflector's last revision, and is checked against that. */
const listIsFresh = always("informer.initial-list-fresh",
  "an informer's list reflects every write that was committed before the request", [25, 109], (history) => {
    const sets = history.part(CommittedSets)
    const listRequests = new Map<string, { readonly revision: number; readonly at_ms: number }>()
    return (line: Line) => {
      const { actor, entity, event } = line
      if (event.type === "reflector.listStarted") {
        const committed = sets.get(event.resource)?.lastRevision ?? 0
        listRequests.set(`${actor} ${entity}`,
          { revision: event.atLeast === 0 ? committed : event.atLeast, at_ms: line.at_ms })
        return undefined
      }
      if (event.type !== "reflector.listed") return undefined
      const since = listRequests.get(`${actor} ${entity}`)
      return since === undefined || event.resourceVersion >= since.revision ? satisfied
        : `${actor} listed ${entity} at stale revision ${event.resourceVersion}; expected at least revision ` +
          `${since.revision}, which was committed before the request at ${since.at_ms} ms`
    }
  }, ["reflector.listStarted", "reflector.listed"], {
    trust: { taken: "that it listed, and at which revision: its chart requires the latest first, and later no less "
      + "than it had" }
  })

const catchesUp = leadsTo("informer.catches-up",
  "every informer eventually catches up with the committed state", [109], (history) => {
    const sets = history.part(CommittedSets)
    /** The entities of each running process's informers. */
    const started = new ByActor<true>()
    return {
      line: ({ actor, entity, event }) => {
        if (event.type === "process.crashed" || event.type === "process.stopped") return started.forget(event.process)
        const isNew = started.get(actor, entity) === undefined
        started.set(actor, entity, true)
        return isNew ? 1 : 0
      },
      *open(): Iterable<Obligation> {
        for (const [actor, entity] of started) {
          const missing = sets.get(entity)?.firstAfter(history.informers.revision(actor, entity))
          if (missing === undefined) continue
          yield { objects: [], entity: `${entity} of ${actor}`, detail: `the cache lacks revision ${missing.revision}`,
            since_ms: missing.at_ms, within_ms: catchUp_ms, seq: missing.seq, by: actor }
        }
      }
    }
  }, ["reflector.listStarted", "process.crashed", "process.stopped"], {
    trust: { taken: "that it began, and its revision: its digest must match that revision; a silent informer shows "
      + "in its component" }, within: catchUp_ms })

/** Bookmarks keep a watch within the server's history. A custom resource's watch ends with its definition. */
const listsOnce = always({ id: "informer.no-relist-without-fault",
  says: "before any fault, an informer of a built-in resource lists only once", each: "reflector.listStarted",
  trust: { unchecked: "that it began a list: a list that it does not report is not counted" },
  while: ({ resource }, { at_ms, history: { faultFree } }) =>
    isResource(resource) && faultFree.isSinceStart && faultFree.wasSettled(at_ms),
  check: (_, { actor, entity, history }) => history.informers.last(actor, entity) === undefined
    || `${actor} lists ${entity} again although no fault has occurred` })

const traits: Traits = { checkedWith: "controller-manager" }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  cacheMatches, listIsFresh, catchesUp, listsOnce,
  sometimes({ id: "informer.watch-resumed", says: "a watch resumes from the revision at which it was interrupted",
    each: "reflector.watched" })
])
