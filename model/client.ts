/**
 * client: one mutating request, from sending until its outcome is known or declared unknown. A second
 * chart follows a sync's read of one object.
 *
 * States: idle, sent, waiting, succeeded, refused, unknown, unreached (initial: idle).
 * Time:   a client timeout is the event `request.outcomeUnknown`, never earlier than configured; a retry waits for
 *         Retry-After.
 * Errors: a rejected request had no effect; after `unknown`, only a read can reveal the outcome. A request is retried
 *         only if the server asked for that.
 * Source: client-go rest/request.go, rest/with_retry.go v0.37.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"

type RequestEvent = Judged<EventOf<"request">>

interface Context {
  readonly sentAt_ms: number
  readonly timeout_ms: number
  /** When the server's Retry-After ends. */
  readonly waitUntil_ms: number
}
const timeoutOf = (event: RequestEvent): number => event.type === "request.sent" ? event.timeout_ms : 0

const chart = setup({
  types: { context: {} as Context, events: {} as RequestEvent },
  guards: {
    isSuccess: described(
      "event.code is below 300, and event.reason is absent.",
      ({ event }) => event.type === "request.answered" && event.code < 300 && event.reason === undefined
    ),
    isRefusal: described(
      "event.code is at least 400, and is not 504.",
      ({ event }) => event.type === "request.answered" && event.code >= 400 && event.code !== 504
    ),
    maySendAgain: described(
      "The server's Retry-After is over: event.clock_ms + clockGrain_ms ≥ context.waitUntil_ms.",
      ({ context, event }) => event.clock_ms + clockGrain_ms >= context.waitUntil_ms
    ),
    asksToRetry: described(
      "event.code is 429, or at least 500.",
      ({ event }) => event.type === "request.postponed" && (event.code === 429 || event.code >= 500)
    ),
    isTimeForUnknown: described(
      `If event.reason is "timeout", event.clock_ms + clockGrain_ms ≥ context.sentAt_ms + context.timeout_ms.`,
      ({ context, event }) => event.type === "request.outcomeUnknown"
        && (event.reason !== "timeout" || event.clock_ms + clockGrain_ms >= context.sentAt_ms + context.timeout_ms)
    )
  },
  actions: {
    rememberSending: assigning(
      "Sets context.sentAt_ms to event.clock_ms. Sets context.timeout_ms to event.timeout_ms.",
      {
        sentAt_ms: ({ event }) => event.clock_ms,
        timeout_ms: ({ event }) => timeoutOf(event)
      }
    ),
    rememberWait: assigning(
      "Sets context.waitUntil_ms to event.clock_ms + event.retryAfter_s × 1,000.",
      {
        waitUntil_ms: ({ event }) =>
          event.type === "request.postponed" ? event.clock_ms + event.retryAfter_s * 1000 : event.clock_ms
      }
    )
  }
}).createMachine({
  id: "request",
  context: { sentAt_ms: 0, timeout_ms: 0, waitUntil_ms: 0 },
  initial: "idle",
  states: {
    idle: {
      description: "The request waits for a connection.",
      on: {
        "request.sent": { target: "sent", actions: "rememberSending" },
        "request.unreached": "unreached"
      }
    },
    sent: {
      description: "The request has left the process and may take effect.",
      on: {
        "request.answered": [
          { guard: "isSuccess", target: "succeeded" },
          { guard: "isRefusal", target: "refused" }
        ],
        "request.postponed": { guard: "asksToRetry", target: "waiting", actions: "rememberWait" },
        "request.outcomeUnknown": { guard: "isTimeForUnknown", target: "unknown" }
      }
    },
    waiting: {
      description: "The server did nothing and asked the client to retry later.",
      on: {
        "request.sent": { guard: "maySendAgain", target: "sent", actions: "rememberSending" },
        "request.unreached": "unreached"
      }
    },
    succeeded: { type: "final", tags: ["gone"], description: "The request took effect." },
    refused: { type: "final", tags: ["gone"], description: "The request had no effect." },
    unknown: { type: "final", tags: ["gone"], description: "The client cannot know whether the request took effect." },
    unreached: { type: "final", tags: ["gone"], description: "The request could not be sent." }
  }
})

const liveRead = setup({ types: { events: {} as Judged<EventOf<"liveRead">> } }).createMachine({
  id: "liveRead",
  initial: "idle",
  states: {
    idle: { description: "The sync has not sent the read yet.", on: { "liveRead.began": "reading" } },
    reading: { description: "The sync waits for the response.", on: { "liveRead.ended": "ended" } },
    ended: { type: "final", tags: ["gone"], description: "The sync has the response, or an error." }
  }
})

export const charts = { "client.request": chart, "client.liveRead": liveRead } as const
