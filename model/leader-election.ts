/**
 * leader-election: one instance that competes for a lease, and the Lease object as it is committed.
 *
 * An instance reads the Lease, and waits retryPeriod_ms × (1 + electionJitter × a random fraction) between attempts. It
 * creates a missing Lease, and takes one that has no holder or in whose spec it has observed no change for
 * leaseDurationSeconds on its own monotonic clock. It writes its identity, leaseDurationSeconds, acquireTime and
 * renewTime, and raises leaseTransitions by one if the Lease named another holder or none. Every update is conditional
 * on the resourceVersion that the instance last read or wrote. The leader updates renewTime every retryPeriod_ms, and
 * stops leading when its attempts have failed for renewDeadline_ms. It releases the Lease only if that still names it.
 *
 * States: elector: standby, leading, renewing, releasing, lost, stopped, released (initial: standby); lease: absent,
 *         free, held, removed (initial: absent). A Node's Lease is deleted with the Node.
 * Time:   an instance gives up no earlier than renewDeadline after its last success; a lease passes from one holder to
 *         another no earlier than leaseDuration after its last change, on a clock that runs at most 1.5 times too fast.
 * Errors: a failed renewal is `elector.renewFailed`; losing the lease ends the process.
 * Source: client-go tools/leaderelection/leaderelection.go v0.37.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { leaseDuration_ms, renewDeadline_ms } from "#model/limits.ts"
import type { Lease } from "#model/objects/lease.ts"

const limits = { leaseDuration_ms, renewDeadline_ms }
type ElectorEvent = Judged<EventOf<"elector">>
interface ElectorContext {
  readonly limits: typeof limits
  /** The identity with which the instance started. */
  readonly identity: string
  /** When it began to compete, on its own clock. */
  readonly startedAt_ms: number
  /** The last success known to this chart. Fast, successful renewals emit no event. */
  readonly succeededAt_ms: number
}

const elector = setup({
  types: {
    context: {} as ElectorContext,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as ElectorEvent
  },
  guards: {
    /** A lease held by another instance must be observed unchanged for the whole leaseDuration. */
    mayAcquire: described(
      `event.identity equals context.identity. If event.how is "expired", the instance has run for a whole lease
        duration: event.clock_ms + clockGrain_ms ≥ context.startedAt_ms + context.limits.leaseDuration_ms. This chart
        does not see the Lease, so the Lease's chart and the properties check the time since its last change.`,
      ({ context, event }) => event.type === "elector.acquired" && event.identity === context.identity
        && (event.how !== "expired"
          || event.clock_ms + clockGrain_ms >= context.startedAt_ms + context.limits.leaseDuration_ms)
    ),
    /** Renewals are sequential: each begins after the last success. */
    followsLastSuccess: described(
      `The renewal began after the last success: event.clock_ms − event.took_ms + clockGrain_ms ≥
        context.succeededAt_ms.`,
      ({ context, event }) => event.type === "elector.renewed"
        && event.clock_ms - event.took_ms + clockGrain_ms >= context.succeededAt_ms
    ),
    isOverdue: described(
      `event.identity equals context.identity, and the renew deadline has passed: event.clock_ms + clockGrain_ms ≥
        context.succeededAt_ms + context.limits.renewDeadline_ms.`,
      ({ context, event }) => (event.type === "elector.lost" || event.type === "elector.gaveUp")
        && event.identity === context.identity
        && event.clock_ms + clockGrain_ms >= context.succeededAt_ms + context.limits.renewDeadline_ms
    ),
    isOwn: described(
      "event.identity equals context.identity.",
      ({ context, event }) => event.type === "elector.stopped" && event.identity === context.identity
    )
  },
  actions: {
    begin: assigning(
      "Sets context.identity to event.identity, and context.startedAt_ms to event.clock_ms.",
      {
        identity: ({ context, event }) => event.type === "elector.started" ? event.identity : context.identity,
        startedAt_ms: ({ event }) => event.clock_ms
      }
    ),
    rememberSuccess: assigning(
      "Sets context.succeededAt_ms to event.clock_ms.",
      { succeededAt_ms: ({ event }) => event.clock_ms }
    )
  }
}).createMachine({
  id: "elector",
  context: ({ input }) => ({
    limits: { ...limits, ...input?.limits }, identity: "", startedAt_ms: 0, succeededAt_ms: 0
  }),
  initial: "standby",
  states: {
    standby: {
      description: "The instance reads the Lease every 2 to 4.4 s and waits to acquire it.",
      on: {
        "elector.started": { target: "standby", actions: "begin" },
        "elector.acquired": { guard: "mayAcquire", target: "leading", actions: "rememberSuccess" }
      }
    },
    leading: {
      description: "The instance acts as leader and renews the Lease every 2 s.",
      on: {
        "elector.renewFailed": "renewing",
        "elector.renewed": { guard: "followsLastSuccess", target: "leading", actions: "rememberSuccess" },
        "elector.stopped": { guard: "isOwn", target: "stopped" }
      }
    },
    renewing: {
      description: "The instance still acts as leader, but its last renewal failed.",
      on: {
        "elector.renewed": { guard: "followsLastSuccess", target: "leading", actions: "rememberSuccess" },
        "elector.gaveUp": { guard: "isOverdue", target: "releasing" },
        "elector.lost": { guard: "isOverdue", target: "lost" },
        "elector.stopped": { guard: "isOwn", target: "stopped" }
      }
    },
    releasing: {
      description: "The renew deadline has passed. A scheduler keeps working while it tries to release the Lease.",
      on: {
        "elector.released": "releasing",
        "elector.lost": { guard: "isOverdue", target: "lost" },
        "elector.stopped": { guard: "isOwn", target: "stopped" }
      }
    },
    lost: { type: "final", description: "The lease is lost, and the process exits." },
    stopped: {
      description: "The instance no longer acts as leader. A scheduler then releases the Lease.",
      on: { "elector.released": "released" }
    },
    released: { type: "final", description: "Another instance may acquire the Lease at once." }
  }
})

type LeaseEvent = Judged<EventOf<"object">>
interface LeaseContext {
  readonly limits: typeof limits
  readonly uid: string
  /** The revision of the last version. */
  readonly revision: number
  /** The spec of the last version. */
  readonly spec: Lease["spec"]
  /** The `clock_ms` of the line that committed the last version that a standby can tell from the previous one. */
  readonly changedAt_ms: number
}
/** The largest ratio between two clock rates at which the election is safe: leaseDuration / renewDeadline. */
const safeRateRatio = ({ limits }: LeaseContext): number => limits.leaseDuration_ms / limits.renewDeadline_ms

const leaseOf = (event: LeaseEvent): Lease => event.object as Lease
const holderOf = (spec: Lease["spec"]): string => spec.holderIdentity ?? ""
const isNext = (context: LeaseContext, event: LeaseEvent): boolean => {
  const { uid, resourceVersion } = leaseOf(event).metadata
  return uid === context.uid && event.revision > context.revision && Number(resourceVersion) === event.revision
}
const transitionsOf = (spec: Lease["spec"]): number => spec.leaseTransitions ?? 0
const isSameHolder = (context: LeaseContext, event: LeaseEvent): boolean =>
  holderOf(leaseOf(event).spec) === holderOf(context.spec)
/** A release keeps leaseTransitions; the next holder raises it by one. */
const keepsCount = (context: LeaseContext, event: LeaseEvent): boolean =>
  transitionsOf(leaseOf(event).spec) === transitionsOf(context.spec)
const raisesCount = (context: LeaseContext, event: LeaseEvent): boolean =>
  transitionsOf(leaseOf(event).spec) === transitionsOf(context.spec) + 1

const secondOf = (time: string | null | undefined): string | undefined => time?.slice(0, "2026-01-01T00:00:00".length)
/** client-go compares a record whose times are whole seconds, so a standby cannot tell such versions apart. */
export const isSameToStandby = (a: Lease["spec"], b: Lease["spec"]): boolean =>
  secondOf(a.renewTime) !== undefined && secondOf(a.renewTime) === secondOf(b.renewTime)
  && holderOf(a) === holderOf(b) && a.leaseDurationSeconds === b.leaseDurationSeconds

const lease = setup({
  types: {
    context: {} as LeaseContext,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as LeaseEvent
  },
  guards: {
    isCreatedHeld: described(
      `The Lease is created with the holder not empty, and event.object.metadata.resourceVersion, as a number, equals
        event.revision.`,
      ({ event }) => holderOf(leaseOf(event).spec) !== ""
        && Number(leaseOf(event).metadata.resourceVersion) === event.revision
    ),
    isCreatedFree: described(
      `The Lease is created with the holder empty, and event.object.metadata.resourceVersion, as a number, equals
        event.revision.`,
      ({ event }) => holderOf(leaseOf(event).spec) === ""
        && Number(leaseOf(event).metadata.resourceVersion) === event.revision
    ),
    isSeenHeld: described(
      "The Lease is first observed with the holder not empty.",
      ({ event }) => holderOf(leaseOf(event).spec) !== ""
    ),
    isSeenFree: described(
      "The Lease is first observed with the holder empty.",
      ({ event }) => holderOf(leaseOf(event).spec) === ""
    ),
    isRemoved: described("The event carries the next version.", ({ context, event }) => isNext(context, event)),
    isRenewed: described(
      "The event carries the next version, in which the holder and the transition count are unchanged.",
      ({ context, event }) => isNext(context, event) && isSameHolder(context, event) && keepsCount(context, event)
    ),
    isReleased: described(
      "The event carries the next version, in which the holder is empty and the transition count is unchanged.",
      ({ context, event }) =>
        isNext(context, event) && holderOf(leaseOf(event).spec) === "" && keepsCount(context, event)
    ),
    isTakenOver: described(
      `The event carries the next version, in which the holder is neither empty nor the previous one, and the transition
        count is one higher. The Lease has expired on a clock that may run fast: event.clock_ms − context.changedAt_ms +
        clockGrain_ms ≥ context.spec.leaseDurationSeconds (0 if absent) × 1,000 / (context.limits.leaseDuration_ms /
        context.limits.renewDeadline_ms).`,
      ({ context, event }) => isNext(context, event)
        && holderOf(leaseOf(event).spec) !== "" && !isSameHolder(context, event) && raisesCount(context, event)
        && event.clock_ms - context.changedAt_ms + clockGrain_ms
          >= (context.spec.leaseDurationSeconds ?? 0) * 1000 / safeRateRatio(context)
    ),
    isTakenFree: described(
      "The event carries the next version, in which the holder is not empty and the transition count is one higher.",
      ({ context, event }) => isNext(context, event)
        && holderOf(leaseOf(event).spec) !== "" && raisesCount(context, event)
    )
  },
  actions: {
    remember: assigning(
      `Sets context.uid to event.object.metadata.uid, context.revision to event.revision, context.spec to
        event.object.spec, and context.changedAt_ms to event.clock_ms. That time stays if the holder,
        leaseDurationSeconds and the whole second of a present renewTime are unchanged, because client-go observes no
        change then.`,
      ({ context, event }) => ({
        uid: leaseOf(event).metadata.uid, revision: event.revision, spec: leaseOf(event).spec,
        changedAt_ms: isSameToStandby(context.spec, leaseOf(event).spec) ? context.changedAt_ms : event.clock_ms
      })
    ),
    /** The time of the last change is unknown. */
    rememberFirstSeen: assigning(
      `Sets context.uid to event.object.metadata.uid, context.revision to event.revision, context.spec to
        event.object.spec, and context.changedAt_ms to −Infinity, since the time of the last change is unknown.`,
      ({ event }) => ({
        uid: leaseOf(event).metadata.uid, revision: event.revision, spec: leaseOf(event).spec, changedAt_ms: -Infinity
      })
    )
  }
}).createMachine({
  id: "lease",
  meta: {
    terms: {
      "the holder": `event.object.spec.holderIdentity. The previous one is context.spec.holderIdentity. An absent one is
        empty.`,
      "the transition count": `event.object.spec.leaseTransitions. The previous one is context.spec.leaseTransitions. An
        absent one is 0.`,
      "the next version": `event.object.metadata.uid equals context.uid, event.revision exceeds context.revision, and
        event.object.metadata.resourceVersion, as a number, equals event.revision.`
    }
  },
  context: ({ input }) => ({
    limits: { ...limits, ...input?.limits }, uid: "", revision: 0, spec: {}, changedAt_ms: 0
  }),
  initial: "absent",
  states: {
    absent: {
      description: "The Lease has not been created.",
      on: {
        "object.created": [
          { guard: "isCreatedHeld", target: "held", actions: "remember" },
          { guard: "isCreatedFree", target: "free", actions: "remember" }
        ],
        "object.seen": [
          { guard: "isSeenHeld", target: "held", actions: "rememberFirstSeen" },
          { guard: "isSeenFree", target: "free", actions: "rememberFirstSeen" }
        ]
      }
    },
    free: {
      description: "The Lease has no holder. Any instance may acquire it.",
      on: {
        "object.updated": [
          { guard: "isTakenFree", target: "held", actions: "remember" },
          // A deposed leader releases it again, or a client changes its metadata.
          { guard: "isReleased", target: "free", actions: "remember" }
        ],
        "object.deleted": { guard: "isRemoved", target: "removed" }
      }
    },
    held: {
      description: "The Lease is held until it is released, or goes unchanged for its duration.",
      on: {
        "object.updated": [
          { guard: "isRenewed", target: "held", actions: "remember" },
          { guard: "isReleased", target: "free", actions: "remember" },
          { guard: "isTakenOver", target: "held", actions: "remember" }
        ],
        "object.deleted": { guard: "isRemoved", target: "removed" }
      }
    },
    removed: { description: "Removed from storage. Its UID is never reused.", type: "final", tags: "gone" }
  }
})

export const charts = { "leader-election.elector": elector, "leader-election.lease": lease } as const
