/** Properties of the client: every request gets an outcome, and a known outcome is true. Invariants 11, 15. */
import { requestTimeout_ms } from "#model/limits.ts"
import { responses } from "#properties/kubernetes/client/responses.ts"
import { slack_ms, slow } from "#properties/framework/history/bounds.ts"
import { always, leadsTo, type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"

const traits: Traits = { checkedWith: "api-server" }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always({ id: "client.acknowledged-write-committed", invariants: [11, 15],
    says: "a write that was acknowledged with a revision is committed at that revision",
    trust: "stated",
    each: "request.answered", while: ({ revision }) => revision !== undefined,
    check: ({ revision, uid }, { entity, history }) => {
      const changed = history.changes.at(revision!)?.uid
      return changed === uid
        || `got the response ${uid} at revision ${revision} to request ${entity}, but that revision `
        + (changed === undefined ? "was never committed" : `changed ${changed}`)
    } }),
  leadsTo({ id: "client.request-resolved",
    says: "every request eventually gets a response or ends with an unknown outcome",
    trust: { unchecked: "that it was postponed or lost its connection: no other component emits an event for a 429 "
      + "or a closed connection" },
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
])
