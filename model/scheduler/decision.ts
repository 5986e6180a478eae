/**
 * scheduler: what one scheduling cycle of a pod may write.
 *
 * States: idle, scheduling, skipping (initial: idle).
 * Time:   none.
 * Errors: a write that fails is no event of this chart. After a failed binding the pod is retried with a back-off.
 * Source: pkg/scheduler/schedule_one.go, framework/plugins and framework/preemption, v1.36.
 */
import { setup } from "xstate"
import { assignmentOf, guardOf } from "#model/described.ts"
import { bindingRules, type Preference, preferenceRules } from "#model/scheduler/binding-rules.ts"
import { due } from "#model/scheduler/due.ts"
import { deletionRules, statusRules } from "#model/scheduler/failure-rules.ts"
import { isWaiting, type View, type Write } from "#model/scheduler/view.ts"
import type { Observed, Specification } from "#model/specification.ts"

type Event = Observed<View> | Preference | Write | { readonly type: "view.dropped" }

const guard = guardOf<View, Event>

/** By the type of a write. */
export const rules = { "pod.bound": bindingRules, "status.written": statusRules, "victim.deleted": deletionRules }

const chart = setup({
  types: { context: {} as View, events: {} as Event },
  guards: {
    isWaiting: guard({
      isWaiting: {
        requires: "the pod in event.view is pending, is not terminating, has no gates, and names the default scheduler",
        holds: (_, { view }: Observed<View>) => isWaiting(view.pod)
      }
    }),
    prefersBestNode: guard(preferenceRules),
    passesFilters: guard(bindingRules),
    reportsTruly: guard(statusRules),
    preemptsCheaply: guard(deletionRules)
  },
  actions: {
    observe: assignmentOf<View, Event>("Sets the context to event.view.", (_, { view }: Observed<View>) => view)
  }
}).createMachine({
  id: "decision",
  context: {} as View,
  initial: "idle",
  states: {
    idle: {
      description: "No cycle is deciding.",
      on: {
        "view.observed": [
          { guard: "isWaiting", target: "scheduling", actions: "observe" },
          { target: "skipping", actions: "observe" }
        ]
      }
    },
    scheduling: {
      description: "The cycle binds the pod to a feasible node. If there is none, it reports that, and may preempt.",
      on: {
        "node.preferred": { guard: "prefersBestNode", target: "scheduling" },
        "pod.bound": { guard: "passesFilters", target: "scheduling" },
        "status.written": { guard: "reportsTruly", target: "scheduling" },
        "victim.deleted": { guard: "preemptsCheaply", target: "scheduling" },
        "view.dropped": { target: "idle" }
      }
    },
    skipping: {
      description: "The pod does not wait for this scheduler. The cycle writes nothing.",
      on: { "view.dropped": { target: "idle" } }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
