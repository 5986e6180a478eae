/** Checks what a client reports about its requests: each ends once, and every response came from a server. */
import { requestTimeout_ms } from "#model/limits.ts"
import { ByActor } from "#properties/by-actor.ts"
import { inTime, said } from "#properties/order.ts"
import { clockLeeway } from "#properties/order/keys.ts"
import { always, type Property } from "#properties/property.ts"

/**
 * A server emits events only for conditional writes and deletions. A patch may be unconditional, and so may an update
 * that reuses an EndpointSlice.
 */
const isTold = (verb: string, resource: string): boolean =>
  verb === "delete" || (verb === "update" && resource !== "endpointslices")
const answersWereGiven = always("client.response-matches-server",
  "every response that a client receives was sent by a server, and is received at most once", [], () => {
    const sent = new ByActor<true>()
    const given = new Map<string, number>()
    return ({ actor, entity, event }) => {
      if (event.type === "request.sent") {
        if (isTold(event.verb, event.resource)) sent.set(actor, entity, true)
      }
      else if (event.type === "write.done") {
        const answer = `${event.uid} ${event.revision}`
        given.set(answer, (given.get(answer) ?? 0) + 1)
      } else if (event.type === "request.answered") {
        if (sent.take(actor, entity) === undefined || event.uid === undefined || event.code >= 300) return undefined
        const answer = `${event.uid} ${event.revision}`
        const left = given.get(answer) ?? 0
        if (left === 0) return `${actor} received the response ${answer}, which no server sent`
        given.set(answer, left - 1)
      }
      return undefined
    }
  }, ["request.sent", "request.answered", "write.done"])

/** Request numbers are sequential and never reused, so an ended request has no further events. */
const numbersAreUsedOnce = always("client.no-events-after-request-end",
  "a client emits no event for a request that has ended", [], () => {
    const ended = new Map<string, Set<string>>()
    return ({ actor, entity, event }) => {
      let mine = ended.get(actor)
      if (mine === undefined) ended.set(actor, mine = new Set())
      if (mine.has(entity)) return `${actor} emitted ${event.type} for request ${entity}, which had ended`
      if (event.type === "request.answered" || event.type === "request.outcomeUnknown"
        || event.type === "request.unreached") mine.add(entity)
      return undefined
    }
  }, ["request."])

export const answers: ReadonlyArray<Property> = [
  inTime({ id: "client.request-ends-by-timeout", says: "every request ends, at the latest at its timeout",
    within_ms: ({ event }) => clockLeeway * (event.type === "request.sent" ? event.timeout_ms : requestTimeout_ms),
    first: said("request.sent"),
    second: { ...said("request.answered"), ...said("request.postponed"), ...said("request.outcomeUnknown") } }),
  numbersAreUsedOnce, answersWereGiven
]
