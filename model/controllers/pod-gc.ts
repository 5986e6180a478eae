/**
 * pod-gc: deletes pods that no other component will remove. Runs every 20 s in the controller manager.
 *
 * States: node: present, quarantined, missing. pod: kept, toBeMarked, toBeDeleted, deleted.
 * Time:   a node must be missing from the informer for 40 s before a live GET decides.
 * Errors: a write that is rejected or gets no response is `podGc.failed`; the next round retries.
 * Source: pkg/controller/podgc/gc_controller.go, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as defaults from "#model/limits/controllers/pod-gc.ts"
import { isTerminal } from "#model/pod/phase.ts"

export interface Limits {
  readonly quarantine_ms: number
}

const node = setup({
  types: {
    context: {} as { readonly limits: Limits; readonly since_ms: number },
    events: {} as Judged<EventOf<"nodeQuarantine">>,
    input: {} as { readonly limits?: Partial<Limits> } | undefined
  },
  guards: {
    isMissing: described(
      `event.isMissing is true, and the quarantine is over: event.clock_ms − context.since_ms ≥
        context.limits.quarantine_ms.`,
      ({ context, event }) => event.type === "nodeQuarantine.checked" && event.isMissing &&
        event.clock_ms - context.since_ms >= context.limits.quarantine_ms
    ),
    isThere: described(
      `event.isMissing is false, and the quarantine is over: event.clock_ms − context.since_ms ≥
        context.limits.quarantine_ms.`,
      ({ context, event }) => event.type === "nodeQuarantine.checked" && !event.isMissing &&
        event.clock_ms - context.since_ms >= context.limits.quarantine_ms
    )
  },
  actions: {
    begin: assigning("Sets context.since_ms to event.clock_ms.", { since_ms: ({ event }) => event.clock_ms })
  }
}).createMachine({
  id: "pod-gc.node",
  context: ({ input }) => ({ limits: { ...defaults, ...input?.limits }, since_ms: 0 }),
  initial: "present",
  states: {
    present: {
      description: "The Node is in the informer cache, or no pod is bound to it.",
      on: { "nodeQuarantine.began": { target: "quarantined", actions: "begin" } }
    },
    quarantined: {
      description: "Pods are bound to a Node that is not in the informer cache. The cache may be stale, or the Node " +
        "may return.",
      on: {
        "nodeQuarantine.ended": { target: "present" },
        "nodeQuarantine.checked": [
          { guard: "isMissing", target: "missing" },
          // The quarantine restarts in the next round if the Node is still not in the cache.
          { guard: "isThere", target: "present" }
        ]
      }
    },
    missing: {
      description: "A live GET confirmed that the Node is gone, so its pods are orphaned. The next round starts over.",
      on: { "nodeQuarantine.began": { target: "quarantined", actions: "begin" } }
    }
  }
})

type Chosen = Extract<Judged<EventOf<"podGc">>, { readonly type: "podGc.chosen" }>
/** A pod collected as terminated is terminal; of the others, only an unscheduled one has no node. */
const hasItsReason = (event: Chosen): boolean => event.reason === "terminated" ? isTerminal(event.phase)
  : (event.reason === "unscheduledTerminating") === (event.node === "")

const chosen = {
  "podGc.chosen": [{ guard: "isLive", target: "toBeMarked" }, { guard: "isTerminal", target: "toBeDeleted" }]
} as const

type PodArgs = { readonly event: Judged<EventOf<"podGc">> }
const pod = setup({
  types: { events: {} as Judged<EventOf<"podGc">> },
  guards: {
    isLive: described(
      `event.phase is neither "Succeeded" nor "Failed", and the reason fits.`,
      ({ event }: PodArgs) => event.type === "podGc.chosen" && hasItsReason(event) && !isTerminal(event.phase)
    ),
    isTerminal: described(
      `event.phase is "Succeeded" or "Failed", and the reason fits.`,
      ({ event }: PodArgs) => event.type === "podGc.chosen" && hasItsReason(event) && isTerminal(event.phase)
    )
  }
}).createMachine({
  id: "pod-gc.pod",
  meta: {
    terms: {
      "the reason fits": `If event.reason is "terminated", event.phase is "Succeeded" or "Failed". Otherwise event.node
        is empty exactly if event.reason is "unscheduledTerminating".`
    }
  },
  initial: "kept",
  states: {
    kept: { description: "The collector leaves the pod alone.", on: chosen },
    toBeMarked: {
      description: "The pod's phase is set to Failed before the deletion, so that controllers replace it.",
      on: { "podGc.markedFailed": "toBeDeleted", "podGc.failed": "kept" }
    },
    toBeDeleted: {
      description: "The pod is terminal, and its force deletion is in flight.",
      on: { "podGc.deleted": "deleted", "podGc.failed": "kept" }
    },
    deleted: {
      description: "The API server accepted the force deletion. If finalizers keep the pod, it is collected again.",
      on: chosen
    }
  }
})

export const charts = { "pod-gc.node": node, "pod-gc.pod": pod } as const
