/**
 * pod-gc: what one pass of the pod garbage collector may write for one pod, and what it owes.
 *
 * States: idle, orphaned, abandoned, kept (initial: idle).
 * Time:   a pass follows 20 s after the last one. A Node is in quarantine for 40 s after a pass has first missed it.
 * Errors: a write that fails is no event of this chart. A later pass tries again, after another quarantine.
 * Source: pkg/controller/podgc/gc_controller.go gc, v1.36.
 * Deviates: The specification allows, and does not require, the collection of a pod on an out-of-service Node and of
 * terminal pods beyond the threshold. It does not order those, where Kubernetes takes evicted and then old pods first.
 * No property sees this, because these rules only check the simulator, and do not decide what it does.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition, Rule } from "#model/described.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { outOfService } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly pod: Pod
  readonly node: Node | null
  readonly isNodeGone: boolean
  readonly exceedsThreshold: boolean
  readonly hasMarked: boolean
}
interface Marking {
  readonly type: "pod.failed"
  readonly hasCondition: boolean
}
export type Write = Marking | { readonly type: "pod.deleted" }

const isBound = ({ spec }: Pod): boolean => (spec.nodeName ?? "") !== ""

const isOrphaned = ({ isNodeGone, node, pod }: View): boolean => isBound(pod) && node === null && isNodeGone

const isOutOfService = ({ spec, status }: Node): boolean =>
  !isTrue(status.conditions, "Ready") && spec.taints?.some(({ key }) => key === outOfService) === true

const isAbandoned = ({ exceedsThreshold, node, pod }: View): boolean =>
  (isOver(pod) && exceedsThreshold) ||
  (hasDeletionTimestamp(pod) && (!isBound(pod) || (node !== null && isOutOfService(node))))

export const isCollectable = (view: View): boolean => isOrphaned(view) || isAbandoned(view)

const isUnfinished: Condition<View, Marking> = {
  requires: "the pod is neither Succeeded nor Failed",
  holds: ({ pod }) => !isOver(pod)
}

const deletion: Rule<View, Write> = {
  isTerminal: {
    requires: "the pod is Succeeded or Failed, or hasMarked is true",
    holds: ({ hasMarked, pod }) => hasMarked || isOver(pod)
  }
}

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { pod } = view
  if (!isOrphaned(view) && (isBound(pod) || !hasDeletionTimestamp(pod))) return []
  const why = isBound(pod) ? `its Node ${pod.spec.nodeName} does not exist` : "it is terminating and has no node"
  if (!isOver(pod))
    return [{ name: "marking", write: "pod.failed", detail: `it is ${pod.status.phase}, although ${why}` }]
  if (pod.metadata.deletionGracePeriodSeconds === 0) return []
  return [{ name: "deletion", write: "pod.deleted", detail: `it has not been force-deleted, although ${why}` }]
}

const chart = decisionChart<View, Write>({
  view: {
    pod: "The cached pod, as of the beginning of the pass.",
    node: "The cached Node with its nodeName, or null.",
    isNodeGone: `True if the cache lacked that Node in a pass at least 40 s ago, no pass has checked it since, and this
      pass has read it from the API server and got NotFound.`,
    exceedsThreshold: "True if more cached pods are Succeeded or Failed than a positive --terminated-pod-gc-threshold.",
    hasMarked: "True if this pass has set the pod's phase to Failed."
  },
  writes: {
    "pod.failed": `Patches the pod's phase to Failed, with its uid as a precondition. With event.hasCondition it also
      sets the condition DisruptionTarget to True, with the reason DeletionByPodGC.`,
    "pod.deleted": "Deletes the pod by its name, with a grace period of 0."
  },
  work: {
    marking: `The pod is orphaned, or has a deletionTimestamp and no nodeName, and is neither Succeeded nor Failed. The
      deadline allows for the quarantine and two passes.`,
    deletion: "The same for a Succeeded or Failed pod, unless its deletionGracePeriodSeconds is 0."
  },
  states: {
    orphaned: {
      when: { requires: "the pod has a nodeName, node is null, and isNodeGone is true", holds: isOrphaned },
      description: "No kubelet is left to end the pod. The pass marks it as disrupted and Failed, and deletes it.",
      allows: {
        "pod.failed": {
          marksOrphan: {
            isUnfinished,
            hasCondition: { requires: "event.hasCondition is true", holds: (_, { hasCondition }) => hasCondition }
          }
        },
        "pod.deleted": { deletesTerminalPod: deletion }
      }
    },
    abandoned: {
      when: {
        requires: `the pod is Succeeded or Failed, and exceedsThreshold is true; or it has a deletionTimestamp, and
          either no nodeName or a node that is not Ready and has the taint node.kubernetes.io/out-of-service`,
        holds: isAbandoned
      },
      description: "No other component will remove the pod. The pass marks it as Failed, and deletes it.",
      allows: {
        "pod.failed": {
          marksAbandonedPod: {
            isUnfinished,
            lacksCondition: { requires: "event.hasCondition is false", holds: (_, { hasCondition }) => !hasCondition }
          }
        },
        "pod.deleted": { deletesTerminalPod: deletion }
      }
    },
    kept: { description: "The pass leaves the pod alone." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
