/**
 * podWorker: the lifecycle of one pod on its kubelet. It only moves forward, from syncing to finished.
 *
 * States: none, syncing, terminating, terminated, finished (initial: none).
 * Time:   none of its own; the runtime enforces the grace period (container-runtime.container).
 * Errors: a pod rejected at admission is `podWorker.rejected`; a write without a response is not journalled.
 * Source: pkg/kubelet/pod_workers.go, status/status_manager.go (canBeDeleted, mergePodStatus), v1.36.
 */
import { assign, emit, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { podGrace_min_s, unmount_ms_max } from "#model/limits/kubelet.ts"
import { isTerminal } from "#model/pod/phase.ts"

const limits = { podGrace_min_s, unmount_ms_max }

export interface WorkerContext {
  readonly limits: typeof limits
  /** The grace period of the termination in progress. It can only get shorter. */
  readonly grace_s: number
  /** The terminal phase that the API server accepted from this kubelet; "" until then. */
  readonly posted: string
}


export const podWorker = setup({
  types: {} as {
    context: WorkerContext
    events: Judged<EventOf<"podWorker" | "podStatus">>
    input: { readonly limits?: Partial<typeof limits> } | undefined
    emitted: { type: "podWorker.finished"; entity: string; chart: string; within_ms: number }
  },
  guards: {
    hasVictims: described(
      "event.victims is not empty.",
      ({ event }) => event.type === "podWorker.preempted" && event.victims.length > 0
    ),
    graceIsShorter: described(
      "event.grace_s is less than context.grace_s.",
      ({ context, event }) => event.type === "podWorker.terminating" && event.grace_s < context.grace_s
    ),
    graceIsLawful: described(
      "event.grace_s is at least context.limits.podGrace_min_s.",
      ({ context, event }) => event.type === "podWorker.terminating" && event.grace_s >= context.limits.podGrace_min_s
    ),
    /** Only a pod that was seen in the API can be removed from it; any other is a leftover in the runtime. */
    isForeign: described(
      `The pod is a leftover in the runtime: event.reason is not "removed", and event.grace_s is at least
        context.limits.podGrace_min_s.`,
      ({ context, event }) => event.type === "podWorker.terminating"
        && event.grace_s >= context.limits.podGrace_min_s && event.reason !== "removed"
    ),
    /** A terminal phase is withheld while containers may run, unless another component set it; then it is kept. */
    phaseIsLive: described(
      "If event.phase is terminal, another component set it: it equals event.shown. Otherwise event.shown is absent.",
      ({ event }) => event.type === "podStatus.posted"
        && (isTerminal(event.phase) ? event.phase === event.shown : event.shown === undefined)
    ),
    /** A status sent before termination may be acknowledged after it. A terminal phase is final. */
    phaseIsFinal: described(
      `Unless context.posted is empty, event.phase equals it and event.ready is false. If event.phase is terminal,
        event.ready is false.`,
      ({ context, event }) => event.type === "podStatus.posted"
        && (context.posted === "" || (event.phase === context.posted && !event.ready))
        && (!isTerminal(event.phase) || !event.ready)
    ),
    mayBeDeleted: described(
      "event.uid equals event.entity. event.phase is terminal, and equals context.posted unless that is empty.",
      ({ context, event }) => event.type === "podStatus.deleted" && event.uid === event.entity
        && isTerminal(event.phase) && (context.posted === "" || context.posted === event.phase)
    )
  },
  actions: {
    rememberGrace: assigning(
      "Sets context.grace_s to event.grace_s.",
      {
        grace_s: ({ context, event }) => event.type === "podWorker.terminating" ? event.grace_s : context.grace_s
      }
    ),
    rememberPhase: assigning(
      "Sets context.posted to event.phase, if that is terminal.",
      {
        posted: ({ context, event }) =>
          event.type === "podStatus.posted" && isTerminal(event.phase) ? event.phase : context.posted
      }
    ),
    /** Only unmounting volumes separates terminated from finished; cgroups are not modelled. */
    finished: emit(({ context, event }) => ({ type: "podWorker.finished" as const, entity: event.entity,
      chart: "kubelet.podWorker", within_ms: context.limits.unmount_ms_max })),
    forget: assign({ grace_s: Infinity, posted: "" }),
    notePreemption: () => {},
    noteStatus: () => {},
    noteDeletion: () => {}
  }
}).createMachine({
  id: "kubelet.podWorker",
  meta: {
    terms: {
      terminal: `The phases "Succeeded" and "Failed".`
    }
  },
  context: ({ input }) => ({ limits: { ...limits, ...input?.limits }, grace_s: Infinity, posted: "" }),
  initial: "none",
  states: {
    none: {
      description: "The kubelet has no worker for this UID.",
      on: {
        "podWorker.started": "syncing",
        "podWorker.preempted": { guard: "hasVictims", actions: "notePreemption" },
        "podWorker.rejected": { target: "terminated", actions: "finished" },
        "podWorker.terminating": { target: "terminating", guard: "isForeign", actions: "rememberGrace" },
        "podWorker.terminated": { target: "terminated", actions: "finished" }
      }
    },
    syncing: {
      description: "The pod's containers are started, and restarted according to restartPolicy.",
      on: {
        "podWorker.terminating": { target: "terminating", guard: "graceIsLawful", actions: "rememberGrace" },
        "podStatus.posted": { guard: "phaseIsLive", actions: "noteStatus" }
      }
    },
    terminating: {
      description: "The pod's containers are being stopped. None is ever started again.",
      on: {
        "podWorker.terminating": { guard: "graceIsShorter", actions: "rememberGrace" },
        "podWorker.terminated": { target: "terminated", actions: "finished" },
        "podStatus.posted": { guard: "phaseIsLive", actions: "noteStatus" }
      }
    },
    terminated: {
      description: "The runtime reports no running container for the pod.",
      on: {
        "podWorker.finished": "finished",
        "podStatus.posted": { guard: "phaseIsFinal", actions: "rememberPhase" }
      }
    },
    finished: {
      description: "The pod's resources on the node are released, so its API object may be deleted.",
      on: {
        "podStatus.posted": { guard: "phaseIsFinal", actions: "rememberPhase" },
        "podStatus.deleted": { guard: "mayBeDeleted", actions: "noteDeletion" },
        "podWorker.forgotten": { target: "none", actions: "forget" }
      }
    }
  }
})
