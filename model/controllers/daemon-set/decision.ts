/**
 * daemon-set: what one sync decides. It first gives each node the right number of pods, and continues the rolling
 * update only when that needs no write.
 *
 * States: idle, managing, updating (initial: idle).
 * Time:   the deletion of a node's failed pods backs off from 1 s to 15 min, on the controller's clock.
 * Errors: a write that fails changes no decision. The next sync decides again.
 * Source: pkg/controller/daemon/daemon_controller.go updateDaemonSet, manage; update.go rollingUpdate, v1.36.
 */
import { setup } from "xstate"
import {
  backOffsAfter,
  type Creation,
  type Decision,
  type Deletion,
  duplicateDeletion,
  finishedDeletion,
  firstCreation,
  hasOpenStep,
  isUpdateBlocked,
  managing,
  misplacedDeletion,
  outdatedDeletion,
  rolling,
  supersededDeletion,
  surgeCreation,
  terms
} from "#model/controllers/daemon-set/rules.ts"
import { assignmentOf, type Condition, guardOf } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"

type Event = Judged<EventOf<"daemonSet">>
type Observed = Extract<Event, { readonly type: "daemonSet.observed" }>

const guard = guardOf<Decision, Event>
const assignment = assignmentOf<Decision, Event>
const isManaged: Condition<Decision, Event> = {
  requires:
    "no guard of the state managing allows a step for the DaemonSet beyond context.creations and " +
    "context.deletions, with context.backOffs at event.clock_ms",
  holds: (context, { clock_ms }) => !hasOpenStep(managing, context, clock_ms)
}
const mustUpdate = ({ creations, deletions, view }: Decision): boolean =>
  view.updateStrategy === "RollingUpdate" && creations.length + deletions.length === 0

const nothingObserved: Decision = {
  view: { observedGeneration: 0, updateStrategy: "OnDelete", maxSurge: 0, maxUnavailable: 0, nodes: [], pods: [] },
  creations: [],
  deletions: [],
  backOffs: []
}

export const decision = setup({
  types: { context: {} as Decision, events: {} as Event },
  guards: {
    createsMissingPod: guard(firstCreation),
    deletesMisplacedPod: guard(misplacedDeletion),
    deletesFinishedPod: guard(finishedDeletion),
    deletesDuplicatePod: guard(duplicateDeletion),
    deletesSupersededPod: guard(supersededDeletion),
    createsSurgePod: guard(surgeCreation),
    deletesOutdatedPod: guard(outdatedDeletion),
    isManaged: guard({
      isManaged,
      needsNoUpdate: {
        requires: "the sync has chosen a step, or the updateStrategy is OnDelete",
        holds: (context) => !mustUpdate(context)
      }
    }),
    mayUpdate: guard({
      isManaged,
      mustUpdate: {
        requires: "the sync has chosen no step, and the updateStrategy is RollingUpdate",
        holds: mustUpdate
      }
    }),
    isUpdated: guard({
      isComplete: {
        requires:
          "no guard of the state updating allows a step for the DaemonSet beyond context.creations and " +
          "context.deletions at event.clock_ms, or maxSurge is positive and a deleted node has only an outdated pod",
        holds: (context, { clock_ms }: Event) =>
          isUpdateBlocked(context.view) || !hasOpenStep(rolling, context, clock_ms)
      }
    })
  },
  actions: {
    observe: assignment(
      "Sets context.view to event.view, and empties context.creations and context.deletions.",
      (_, { view }: Observed) => ({ view, creations: [], deletions: [] })
    ),
    chooseCreation: assignment("Adds event.node to context.creations.", ({ creations }, { node }: Creation) => ({
      creations: [...creations, node]
    })),
    chooseDeletion: assignment("Adds event.pod to context.deletions.", ({ deletions }, { pod }: Deletion) => ({
      deletions: [...deletions, pod]
    })),
    backOff: assignment(
      `For a Failed pod, stores event.clock_ms and a delay for its node in context.backOffs. The delay
      doubles up to failedPodBackoff_max_ms. It is failedPodBackoff_ms at first, for another observedGeneration, and
      after more than twice the maximum.`,
      (context, event: Deletion) => ({ backOffs: backOffsAfter(context, event) })
    )
  }
}).createMachine({
  id: "decision",
  meta: { terms },
  context: nothingObserved,
  initial: "idle",
  states: {
    idle: {
      description: "No sync is deciding.",
      on: {
        "daemonSet.observed": { target: "managing", actions: "observe" }
      }
    },
    managing: {
      description:
        "Eligible nodes without a pod get one. Misplaced, finished, duplicate and superseded pods are deleted.",
      on: {
        "daemonSet.creationChosen": { guard: "createsMissingPod", actions: "chooseCreation" },
        "daemonSet.deletionChosen": [
          { guard: "deletesMisplacedPod", actions: "chooseDeletion" },
          { guard: "deletesFinishedPod", actions: ["chooseDeletion", "backOff"] },
          { guard: "deletesDuplicatePod", actions: "chooseDeletion" },
          { guard: "deletesSupersededPod", actions: "chooseDeletion" }
        ],
        "daemonSet.updateBegan": { guard: "mayUpdate", target: "updating" },
        "daemonSet.decided": { guard: "isManaged", target: "idle" }
      }
    },
    updating: {
      description: "Outdated pods are replaced on any nodes, as far as maxUnavailable or maxSurge allows.",
      on: {
        "daemonSet.creationChosen": { guard: "createsSurgePod", actions: "chooseCreation" },
        "daemonSet.deletionChosen": { guard: "deletesOutdatedPod", actions: "chooseDeletion" },
        "daemonSet.decided": { guard: "isUpdated", target: "idle" }
      }
    }
  }
})
