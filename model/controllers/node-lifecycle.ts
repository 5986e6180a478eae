/**
 * node-lifecycle: how the controller monitors a Node, taints it and evicts its pods, zone by zone.
 *
 * States: nodeHealth: ready {unseen, neverPosted, ready, notReady, unknown} × heartbeat {fresh, late};
 *         taint: clean, queued, notReadyTaint, unreachableTaint; zone: initial, normal, partial, full, stopped, gone;
 *         evictionTimer: none, waiting, evicting (initial: unseen × fresh, clean, initial, none).
 * Time:   a Node becomes Unknown only after its grace period, and a pod is evicted only after its tolerationSeconds
 *         since the taint was observed, both on the controller's clock. A Node's first taint needs a token from its
 *         zone's rate limiter.
 * Errors: failed writes are `nodeHealth.writeFailed` and `taintEviction.failed`; both are retried.
 * Source: pkg/controller/nodelifecycle, pkg/controller/tainteviction v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { lateHeartbeat_ms, nodeStartupGracePeriod_ms } from "#model/limits/controllers/node-lifecycle.ts"
import { nodeMonitorGracePeriod_ms, nodeMonitorPeriod_ms } from "#model/limits.ts"
import { evictionTimer } from "#model/controllers/node-lifecycle/eviction-timer.ts"
import { zone } from "#model/controllers/node-lifecycle/zone.ts"

const healthLimits = { nodeMonitorGracePeriod_ms, nodeStartupGracePeriod_ms, lateHeartbeat_ms, nodeMonitorPeriod_ms }
type HealthEvent = Judged<EventOf<"nodeHealth">>
type Ready = "none" | "True" | "False" | "Unknown"
export interface HealthContext {
  readonly limits: typeof healthLimits
  readonly seenAt_ms: number
  /** The latest time at which the last heartbeat can have been observed; undefined while it is recent. */
  readonly silentSince_ms: number | undefined
  /** When the Node last became Ready again. Work that began before may finish afterwards. */
  readonly heardAgainAt_ms: number | undefined
}

const reports = (event: HealthEvent, ready: Ready): boolean =>
  (event.type === "nodeHealth.seen" || event.type === "nodeHealth.observed") && event.ready === ready
const isOver = (since_ms: number | undefined, { clock_ms }: HealthEvent, grace_ms: number): boolean =>
  since_ms !== undefined && clock_ms - since_ms + clockGrain_ms >= grace_ms

const postedFalse = { guard: "isReadyFalse", target: "notReady" } as const
/** A delayed write by a previous leader, or a write by another leader. */
const foundUnknown = { guard: "isReadyUnknown", target: "unknown" } as const
const recovered = { guard: "isReadyTrue", target: "ready", actions: "rememberRecovery" } as const
const seen = (guard: "hasNoReady" | "isReadyTrue" | "isReadyFalse" | "isReadyUnknown", target: string) =>
  ({ guard, target, actions: "rememberFirstSeen" } as const)
const whileSeen = { "nodeHealth.gone": "unseen", "nodeHealth.writeFailed": { actions: "noteFailure" } } as const
const marksPods = { guard: "marksSome", actions: "noteMarking" } as const

const nodeHealth = setup({
  types: {
    context: {} as HealthContext,
    input: {} as { readonly limits?: Partial<typeof healthLimits> },
    events: {} as HealthEvent
  },
  guards: {
    hasNoReady: described(`event.ready is "none".`, ({ event }) => reports(event, "none")),
    isReadyTrue: described(`event.ready is "True".`, ({ event }) => reports(event, "True")),
    isReadyFalse: described(`event.ready is "False".`, ({ event }) => reports(event, "False")),
    isReadyUnknown: described(`event.ready is "Unknown".`, ({ event }) => reports(event, "Unknown")),
    graceIsOver: described(
      `event.reason is "NodeStatusUnknown", context.silentSince_ms is present, and event.clock_ms −
        context.silentSince_ms + clockGrain_ms ≥ context.limits.nodeMonitorGracePeriod_ms. The same bound holds from
        context.seenAt_ms.`,
      ({ context, event }) => event.type === "nodeHealth.markedUnknown"
        && event.reason === "NodeStatusUnknown"
        && isOver(context.seenAt_ms, event, context.limits.nodeMonitorGracePeriod_ms)
        && isOver(context.silentSince_ms, event, context.limits.nodeMonitorGracePeriod_ms)
    ),
    /** Counts from the Node's creation, which may be before this controller started. */
    startupGraceIsOver: described(
      `event.reason is "NodeStatusNeverUpdated", context.silentSince_ms is present, and event.clock_ms −
        context.silentSince_ms + clockGrain_ms ≥ context.limits.nodeStartupGracePeriod_ms.`,
      ({ context, event }) => event.type === "nodeHealth.markedUnknown"
        && event.reason === "NodeStatusNeverUpdated"
        && isOver(context.silentSince_ms, event, context.limits.nodeStartupGracePeriod_ms)
    ),
    marksSome: described(
      "event.pods is positive, and event.began_ms ≤ event.clock_ms.",
      ({ event }) => event.type === "nodeHealth.podsMarked" && event.pods > 0 && event.began_ms <= event.clock_ms
    ),
    /**
     * The marking was in progress when the Node recovered. Only the number of pods bounds its duration, since each
     * takes a sequential request (MarkPodsNotReady, controller/util/node/controller_utils.go v1.36).
     */
    marksLate: described(
      `The marking was in progress when the Node recovered: event.pods is positive, context.heardAgainAt_ms is present,
        and event.began_ms ≤ context.heardAgainAt_ms.`,
      ({ context, event }) => event.type === "nodeHealth.podsMarked" && event.pods > 0
        && context.heardAgainAt_ms !== undefined && event.began_ms <= context.heardAgainAt_ms
    )
  },
  actions: {
    rememberFirstSeen: assigning(
      "Sets context.seenAt_ms to event.clock_ms.",
      { seenAt_ms: ({ event }) => event.clock_ms }
    ),
    /** Without `silent_ms`, the heartbeat is found late within one monitor period of becoming late. */
    rememberLate: assigning(
      `Sets context.silentSince_ms to event.clock_ms − event.silent_ms, whose default is context.limits.lateHeartbeat_ms
        + context.limits.nodeMonitorPeriod_ms.`,
      ({ context: { limits }, event }) => event.type !== "nodeHealth.late" ? {}
        : { silentSince_ms:
          event.clock_ms - (event.silent_ms ?? limits.lateHeartbeat_ms + limits.nodeMonitorPeriod_ms) }
    ),
    forgetLate: assigning("Removes context.silentSince_ms.", { silentSince_ms: () => undefined }),
    rememberRecovery: assigning(
      "Sets context.heardAgainAt_ms to event.clock_ms.",
      { heardAgainAt_ms: ({ event }) => event.clock_ms }
    ),
    noteMarking: () => {},
    noteFailure: () => {}
  }
}).createMachine({
  id: "nodeHealth",
  type: "parallel",
  context: ({ input }) => ({ limits: { ...healthLimits, ...input?.limits }, seenAt_ms: 0,
    silentSince_ms: undefined, heardAgainAt_ms: undefined }),
  states: {
    ready: {
      description: "The node's Ready condition, as this controller last saw or wrote it.",
      initial: "unseen",
      states: {
        unseen: {
          description: "The controller has not observed the Node.",
          tags: ["gone"],
          on: {
            "nodeHealth.seen": [
              seen("hasNoReady", "neverPosted"), seen("isReadyTrue", "ready"), seen("isReadyFalse", "notReady"),
              seen("isReadyUnknown", "unknown")
            ]
          }
        },
        neverPosted: {
          description: "Registered, but its kubelet has posted no status.",
          on: {
            ...whileSeen,
            "nodeHealth.observed": [{ guard: "isReadyTrue", target: "ready" }, postedFalse, foundUnknown],
            "nodeHealth.markedUnknown": { guard: "startupGraceIsOver", target: "unknown" }
          }
        },
        ready: {
          description: "Ready=True.",
          on: {
            ...whileSeen,
            "nodeHealth.observed": [postedFalse, foundUnknown],
            "nodeHealth.podsMarked": { guard: "marksLate", actions: "noteMarking" },
            "nodeHealth.markedUnknown": { guard: "graceIsOver", target: "unknown" }
          }
        },
        notReady: {
          description: "Ready=False, as posted by the kubelet. A pod that is first observed here is marked not ready.",
          on: {
            ...whileSeen,
            "nodeHealth.observed": [recovered, foundUnknown],
            "nodeHealth.podsMarked": marksPods,
            "nodeHealth.markedUnknown": { guard: "graceIsOver", target: "unknown" }
          }
        },
        unknown: {
          description: "Ready=Unknown: the kubelet's heartbeats have stopped. Its pods are marked not ready.",
          on: {
            "nodeHealth.observed": [recovered, postedFalse],
            ...whileSeen,
            "nodeHealth.podsMarked": marksPods
          }
        }
      }
    },
    heartbeat: {
      description: "Whether the Node's status or Lease changed within half of the grace period.",
      initial: "fresh",
      states: {
        fresh: {
          description: "The last heartbeat is recent.",
          on: { "nodeHealth.late": { target: "late", actions: "rememberLate" } }
        },
        late: {
          description: "No heartbeat has arrived for half of the grace period.",
          on: {
            "nodeHealth.fresh": { target: "fresh", actions: "forgetLate" },
            "nodeHealth.gone": { target: "fresh", actions: "forgetLate" }
          }
        }
      }
    }
  }
})

type TaintEvent = Judged<EventOf<"nodeTaint">>
const adds = (event: TaintEvent, key: "not-ready" | "unreachable"): boolean =>
  (event.type === "nodeTaint.added" || event.type === "nodeTaint.swapped") && event.key === `node.kubernetes.io/${key}`

const isLate = (event: TaintEvent): boolean => event.type === "nodeTaint.added" && event.late === true

const swapped = [
  { guard: "becomesNotReady", target: "notReadyTaint" } as const,
  { guard: "becomesUnreachable", target: "unreachableTaint" } as const
] as const

type TaintArgs = { readonly event: TaintEvent }
const taint = setup({
  types: { events: {} as TaintEvent },
  guards: {
    isNotReady: described(
      `event.key is "node.kubernetes.io/not-ready".`,
      ({ event }: TaintArgs) => adds(event, "not-ready")
    ),
    isUnreachable: described(
      `event.key is "node.kubernetes.io/unreachable".`,
      ({ event }: TaintArgs) => adds(event, "unreachable")
    ),
    /** The write raced with a change that made it unnecessary; the next sync corrects it. */
    isNotReadyLate: described(
      `event.key is "node.kubernetes.io/not-ready", and the write raced with a change that made it unnecessary:
        event.late is true.`,
      ({ event }: TaintArgs) => isLate(event) && adds(event, "not-ready")
    ),
    isUnreachableLate: described(
      `event.key is "node.kubernetes.io/unreachable", and the write raced with a change that made it unnecessary:
        event.late is true.`,
      ({ event }: TaintArgs) => isLate(event) && adds(event, "unreachable")
    ),
    /** A swap is valid whatever this controller believed before, since another writer may have added the taint. */
    becomesNotReady: described(
      `event.key is "node.kubernetes.io/not-ready".`,
      ({ event }: TaintArgs) => event.type === "nodeTaint.swapped" && adds(event, "not-ready")
    ),
    becomesUnreachable: described(
      `event.key is "node.kubernetes.io/unreachable".`,
      ({ event }: TaintArgs) => event.type === "nodeTaint.swapped" && adds(event, "unreachable")
    ),
    isDisrupted: described(
      `event.ready is "False" or "Unknown".`,
      ({ event }: TaintArgs) =>
        event.type === "nodeTaint.queued" && (event.ready === "False" || event.ready === "Unknown")
    ),
    isLeftover: described(
      `event.why is "seen".`,
      ({ event }: TaintArgs) => event.type === "nodeTaint.cleared" && event.why === "seen"
    )
  },
  actions: { noteLeftover: () => {} }
}).createMachine({
  id: "taint",
  initial: "clean",
  on: {
    "nodeTaint.added": [
      { guard: "isNotReadyLate", target: ".notReadyTaint" },
      { guard: "isUnreachableLate", target: ".unreachableTaint" }
    ]
  },
  states: {
    clean: {
      description: "The Node is neither tainted nor queued for a taint.",
      tags: ["gone"],
      on: {
        "nodeTaint.queued": { guard: "isDisrupted", target: "queued" },
        "nodeTaint.swapped": swapped,
        "nodeTaint.cleared": { guard: "isLeftover", actions: "noteLeftover" }
      }
    },
    queued: {
      description: "The Node waits for a token from its zone's rate limiter.",
      on: {
        "nodeTaint.added": [
          { guard: "isNotReady", target: "notReadyTaint" },
          { guard: "isUnreachable", target: "unreachableTaint" }
        ],
        "nodeTaint.swapped": swapped,
        "nodeTaint.cleared": "clean"
      }
    },
    notReadyTaint: {
      description: "The Node has the taint not-ready:NoExecute.",
      on: { "nodeTaint.swapped": swapped[1], "nodeTaint.cleared": "clean" }
    },
    unreachableTaint: {
      description: "The Node has the taint unreachable:NoExecute.",
      on: { "nodeTaint.swapped": swapped[0], "nodeTaint.cleared": "clean" }
    }
  }
})

export const charts = {
  "node-lifecycle.nodeHealth": nodeHealth, "node-lifecycle.taint": taint, "node-lifecycle.zone": zone,
  "node-lifecycle.evictionTimer": evictionTimer
} as const
