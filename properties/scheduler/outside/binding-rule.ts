/** The form of the properties that check each binding against one filter. */
import type { Pod } from "#model/objects/pod.ts"
import { nodeOf } from "#model/scheduler/fit.ts"
import type { History } from "#properties/history.ts"
import { always, type Always, type Checked, type Invariants } from "#properties/property.ts"
import type { Need } from "#properties/required-events.ts"
import { Constraints } from "#properties/scheduler/outside/constraints.ts"
import { bindingAt, type Decision, isBinding } from "#properties/scheduler/outside/decisions.ts"
import { SchedulerRequests } from "#properties/scheduler/outside/requests.ts"

interface BindingRule {
  readonly id: string
  readonly says: string
  readonly invariants: Invariants
  /** The resources that it reads beside pods and nodes. */
  readonly needs?: ReadonlyArray<Need>
  /** False if the filter has nothing to decide, so that the binding is no case. */
  readonly appliesTo?: (pod: Pod, history: History) => boolean
  /** A string completes "was bound to NODE, …". */
  readonly check: (binding: Decision, history: History) => Checked
}

export const bindingRule = ({ appliesTo, check, needs = [], ...rest }: BindingRule): Always =>
  always({
    ...rest,
    each: "pods.updated",
    needs: ["nodes", "times", ...needs],
    optional: ["leases"],
    uses: [Constraints, SchedulerRequests],
    while: (pod, { history, line }) => isBinding(history, line) && appliesTo?.(pod, history) !== false,
    check: (pod, { history, line }) => {
      const result = check(bindingAt(history, line)!, history)
      return typeof result === "string" ? `was bound to ${nodeOf(pod)}, ${result}` : result
    }
  })
