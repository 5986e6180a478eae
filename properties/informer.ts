/**
 * Properties of informers: a cache holds a real state, the initial list is fresh, and every informer eventually catches
 * up. Invariants 25, 109.
 */
import type { Line } from "#model/events.ts"
import { digestDelay_ms, reflectorBackoff_max_ms } from "#model/limits/client.ts"
import { noticed_ms } from "#properties/history/bounds.ts"
import { CommittedSets } from "#properties/history/committed-sets.ts"
import { always, leadsTo, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** Detecting a dead connection, the longest backoff twice, and the reflector's report; ASSUMED: all of it doubled. */
const catchUp_ms = 2 * (noticed_ms + 4 * reflectorBackoff_max_ms + digestDelay_ms)

const hears = ["reflector."]

/** The cache matches the revision that it reports. It may be stale, but not wrong. */
const copiesAreTrue = always("informer.cache-matches-revision",
  "an informer's cache equals the committed state at the cache's revision", [26, 109], (history) => {
    const sets = history.part(CommittedSets)
    return (line: Line) => {
      const { actor, entity, event } = line
      if (event.type !== "reflector.listed" && event.type !== "reflector.reported") return undefined
      const committed = sets.get(entity)?.digestAt(event.resourceVersion)
      return committed === undefined || committed === event.digest ? undefined
        : `${actor} holds ${event.objects} ${entity} at revision ${event.resourceVersion}, digest ${event.digest}; ` +
          `committed at that revision was ${committed}`
    }
  }, hears)

/** A relist after a gap requests at least the reflector's last revision, and is checked against that. */
const firstCopiesAreNew = always("informer.initial-list-fresh",
  "an informer's list reflects every write that was committed before the request", [25, 109], (history) => {
    const sets = history.part(CommittedSets)
    const asked = new Map<string, { readonly revision: number; readonly at_ms: number }>()
    return (line: Line) => {
      const { actor, entity, event } = line
      if (event.type === "reflector.listStarted") {
        const committed = sets.get(event.resource)?.lastRevision ?? 0
        asked.set(`${actor} ${entity}`,
          { revision: event.atLeast === 0 ? committed : event.atLeast, at_ms: line.at_ms })
        return undefined
      }
      if (event.type !== "reflector.listed") return undefined
      const since = asked.get(`${actor} ${entity}`)
      return since === undefined || event.resourceVersion >= since.revision ? undefined
        : `${actor} listed ${entity} at stale revision ${event.resourceVersion}; expected at least revision ` +
          `${since.revision}, which was committed before the request at ${since.at_ms} ms`
    }
  }, hears)

const everyoneCatchesUp = leadsTo("informer.catches-up",
  "every informer eventually catches up with the committed state", [109], (history) => {
    const sets = history.part(CommittedSets)
    const told = new Map<string, Map<string, number>>()
    return {
      line: (line) => {
          const { actor, entity, event } = line
        if (event.type === "process.crashed" || event.type === "process.stopped") told.delete(event.process)
        if (event.type === "reflector.listStarted" && told.get(actor)?.has(entity) !== true) {
          let ofActor = told.get(actor)
          if (ofActor === undefined) told.set(actor, ofActor = new Map())
          ofActor.set(entity, 0)
        }
        if (event.type !== "reflector.listed" && event.type !== "reflector.reported") return
        const ofActor = told.get(actor)
        if (ofActor?.has(entity) === true) ofActor.set(entity, event.resourceVersion)
      },
      *open(): Iterable<Obligation> {
        for (const [actor, ofActor] of told) {
          for (const [entity, revision] of ofActor) {
            const missing = sets.get(entity)?.firstAfter(revision)
            if (missing === undefined) continue
            const what = `${entity} of ${actor}, which lacks revision ${missing.revision}`
            yield { entity: what, since_ms: missing.at_ms, within_ms: catchUp_ms, seq: missing.seq, by: actor }
          }
        }
      }
    }
  }, [...hears, "process.crashed", "process.stopped"])

export const properties: ReadonlyArray<Property> = [
  copiesAreTrue,
  firstCopiesAreNew,
  everyoneCatchesUp,
  sometimes("informer.watch-resumed", "a watch resumes from the revision at which it was interrupted",
    () => ({ event }) => event.type === "reflector.watched",
    ["reflector.watched"])
]
