/** Properties of the client: every request gets an outcome, and a known outcome is true. Invariants 11, 15. */
import { requestTimeout_ms } from "#model/limits.ts"
import { slowestClock } from "#model/limits/hardware.ts"
import { answers } from "#properties/client/answers.ts"
import { always, leadsTo, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** Allows for the timeout on a slow clock, and the run queue's backlog after a pause. ASSUMED generous. */
const fate_ms = requestTimeout_ms / slowestClock + 15_000

const acknowledgedIsCommitted = always(
  "client.acknowledged-write-committed", "a write that was acknowledged with a revision is committed at that revision",
  [11, 15], ({ changes }) => ({ actor, entity, event }) => {
    if (event.type !== "request.answered" || event.revision === undefined) return undefined
    const uid = changes.at(event.revision)?.uid
    return uid === event.uid ? undefined
      : `request ${entity} of ${actor} was answered with ${event.uid} at revision ${event.revision}, which ` +
        (uid === undefined ? "was never committed" : `changed ${uid}`)
  }, ["request.answered"])

/** A process that crashes or stops is exempt. */
const everyRequestEnds = leadsTo("client.request-resolved",
  "every request eventually gets a response or ends with an unknown outcome", [], () => {
    const sent = new Map<string, Map<string, Obligation>>()
    return {
      line: ({ actor, entity, event, at_ms, seq }) => {
        if (event.type === "request.sent") {
          let ofActor = sent.get(actor)
          if (ofActor === undefined) sent.set(actor, ofActor = new Map())
          ofActor.set(entity, { entity: `request ${entity} of ${actor}`, since_ms: at_ms, within_ms: fate_ms, seq,
            by: actor })
        } else if (event.type === "process.crashed" || event.type === "process.stopped") sent.delete(event.process)
        else sent.get(actor)?.delete(entity)
      },
      *open() {
        for (const ofActor of sent.values()) yield* ofActor.values()
      }
    }
  }, ["request.", "process.crashed", "process.stopped"])

export const properties: ReadonlyArray<Property> = [
  acknowledgedIsCommitted,
  everyRequestEnds,
  ...answers,
  sometimes("client.write-outcome-unknown", "a client never learns the outcome of a write", () =>
    ({ event }) => event.type === "request.outcomeUnknown", ["request.outcomeUnknown"]),
  sometimes("client.write-conflict", "a write is rejected because of a concurrent write", () =>
    ({ event }) => event.type === "request.answered" && event.reason === "Conflict", ["request.answered"]),
  sometimes("client.api-server-unreachable", "a request cannot be sent because no API server is reachable", () =>
    ({ event }) => event.type === "request.unreached", ["request.unreached"])
]
