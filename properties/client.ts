/** Properties of the client: every request gets an outcome, and a known outcome is true. Invariants 11, 15. */
import { requestTimeout_ms } from "#model/limits.ts"
import { responses } from "#properties/client/responses.ts"
import { slack_ms, slow } from "#properties/history/bounds.ts"
import { always, leadsTo, type Property, sometimes } from "#properties/property.ts"

export const properties: ReadonlyArray<Property> = [
  always({ id: "client.acknowledged-write-committed", invariants: [11, 15],
    says: "a write that was acknowledged with a revision is committed at that revision",
    each: "request.answered", while: ({ revision }) => revision !== undefined,
    check: ({ revision, uid }, { entity, history }) => {
      const changed = history.changes.at(revision!)?.uid
      return changed === uid
        || `got the response ${uid} at revision ${revision} to request ${entity}, but that revision `
        + (changed === undefined ? "was never committed" : `changed ${changed}`)
    } }),
  leadsTo({ id: "client.request-resolved",
    says: "every request eventually gets a response or ends with an unknown outcome",
    each: "request.sent",
    until: ["request.answered", "request.postponed", "request.outcomeUnknown", "request.unreached"],
    within_ms: slow(requestTimeout_ms) + slack_ms }),
  ...responses,
  sometimes({ id: "client.write-outcome-unknown", says: "a client never learns the outcome of a request",
    each: "request.outcomeUnknown" }),
  sometimes({ id: "client.write-conflict", says: "a write is rejected because of a concurrent write",
    each: "request.answered", while: ({ reason }) => reason === "Conflict" }),
  sometimes({ id: "client.api-server-unreachable", says: "a request cannot be sent because no API server is reachable",
    each: "request.unreached" })
]
