/**
 * What the taint eviction controller does with one pod on a Node that has NoExecute taints.
 *
 * States: idle, staying, leaving (initial: idle).
 * Time:   the pod's shortest tolerationSeconds, on the leader's monotonic clock. A new leader starts them again.
 * Errors: an eviction is tried five times, 10 ms apart.
 * Source: processPodOnNode, addConditionAndDeletePod; pkg/controller/tainteviction/taint_eviction.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition } from "#model/described.ts"
import type { Taint } from "#model/objects/node.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { toleratedSeconds, toleratesTaint } from "#model/objects/taints.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Timer {
  readonly started_ms: number
  readonly duration_ms: number
}

export interface View {
  readonly pod: Pod
  readonly taints: ReadonlyArray<Taint>
  readonly timer?: Timer | undefined
  readonly isMarked: boolean
  readonly now_ms: number
}

export type Write = { readonly type: "pod.marked"; readonly condition: PodCondition } | { readonly type: "pod.deleted" }

export const evictionReason = "DeletionByTaintManager"
const evictionMessage = "Taint manager: deleting due to NoExecute taint"

const mustLeave = ({ pod, taints }: View): boolean => toleratedSeconds(taints, pod.spec.tolerations) !== undefined

/** A taint that the pod does not tolerate ends its timer. */
const timerOf = ({ pod, taints, timer }: View): Timer | undefined => {
  const { tolerations = [] } = pod.spec
  return taints.every((taint) => tolerations.some((toleration) => toleratesTaint(toleration, taint)))
    ? timer
    : undefined
}

const due = (view: View): ReadonlyArray<Work<Write>> => {
  if (hasDeletionTimestamp(view.pod) || !mustLeave(view)) return []
  const keys = view.taints.map(({ key }) => key).join(", ")
  const detail = `it is still on ${view.pod.spec.nodeName}, whose NoExecute taints [${keys}] it does not tolerate`
  const timer = timerOf(view)
  const timed = timer && { from_ms: timer.started_ms + timer.duration_ms, timer_ms: timer.duration_ms }
  return [{ name: "eviction", write: "pod.deleted", detail, ...timed }]
}

const hasExpired: Condition<View, unknown> = {
  requires:
    "a taint matches no toleration, timer is absent, or now_ms is at least timer.started_ms + timer.duration_ms",
  holds: (view) => {
    const timer = timerOf(view)
    return timer === undefined || view.now_ms >= timer.started_ms + timer.duration_ms
  }
}

const chart = decisionChart<View, Write>({
  view: {
    pod: "The pod in the informer cache.",
    taints: "The NoExecute taints of its Node in the informer cache. The deletion of the Node does not change them.",
    timer: `It starts when the controller observes that the pod's stay is limited, and its duration is that limit. It is
      kept when the taints or the tolerations change, and is dropped when the stay is no longer limited. Kubernetes
      keeps it by the pod's name.`,
    isMarked: "True once this attempt has set the condition DisruptionTarget, or has found it set.",
    now_ms: "The Unix time on the controller's clock."
  },
  writes: {
    "pod.marked": "Reads the pod with that name from the API server, and patches event.condition into its status.",
    "pod.deleted": "Deletes the pod with that name, with its own grace period and without a precondition."
  },
  work: {
    eviction: `While the pod's stay is limited and it has no deletionTimestamp: at once if a taint matches no
      toleration, and otherwise from the end of the timer on.`
  },
  terms: {
    matches: `A toleration matches a taint if its effect is empty or the same, and one of these is true:
      - Its operator is Exists, and its key is empty or the same.
      - Its key and its value are the same.`,
    limited: `The stay is limited to 0 s if a taint matches no toleration. Otherwise the first matching toleration
      counts for each taint, and the limit is the least tolerationSeconds among those that have one, but at least 0.`
  },
  states: {
    leaving: {
      when: { requires: "the pod's stay is limited", holds: mustLeave },
      description:
        "The pod may not stay on its Node. The controller waits for the timer, marks the pod and deletes it.",
      allows: {
        "pod.marked": {
          marksExpiredPod: {
            hasExpired,
            namesItsCause: {
              requires: `event.condition is DisruptionTarget=True, with the reason ${evictionReason} and the message
                "${evictionMessage}"`,
              holds: (_, { condition: { message, reason, status, type } }) =>
                type === "DisruptionTarget" &&
                status === "True" &&
                reason === evictionReason &&
                message === evictionMessage
            }
          }
        },
        "pod.deleted": {
          deletesMarkedPod: {
            hasExpired,
            isMarked: { requires: "isMarked is true", holds: ({ isMarked }) => isMarked }
          }
        }
      }
    },
    staying: { description: "The pod tolerates every NoExecute taint without a limit. The controller writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
