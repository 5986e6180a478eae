/**
 * garbage-collector: deletes objects whose owners are gone, and handles foreground and orphan deletion of owners.
 *
 * States: owner: unasked, virtual (initial: unasked). dependent: kept, losingOwners, condemned, following (initial:
 *         kept). release: held, releasing (initial: held). orphaning: held, orphaning (initial: held).
 * Time:   none.
 * Errors: a failure emits `failed`, and the item is retried from the start, including the live GETs.
 * Source: kubernetes.io, "Garbage Collection", "Owners and Dependents".
 */
import { setup } from "xstate"
import { described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"

const owner = setup({ types: { events: {} as Judged<EventOf<"garbageOwner">> } }).createMachine({
  id: "garbage-collector.owner",
  initial: "unasked",
  states: {
    unasked: {
      description: "An informer has observed the owner, or no existing object references it.",
      tags: ["gone"],
      on: { "garbageOwner.supposed": "virtual" }
    },
    virtual: {
      description: "A dependent references the owner, but no informer has observed it. A live GET or a later " +
        "informer event decides.",
      on: {
        "garbageOwner.observed": "unasked",
        // Another reference may give the owner a different name; that one becomes virtual next.
        "garbageOwner.missed": "unasked"
      }
    }
  }
})

type DependentEvent = Judged<EventOf<"garbage">>
interface Args { readonly event: DependentEvent }
type Judgement = Extract<DependentEvent, { readonly type: "garbage.judged" }>
const judged = (is: (judgement: Judgement) => boolean) => ({ event }: Args): boolean =>
  event.type === "garbage.judged" && event.solid + event.dangling + event.waiting > 0 && is(event)
const deletes = (isLawful: (policy: string) => boolean) => ({ event }: Args): boolean =>
  event.type === "garbage.deleted" && isLawful(event.policy)

const dependent = setup({
  types: { events: {} as DependentEvent },
  guards: {
    isOwned: described(
      "Every owner exists: event.solid is positive, and event.dangling + event.waiting is 0.",
      judged(({ dangling, solid, waiting }) => solid > 0 && dangling + waiting === 0)
    ),
    isPartlyOwned: described(
      "event.solid is positive, and so is event.dangling + event.waiting.",
      judged(({ dangling, solid, waiting }) => solid > 0 && dangling + waiting > 0)
    ),
    isAwaitedAndHasDependents: described(
      `event.solid is 0, event.dangling + event.waiting is positive, and both event.waiting and event.dependents are
        positive.`,
      judged(({ dependents, solid, waiting }) => solid === 0 && waiting > 0 && dependents > 0)
    ),
    hasNoLiveOwner: described(
      "event.solid is 0, event.dangling + event.waiting is positive, and event.waiting or event.dependents is 0.",
      judged(({ dependents, solid, waiting }) => solid === 0 && (waiting === 0 || dependents === 0))
    ),
    isInTheForeground: described(`event.policy is "Foreground".`, deletes((policy) => policy === "Foreground")),
    isDeleted: described("Always true: the deletion may have any event.policy.", deletes(() => true))
  }
}).createMachine({
  id: "garbage-collector.dependent",
  initial: "kept",
  states: {
    kept: {
      description: "The object has an existing owner, has no owners, or is already being deleted. The collector does " +
        "nothing.",
      tags: ["gone"],
      on: {
        "garbage.judged": [
          { guard: "isOwned", target: "kept" },
          { guard: "isPartlyOwned", target: "losingOwners" },
          { guard: "isAwaitedAndHasDependents", target: "following" },
          { guard: "hasNoLiveOwner", target: "condemned" }
        ]
      }
    },
    losingOwners: {
      description: "At least one owner remains. The references to the other owners are removed.",
      on: { "garbage.detached": "kept", "garbage.failed": "kept" }
    },
    condemned: {
      description: "Every owner is gone or waits for its dependents. The object is deleted, with the observed " +
        "version as precondition.",
      on: { "garbage.deleted": { guard: "isDeleted", target: "kept" }, "garbage.failed": "kept" }
    },
    following: {
      description: "An owner waits for the object, which has dependents of its own. It is deleted in the foreground.",
      on: {
        "garbage.unblocked": "following",
        "garbage.deleted": { guard: "isInTheForeground", target: "kept" },
        "garbage.failed": "kept"
      }
    }
  }
})

type ReleaseEvent = Judged<EventOf<"garbageRelease">>
const begins = (isFree: boolean) => ({ event }: { readonly event: ReleaseEvent }): boolean =>
  event.type === "garbageRelease.began" && (event.dependents === 0) === isFree

const release = setup({
  types: { events: {} as ReleaseEvent },
  guards: {
    hasBlockingDependents: described(
      "Dependents block the owner's deletion: event.dependents is not 0.",
      begins(false)
    ),
    isFree: described("No dependent blocks the owner's deletion: event.dependents is 0.", begins(true))
  }
}).createMachine({
  id: "garbage-collector.release",
  initial: "held",
  states: {
    held: {
      description: "No worker is processing the owner. It may have the foregroundDeletion finalizer.",
      tags: ["gone"],
      on: {
        "garbageRelease.began": [
          { guard: "hasBlockingDependents", target: "held" },
          { guard: "isFree", target: "releasing" }
        ]
      }
    },
    releasing: {
      description: "No blocking dependent remains, so the finalizer is being removed.",
      on: { "garbageRelease.ended": "held", "garbageRelease.failed": "held" }
    }
  }
})

// Separate from `release`: if the propagation policy changes during a deletion, both queues process the same owner.
const orphaning = setup({ types: { events: {} as Judged<EventOf<"garbageOrphaning">> } }).createMachine({
  id: "garbage-collector.orphaning",
  initial: "held",
  states: {
    held: {
      description: "No worker is processing the owner. It may have the orphan finalizer.",
      tags: ["gone"],
      on: { "garbageOrphaning.began": "orphaning" }
    },
    orphaning: {
      description: "The owner's references are removed from its dependents, and only then its finalizer.",
      on: { "garbageOrphaning.ended": "held", "garbageOrphaning.failed": "held" }
    }
  }
})

export const charts = {
  "garbage-collector.owner": owner, "garbage-collector.dependent": dependent, "garbage-collector.release": release,
  "garbage-collector.orphaning": orphaning
} as const
