/**
 * job: what one sync of a Job may write.
 *
 * States: idle, ignored, finished, finishing, terminating, running (initial: idle).
 * Time:   the back-off and activeDeadlineSeconds compare timestamps with the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/job/job_controller.go syncJob, syncOrphanPod, v1.36.
 */
import { setup } from "xstate"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { adoption, release as disowning } from "#model/controller/claims.ts"
import { due } from "#model/controllers/job/due.ts"
import { isFinished } from "#model/controllers/job/laws.ts"
import { decidedOutcome } from "#model/controllers/job/outcome.ts"
import {
  creation,
  release,
  removingRelease,
  scaleDown,
  termination,
  untracking
} from "#model/controllers/job/pod-rules.ts"
import { isExternallyManaged } from "#model/controllers/job/pods.ts"
import { statusWrite } from "#model/controllers/job/status-rules.ts"
import { claiming, terms, type View, type Write } from "#model/controllers/job/view.ts"
import { assignmentOf, type DescribedGuard, guardOf } from "#model/described.ts"
import type { Observed, Specification } from "#model/specification.ts"

type Event = Observed<View> | Write | { readonly type: "view.dropped" }

const guard = guardOf<View, Event>

const observes = (requires: string, holds: (view: View) => boolean): DescribedGuard<View, Event> =>
  guard({ applies: { requires, holds: (_, { view }: Observed<View>) => holds(view) } })

const chart = setup({
  types: { context: {} as View, events: {} as Event },
  guards: {
    hasOtherManager: observes("spec.managedBy names another controller", (view) =>
      isExternallyManaged(view.cached.owner)
    ),
    isFinished: observes("the Job is Complete or Failed", (view) => isFinished(view.cached.owner)),
    hasOutcome: observes(
      "the Job has an outcome other than a new CompletionsReached",
      ({ cached, now_ms }) => decidedOutcome(cached, now_ms) !== undefined
    ),
    isTerminating: observes("the Job has a deletionTimestamp", (view) => hasDeletionTimestamp(view.cached.owner)),
    adoptsOrphan: guard(adoption(claiming)),
    releasesPod: guard(disowning(claiming)),
    createsMissingPod: guard(creation),
    untracksSurplusPod: guard(untracking),
    deletesSurplusPod: guard(scaleDown),
    deletesActivePod: guard(termination),
    untracksRecordedPod: guard(release),
    releasesTerminatingPod: guard(removingRelease),
    reportsPods: guard(statusWrite)
  },
  actions: {
    observe: assignmentOf<View, Event>("Sets the context to event.view.", (_, { view }: Observed<View>) => view)
  }
}).createMachine({
  id: "decision",
  meta: { terms },
  context: {} as View,
  initial: "idle",
  states: {
    idle: {
      description: "No sync is deciding.",
      on: {
        "view.observed": [
          { guard: "hasOtherManager", target: "ignored", actions: "observe" },
          { guard: "isFinished", target: "finished", actions: "observe" },
          { guard: "hasOutcome", target: "finishing", actions: "observe" },
          { guard: "isTerminating", target: "terminating", actions: "observe" },
          { target: "running", actions: "observe" }
        ]
      }
    },
    ignored: {
      description: "Another controller manages the Job.",
      on: { "view.dropped": { target: "idle" } }
    },
    finished: {
      description: "The Job counts no more pods, so they only lose their finalizers.",
      on: { "finalizer.removed": { target: "finished" }, "view.dropped": { target: "idle" } }
    },
    finishing: {
      description: "The outcome is decided. The sync deletes the active pods, and counts all pods.",
      on: {
        "pod.adopted": { guard: "adoptsOrphan", target: "finishing" },
        "pod.released": { guard: "releasesPod", target: "finishing" },
        "pod.deleted": { guard: "deletesActivePod", target: "finishing" },
        "finalizer.removed": [
          { guard: "untracksRecordedPod", target: "finishing" },
          { guard: "releasesTerminatingPod", target: "finishing" }
        ],
        "status.written": { guard: "reportsPods", target: "finishing" },
        "view.dropped": { target: "idle" }
      }
    },
    terminating: {
      description: "The Job is being deleted. The sync counts its pods, and leaves them to the garbage collector.",
      on: {
        "finalizer.removed": { guard: "untracksRecordedPod", target: "terminating" },
        "status.written": { guard: "reportsPods", target: "terminating" },
        "view.dropped": { target: "idle" }
      }
    },
    running: {
      description: "The sync gives the Job the pods that it wants, which are none while it is suspended.",
      on: {
        "pod.adopted": { guard: "adoptsOrphan", target: "running" },
        "pod.released": { guard: "releasesPod", target: "running" },
        "pod.created": { guard: "createsMissingPod", target: "running" },
        "pod.deleted": { guard: "deletesSurplusPod", target: "running" },
        "finalizer.removed": [
          { guard: "untracksSurplusPod", target: "running" },
          { guard: "untracksRecordedPod", target: "running" },
          { guard: "releasesTerminatingPod", target: "running" }
        ],
        "status.written": { guard: "reportsPods", target: "running" },
        "view.dropped": { target: "idle" }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
