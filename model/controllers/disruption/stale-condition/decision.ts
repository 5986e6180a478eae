/**
 * disruption: resets the condition DisruptionTarget of a pod that was marked for a disruption and then not deleted.
 *
 * States: idle, marked, unmarked (initial: idle).
 * Time:   2 minutes from the condition's lastTransitionTime, on the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/disruption/disruption.go syncStalePodDisruption, v1.36.
 */
import { decisionChart } from "#model/decision-chart.ts"
import { staleCondition_ms } from "#model/limits/controllers/disruption.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { isActive } from "#model/pod/phase.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly pod: Pod
}
export interface Write {
  readonly type: "condition.reset"
  readonly condition: PodCondition
}

export const targetOf = ({ status }: Pod): PodCondition | undefined =>
  status.conditions?.find(({ type }) => type === "DisruptionTarget")

const since_ms = (condition: PodCondition | undefined): number =>
  millisOf(condition?.lastTransitionTime ?? "1970-01-01T00:00:00Z")

const isMarked = ({ pod }: View): boolean =>
  targetOf(pod)?.status === "True" && targetOf(pod)!.reason !== "TerminationByKubelet" && isActive(pod)

const due = (view: View): ReadonlyArray<Work<Write>> => {
  if (!isMarked(view)) return []
  const from_ms = since_ms(targetOf(view.pod)) + staleCondition_ms
  return [{ name: "reset", write: "condition.reset", from_ms, detail: "it still has DisruptionTarget=True" }]
}

const chart = decisionChart<View, Write>({
  view: { pod: "The cached pod." },
  writes: {
    "condition.reset": `Updates the pod's status so that DisruptionTarget is event.condition, whose lastTransitionTime
      is the controller's clock.`
  },
  work: { reset: "In the state marked, from 2 minutes after the condition's lastTransitionTime." },
  states: {
    marked: {
      when: {
        requires: `DisruptionTarget is True with another reason than TerminationByKubelet, and the pod is neither
          terminating nor Succeeded nor Failed`,
        holds: isMarked
      },
      description: "A client has announced the pod's deletion. The sync waits for it, and then withdraws the mark.",
      allows: {
        "condition.reset": {
          resetsStaleCondition: {
            isFalse: {
              requires: "event.condition has the status False",
              holds: (_, { condition }) => condition.status === "False"
            },
            isStale: {
              requires: "the lastTransitionTime of event.condition is at least 2 minutes after the former one",
              holds: ({ pod }, { condition }) => since_ms(condition) - since_ms(targetOf(pod)) >= staleCondition_ms
            }
          }
        }
      }
    },
    unmarked: { description: "The sync writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
