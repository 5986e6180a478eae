/**
 * node-network: one request to a Service, from a client to a container and back, as the nodes' kernels see it.
 *
 * States: sent, routed, arrived, answered, refused, reset, timedOut (initial: unsent)
 * Time:   a client does not give up before its timeout.
 * Errors: refused, reset, timedOut; the client learns nothing more.
 * Source: kubernetes pkg/proxy/iptables/proxier.go, v1.36; tcp(7).
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { synRetries_ms } from "#model/limits/hardware.ts"

interface Context {
  readonly timeout_ms: number
  readonly sent_ms: number
  /** The "<ip>:<port>" that the client addressed, and later the one to which the connection was routed. */
  readonly backend: string
  /** When the connection was routed, and later when it arrived. */
  readonly went_ms: number
}

const connection = setup({
  types: {} as { context: Context; events: Judged<EventOf<"connection">> },
  guards: {
    isBackend: described(
      `event.ip and event.port, joined by ":", equal context.backend.`,
      ({ context, event }) => event.type === "connection.arrived" && `${event.ip}:${event.port}` === context.backend
    ),
    isByMachine: described(
      `event.by is "machine".`,
      ({ event }) => event.type === "connection.refused" && event.by === "machine"
    ),
    /** On a slow path, the refusal of the first SYN can arrive after a retransmission was routed elsewhere. */
    isToFirst: described(
      `The SYN was retransmitted before the refusal of the first one arrived: context.went_ms ≥ context.sent_ms + the
        first of synRetries_ms − 1.`,
      ({ context }) => context.went_ms >= context.sent_ms + synRetries_ms[0]! - 1
    ),
    /** Tolerance for rounding between two readings of the same clock. */
    isOverdue: described(
      "The client's timeout is over: event.clock_ms ≥ context.sent_ms + context.timeout_ms − 1.",
      ({ context, event }) => event.clock_ms >= context.sent_ms + context.timeout_ms - 1
    )
  },
  actions: {
    rememberSending: assigning(
      `Sets context.timeout_ms to event.timeout_ms, context.sent_ms to event.clock_ms, and context.backend to event.to
        and event.port, joined by ":".`,
      {
        timeout_ms: ({ event }) => event.type === "connection.sent" ? event.timeout_ms : 0,
        backend: ({ event }) => event.type === "connection.sent" ? `${event.to}:${event.port}` : "",
        sent_ms: ({ event }) => event.clock_ms
      }
    ),
    rememberBackend: assigning(
      `Sets context.backend to event.ip and event.port, joined by ":". Sets context.went_ms to event.clock_ms.`,
      {
        backend: ({ event }) => event.type === "connection.routed" ? `${event.ip}:${event.port}` : "",
        went_ms: ({ event }) => event.clock_ms
      }
    ),
    rememberArrival: assigning("Sets context.went_ms to event.clock_ms.", { went_ms: ({ event }) => event.clock_ms }),
    knockAgain: () => {}
  }
}).createMachine({
  id: "node-network.connection",
  context: { timeout_ms: 0, sent_ms: 0, backend: "", went_ms: 0 },
  initial: "unsent",
  states: {
    unsent: {
      description: "The client has not connected yet.",
      on: { "connection.sent": { target: "sent", actions: "rememberSending" } }
    },
    sent: {
      description: "The client sends SYNs until it gets a response. No rule has routed the connection yet.",
      on: {
        "connection.routed": { target: "routed", actions: "rememberBackend" },
        // A client of a headless Service addresses a pod, and no rule applies.
        "connection.arrived": { target: "arrived", guard: "isBackend", actions: "rememberArrival" },
        "connection.balanced": { actions: "knockAgain" },
        "connection.dropped": { actions: "knockAgain" },
        "connection.refused": "refused",
        "connection.reset": "reset",
        "connection.timedOut": { target: "timedOut", guard: "isOverdue" }
      }
    },
    routed: {
      description: "A node's kernel chose a backend. All packets of the connection go there, even if the rules change.",
      on: {
        "connection.arrived": { target: "arrived", guard: "isBackend", actions: "rememberArrival" },
        "connection.refused": [{ target: "refused", guard: "isByMachine" }, { target: "refused", guard: "isToFirst" }],
        "connection.reset": "reset",
        "connection.timedOut": { target: "timedOut", guard: "isOverdue" }
      }
    },
    arrived: {
      description: "A container received the request. The connection breaks if the container exits.",
      on: {
        "connection.answered": "answered",
        "connection.refused": { target: "refused", guard: "isToFirst" },
        "connection.reset": "reset",
        "connection.timedOut": { target: "timedOut", guard: "isOverdue" }
      }
    },
    answered: { description: "The client received a response, of any content.", type: "final" },
    refused: { description: "Nothing listens at the address, or the rule has no backend.", type: "final" },
    reset: { description: "The connection broke before a response arrived.", type: "final" },
    timedOut: { description: "The client gave up. A container may have received the request.", type: "final" }
  }
})

export const charts = { "node-network.connection": connection } as const
