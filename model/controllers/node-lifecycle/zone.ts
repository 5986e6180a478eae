/**
 * A zone: how disrupted it is, and how fast its nodes are tainted. Part of model/controllers/node-lifecycle.ts.
 * A zone is a pair of region and zone label. Nodes labelled `node.kubernetes.io/exclude-disruption` are not counted.
 *
 * States: initial, normal, partial, full, stopped, gone (initial: initial).
 * Time:   `zone.tokenTaken` needs a whole token from a bucket that refills on the controller's clock.
 * Errors: none of its own.
 * Source: handleDisruption, ComputeZoneState, ReducedQPSFunc; pkg/controller/nodelifecycle v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import {
  evictionBurst, largeClusterThreshold, nodeEvictionRate_per_s, secondaryNodeEvictionRate_per_s,
  unhealthyZoneNodes_min, unhealthyZoneThreshold
} from "#model/limits/controllers/node-lifecycle.ts"

const zoneLimits = {
  nodeEvictionRate_per_s, secondaryNodeEvictionRate_per_s, evictionBurst, largeClusterThreshold, unhealthyZoneThreshold,
  unhealthyZoneNodes_min
}
type ZoneEvent = Judged<EventOf<"zone">>
export interface ZoneContext {
  readonly limits: typeof zoneLimits
  readonly rate_per_s: number
  readonly tokens: number
  readonly at_ms: number
}
const tokensAt = ({ limits, rate_per_s, tokens, at_ms }: ZoneContext, clock_ms: number): number =>
  Math.min(limits.evictionBurst, tokens + (clock_ms - at_ms) * rate_per_s / 1000)
/** Event clocks are whole milliseconds, so a small fraction of a token may be missing. */
const almost = 1 - 1e-3
const hasToken = (context: ZoneContext, clock_ms: number): boolean => tokensAt(context, clock_ms) >= almost

const isPartial = ({ limits }: ZoneContext, ready: number, notReady: number): boolean =>
  notReady >= limits.unhealthyZoneNodes_min && notReady / (ready + notReady) >= limits.unhealthyZoneThreshold
const counted = (event: ZoneEvent, to: string, fits: (ready: number, notReady: number) => boolean): boolean =>
  event.type === "zone.changed" && event.to === to && fits(event.ready, event.notReady)

/** A change of rate replaces the bucket. The new one starts empty unless the old one had a token. */
const swapped = (context: ZoneContext, event: ZoneEvent, rate_per_s: number): Partial<ZoneContext> =>
  rate_per_s === context.rate_per_s ? {} : {
    rate_per_s, at_ms: event.clock_ms,
    tokens: context.rate_per_s > 0 && rate_per_s > 0 && hasToken(context, event.clock_ms)
      ? context.limits.evictionBurst : 0
  }
const changes = [
  { guard: "isNormal", target: "normal", actions: "useNormalRate" } as const,
  { guard: "isPartial", target: "partial", actions: "usePartialRate" } as const,
  { guard: "isFull", target: "full", actions: "useNormalRate" } as const
]
const others = (but: "normal" | "partial" | "full") => changes.filter(({ target }) => target !== but)

export const zone = setup({
  types: {
    context: {} as ZoneContext,
    input: {} as { readonly limits?: Partial<typeof zoneLimits> },
    events: {} as ZoneEvent
  },
  guards: {
    isNormal: described(
      `event.to is "normal", the zone is not partly disrupted, and either event.ready is not 0 or event.notReady is 0.`,
      ({ context, event }) => counted(event, "normal", (ready, notReady) =>
        !isPartial(context, ready, notReady) && !(ready === 0 && notReady > 0))
    ),
    isPartial: described(
      `event.to is "partial", event.ready is positive, and the zone is partly disrupted.`,
      ({ context, event }) => counted(event, "partial", (ready, notReady) =>
        ready > 0 && isPartial(context, ready, notReady))
    ),
    isFull: described(
      `event.to is "full", event.ready is 0, and event.notReady is positive.`,
      ({ event }) => counted(event, "full", (ready, notReady) => ready === 0 && notReady > 0)
    ),
    isAllLost: described(
      "event.notReady is positive.",
      ({ event }) => event.type === "zone.evictionsStopped" && event.notReady > 0
    ),
    hasToken: described(
      "The rate limit allows an eviction: the bucket's tokens are at least 0.999.",
      ({ context, event }) => hasToken(context, event.clock_ms)
    )
  },
  actions: {
    begin: assigning(
      "Sets context.tokens to context.limits.evictionBurst. Sets context.at_ms to event.clock_ms.",
      ({ context, event }) => ({ tokens: context.limits.evictionBurst, at_ms: event.clock_ms })
    ),
    takeToken: assigning(
      "Sets context.tokens to the bucket's tokens − 1, but not below 0. Sets context.at_ms to event.clock_ms.",
      ({ context, event }) =>
        ({ tokens: Math.max(0, tokensAt(context, event.clock_ms) - 1), at_ms: event.clock_ms })
    ),
    useNormalRate: assigning(
      "Changes the rate to context.limits.nodeEvictionRate_per_s.",
      ({ context, event }) => swapped(context, event, context.limits.nodeEvictionRate_per_s)
    ),
    usePartialRate: assigning(
      `Changes the rate to context.limits.secondaryNodeEvictionRate_per_s if event.ready + event.notReady exceeds
        context.limits.largeClusterThreshold, and otherwise to 0.`,
      ({ context, event }) => event.type !== "zone.changed" ? {} : swapped(context, event,
        event.ready + event.notReady > context.limits.largeClusterThreshold
          ? context.limits.secondaryNodeEvictionRate_per_s : 0)
    ),
    stop: assigning("Changes the rate to 0.", ({ context, event }) => swapped(context, event, 0))
  }
}).createMachine({
  id: "zone",
  meta: {
    terms: {
      "partly disrupted": `event.notReady ≥ context.limits.unhealthyZoneNodes_min, and event.notReady / (event.ready +
        event.notReady) ≥ context.limits.unhealthyZoneThreshold.`,
      "the bucket's tokens": `min(context.limits.evictionBurst, context.tokens + (event.clock_ms − context.at_ms) ×
        context.rate_per_s / 1,000).`,
      "changes the rate": `Does nothing if the new rate equals context.rate_per_s. Otherwise sets context.tokens to
        context.limits.evictionBurst if both rates are positive and the bucket's tokens are at least 0.999, and
        otherwise to 0; then sets context.rate_per_s to the new rate, and context.at_ms to event.clock_ms.`
    }
  },
  context: ({ input }) => {
    const limits = { ...zoneLimits, ...input?.limits }
    return { limits, rate_per_s: limits.nodeEvictionRate_per_s, tokens: limits.evictionBurst, at_ms: 0 }
  },
  initial: "initial",
  states: {
    initial: {
      description: "The zone's state has not been computed yet. The normal rate applies.",
      on: {
        "zone.seen": { actions: "begin" },
        "zone.changed": changes,
        "zone.tokenTaken": { guard: "hasToken", actions: "takeToken" },
        "zone.evictionsStopped": { guard: "isAllLost", target: "stopped", actions: "stop" },
        "zone.gone": "gone"
      }
    },
    normal: {
      description: "Few Nodes, if any, are not ready. They are tainted at the normal rate.",
      on: {
        "zone.changed": others("normal"),
        "zone.tokenTaken": { guard: "hasToken", actions: "takeToken" },
        "zone.evictionsStopped": { guard: "isAllLost", target: "stopped", actions: "stop" },
        "zone.gone": "gone"
      }
    },
    partial: {
      description: "At least 55% of the Nodes, and at least 3, are not ready. They are tainted slowly in a large " +
        "zone, and not at all in a small one.",
      on: {
        "zone.changed": others("partial"),
        "zone.tokenTaken": { guard: "hasToken", actions: "takeToken" },
        "zone.evictionsStopped": { guard: "isAllLost", target: "stopped", actions: "stop" },
        "zone.gone": "gone"
      }
    },
    full: {
      description: "No Node in this zone is ready, but another zone has ready Nodes. The normal rate applies.",
      on: {
        "zone.changed": others("full"),
        "zone.tokenTaken": { guard: "hasToken", actions: "takeToken" },
        "zone.evictionsStopped": { guard: "isAllLost", target: "stopped", actions: "stop" },
        "zone.gone": "gone"
      }
    },
    stopped: {
      description: "No Node in any zone is ready. Tainting and eviction are suspended.",
      on: { "zone.changed": changes, "zone.gone": "gone" }
    },
    gone: { description: "The zone has no Nodes.", tags: ["gone"], type: "final" }
  }
})
