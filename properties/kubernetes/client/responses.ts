/** Checks what a client reports about its requests: each ends once, and every response came from a server. */
import { requestTimeout_ms } from "#model/limits.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { inTime, keyed } from "#properties/framework/order.ts"
import { clockLeeway } from "#properties/framework/order/keys.ts"
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/**
 * A server emits events only for conditional writes and deletions. A patch may be unconditional, and so may a user's
 * or an external process's update, or one that reuses an EndpointSlice.
 */
const isRecorded = (actor: string, verb: string, resource: string): boolean =>
  verb === "delete" || (verb === "update" && resource !== "endpointslices" && !/^(user|external)\//.test(actor))
const responsesWereSent = always("client.response-matches-server",
  "each successful response to an update or delete was sent by a server, and is received at most once", [], () => {
    const sent = new ByActor<true>()
    const serverResponses = new Map<string, number>()
    return ({ actor, entity, event }) => {
      if (event.type === "request.sent") {
        if (isRecorded(actor, event.verb, event.resource)) sent.set(actor, entity, true)
      } else if (event.type === "write.done") {
        const response = `${event.uid} ${event.revision}`
        serverResponses.set(response, (serverResponses.get(response) ?? 0) + 1)
      } else if (event.type === "request.answered") {
        if (sent.take(actor, entity) === undefined || event.uid === undefined || event.code >= 300) return undefined
        const response = `${event.uid} ${event.revision}`
        const unreceived = serverResponses.get(response) ?? 0
        if (unreceived === 0) return `${actor} received the response ${response}, which no server sent`
        serverResponses.set(response, unreceived - 1)
        return satisfied
      }
      return undefined
    }
  }, ["request.sent", "request.answered", "write.done"], { trust: "stated" })

const ends = ["request.answered", "request.outcomeUnknown", "request.unreached"] as const

/** Request numbers are sequential and never reused, so an ended request has no further events. */
const numbersAreUsedOnce = always({ id: "client.no-events-after-request-end",
  says: "a client emits no event for a request that has ended",
  trust: "stated",
  each: ["request.sent", "request.postponed", ...ends], recalls: ends,
  check: ({ type }, { entity, last }) =>
    ends.every((end) => last(end) === undefined) || `emitted ${type} for request ${entity}, which had ended` })

export const responses: ReadonlyArray<Property> = [
  inTime({ id: "client.request-ends-by-timeout", says: "every request ends, at the latest at its timeout",
    trust: { unchecked: "its timeout, and that it was postponed or lost its connection: no other component emits an "
      + "event for either" },
    within_ms: ({ event }) => clockLeeway * (event.type === "request.sent" ? event.timeout_ms : requestTimeout_ms),
    first: keyed("request.sent"),
    second: { ...keyed("request.answered"), ...keyed("request.postponed"), ...keyed("request.outcomeUnknown") } }),
  numbersAreUsedOnce, responsesWereSent
]
