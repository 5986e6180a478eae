/**
 * shortage: node-pressure eviction, separately for memory, disk space and PIDs. The kubelet reports the pressure in the
 * Node's conditions, and evicts pods until it is relieved.
 *
 * States: enough, scarce, short, lately (initial: enough).
 * Time:   a soft threshold evicts pods only after its grace period; the condition stays set for the pressure transition
 *         period afterwards.
 * Errors: none; the kubelet stops waiting for a pod that does not terminate in time.
 * Source: pkg/kubelet/eviction/eviction_manager.go synchronize, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { pressureTransitionPeriod_ms, softEvictionGrace_ms } from "#model/limits/kubelet.ts"
import { typed } from "#model/typed.ts"

type ShortageEvent = Judged<EventOf<"shortage">>

const limits = { pressureTransitionPeriod_ms, softEvictionGrace_ms }
export interface ShortageContext {
  readonly limits: typeof limits
  /** When the soft threshold was first crossed. */
  readonly since_ms: number
  /** When the threshold was last observed to be crossed. */
  readonly seen_ms: number
}

const { take, when } = typed<ShortageContext, ShortageEvent>()

export const shortage = setup({
  types: {} as {
    context: ShortageContext
    events: ShortageEvent
    input: { readonly limits?: Partial<typeof limits> } | undefined
  },
  guards: {
    isHard: described(
      "The hard threshold is crossed: event.isHard is true.",
      when("shortage.observed", (_, { isHard }) => isHard)
    ),
    isSoft: described(
      "Only the soft threshold is crossed: event.isHard is false.",
      when("shortage.observed", (_, { isHard }) => !isHard)
    ),
    graceIsOver: described(
      "The grace period is over: event.clock_ms ≥ context.since_ms + context.limits.softEvictionGrace_ms.",
      when("shortage.lasted", ({ limits: { softEvictionGrace_ms: grace_ms }, since_ms }, { clock_ms }) =>
        clock_ms >= since_ms + grace_ms)
    ),
    isSoftWithinGrace: described(
      "event.isHard is false, and event.clock_ms < context.since_ms + context.limits.softEvictionGrace_ms.",
      when("shortage.observed", (context, { clock_ms, isHard }) =>
        !isHard && clock_ms < context.since_ms + context.limits.softEvictionGrace_ms)
    ),
    isForItself: described(
      "The pod is evicted because of its own volume: event.volume is present.",
      when("shortage.evicted", (_, { volume }) => volume !== undefined)
    ),
    /** The period counts from the last observation of pressure, one before the observation that found none. */
    isLongAgo: described(
      `event.seen_ms ≥ context.seen_ms, and event.clock_ms ≥ event.seen_ms +
        context.limits.pressureTransitionPeriod_ms.`,
      when("shortage.over", ({ limits: { pressureTransitionPeriod_ms: period_ms }, seen_ms }, event) =>
        event.seen_ms >= seen_ms && event.clock_ms >= event.seen_ms + period_ms)
    )
  },
  actions: {
    rememberStart: assigning(
      "Sets context.since_ms and context.seen_ms to event.clock_ms.",
      take("shortage.observed", (_, { clock_ms }) => ({ since_ms: clock_ms, seen_ms: clock_ms }))
    ),
    noteEviction: () => {}
  }
}).createMachine({
  id: "kubelet.shortage",
  context: ({ input }) => ({ limits: { ...limits, ...input?.limits }, since_ms: 0, seen_ms: 0 }),
  initial: "enough",
  states: {
    enough: {
      description: "The Node reports no pressure. A pod that exceeds the size limit of its own volume is still " +
        "evicted.",
      on: {
        "shortage.observed": [
          { target: "short", guard: "isHard", actions: "rememberStart" },
          { target: "scarce", guard: "isSoft", actions: "rememberStart" }
        ],
        "shortage.evicted": { guard: "isForItself", actions: "noteEviction" }
      }
    },
    scarce: {
      description: "The soft threshold is crossed, within its grace period. The Node reports pressure, but no pod is " +
        "evicted for it yet.",
      on: {
        "shortage.observed": { target: "short", guard: "isHard" },
        "shortage.evicted": { guard: "isForItself", actions: "noteEviction" },
        "shortage.lasted": { target: "short", guard: "graceIsOver" },
        "shortage.eased": "lately"
      }
    },
    short: {
      description: "Pods are evicted one at a time, while the hard threshold is crossed or the soft one has been for " +
        "its grace period.",
      on: {
        "shortage.observed": { target: "scarce", guard: "isSoftWithinGrace" },
        "shortage.evicted": { actions: "noteEviction" },
        "shortage.eased": "lately"
      }
    },
    lately: {
      description: "No threshold is crossed any more, but the Node still reports pressure.",
      on: {
        "shortage.observed": [
          { target: "short", guard: "isHard", actions: "rememberStart" },
          { target: "scarce", guard: "isSoft", actions: "rememberStart" }
        ],
        "shortage.evicted": { guard: "isForItself", actions: "noteEviction" },
        "shortage.over": { target: "enough", guard: "isLongAgo" }
      }
    }
  }
})
