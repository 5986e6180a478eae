/**
 * How the cluster autoscaler finds a Node unneeded, drains it and removes its machine.
 *
 * States: idle, draining, kept (initial: idle). The chart node-group.node has the time for which a Node is unneeded.
 * Time:   a Node is drained once every pass has found it unneeded for 60 s. Its pods are evicted 5 s after the taint,
 *         again every 10 s for 120 s, and get 600 s to stop.
 * Errors: a failed request ends the drain, except that an eviction is repeated. A later pass removes the taint.
 * Source: kubernetes/autoscaler cluster-autoscaler core/scaledown (eligibility, actuation), simulator/drain.go,
 *         2026-08.
 * Deviates: One Node is drained at a time. A drain is due only if the Node's pods are plain and fit one other Node.
 * (row scale-down-pace)
 */
import { controllerOf } from "#model/controller.ts"
import {
  isDaemon,
  isWaiting,
  needsOnlyResources,
  placementTerms,
  usedOn
} from "#model/controllers/node-group/placement.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { allows, type Rule } from "#model/described.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import type { InstanceGroup } from "#model/objects/cloud.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { heldRequestsOf } from "#model/objects/pod/resize.ts"
import { isOver } from "#model/pod/phase.ts"
import { add, allocatableOf, fits, isReady, matchesSelector, nodeOf } from "#model/scheduler/fit.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Eviction {
  readonly pod: string
  readonly at_ms: number
  readonly isAccepted: boolean
}
export interface Drain {
  readonly node: string
  readonly began_ms: number
  readonly isTainted: boolean
  readonly hasFailed: boolean
  readonly evictions: ReadonlyArray<Eviction>
}
export interface View {
  readonly node: Node
  readonly instance?: { readonly id: string; readonly group: InstanceGroup } | undefined
  readonly nodes: ReadonlyArray<Node>
  readonly pods: ReadonlyArray<Pod>
  readonly budgets: ReadonlyArray<PodDisruptionBudget>
  readonly scaledUp_ms?: number | undefined
  readonly drain?: Drain | undefined
  readonly now_ms: number
}
interface TaintsWrite {
  readonly type: "taints.written"
  readonly taints: ReadonlyArray<Taint>
}
interface PodEviction {
  readonly type: "pod.evicted"
  readonly pod: string
}
export type Write =
  | { readonly type: "node.foundUnneeded" }
  | TaintsWrite
  | PodEviction
  | { readonly type: "instance.deleted"; readonly id: string }
  | { readonly type: "drain.abandoned" }

const isOwn = ({ key }: Taint): boolean => key === limits.toBeDeletedTaint
export const isToBeDeleted = ({ spec }: Node): boolean => spec.taints?.some(isOwn) === true
const otherTaints = ({ spec }: Node): ReadonlyArray<Taint> => (spec.taints ?? []).filter((taint) => !isOwn(taint))

const movingPods = ({ node, pods }: View): ReadonlyArray<Pod> =>
  pods.filter((pod) => nodeOf(pod) === node.metadata.name && !isOver(pod) && !isDaemon(pod))
const otherNodes = ({ node, nodes }: View): ReadonlyArray<Node> =>
  nodes.filter((other) => other.metadata.name !== node.metadata.name && isReady(other))
const blocks = ({ metadata, spec, status }: PodDisruptionBudget, pod: Pod): boolean =>
  status.disruptionsAllowed === 0 &&
  metadata.namespace === pod.metadata.namespace &&
  matchesSelector(spec.selector, pod)

const isRemovable: Rule<View, unknown> = {
  hasSpareMachine: {
    requires: "instance is present, and its group's size is above size_min",
    holds: ({ instance }) => instance !== undefined && instance.group.size > instance.group.size_min
  },
  isReady: { requires: "node has Ready=True", holds: ({ node }) => isReady(node) },
  isUnderutilized: {
    requires: "the unfinished pods on node request less than half of its allocatable cpu, and of its memory",
    holds: ({ node, pods }) => {
      const used = usedOn(node, pods)
      const share = (resource: string): number => (used.get(resource) ?? 0) / (allocatableOf(node)[resource] ?? 0)
      return Math.max(share("cpu"), share("memory")) < limits.utilization_max
    }
  },
  podsMayLeave: {
    requires: "each moving pod has a controller, and no budget that selects it has status.disruptionsAllowed 0",
    holds: (view) =>
      movingPods(view).every((pod) => controllerOf(pod) !== undefined && !view.budgets.some((one) => blocks(one, pod)))
  },
  podsFitElsewhere: {
    requires: "each moving pod fits another Node that has Ready=True",
    holds: (view) =>
      movingPods(view).every((pod) => otherNodes(view).some((other) => fits(pod, other, usedOn(other, view.pods))))
  }
}

const findsUnneededNode: Rule<View, unknown> = {
  ...isRemovable,
  followsNoScaleUp: {
    requires: "scaledUp_ms is absent, or at least 60 s before now_ms",
    holds: ({ now_ms, scaledUp_ms = -Infinity }) => now_ms - scaledUp_ms >= limits.delayAfterAdd_ms
  },
  isOnlyDrain: { requires: "drain is absent", holds: ({ drain }) => drain === undefined }
}

const elapsed_ms = ({ drain, now_ms }: View): number => now_ms - (drain?.began_ms ?? now_ms)
const isTainted = { requires: "drain.isTainted is true", holds: ({ drain }: View) => drain?.isTainted === true }

const evictsMovingPod: Rule<View, PodEviction> = {
  isTainted,
  hasSettled: {
    requires: "now_ms is at least 5 s after drain.began_ms",
    holds: (view) => elapsed_ms(view) >= limits.taintSettles_ms
  },
  isReplaced: {
    requires: "event.pod is the key of a moving pod that has a controller",
    holds: (view, { pod: key }) => movingPods(view).some((pod) => keyOf(pod) === key && controllerOf(pod) !== undefined)
  },
  isPaced: {
    requires: `the pod's last entry in drain.evictions, if any, was not accepted, is at least 10 s old, and is within
      120 s of the drain's first eviction`,
    holds: ({ drain, now_ms }, { pod }) => {
      const last = drain?.evictions.findLast((eviction) => eviction.pod === pod)
      if (last === undefined) return true
      const isWithinLimit = last.at_ms - drain!.evictions[0]!.at_ms <= limits.eviction_ms_max
      return !last.isAccepted && now_ms - last.at_ms >= limits.evictionRetry_ms && isWithinLimit
    }
  }
}

const givesUpForCause: Rule<View, unknown> = {
  hasCause: {
    requires: `one of these is true:
      - drain.hasFailed is true.
      - A moving pod has no controller.
      - The last eviction was not accepted, and the drain is at least 115 s old.
      - The drain is at least 605 s old`,
    holds: (view) =>
      view.drain?.hasFailed === true ||
      movingPods(view).some((pod) => controllerOf(pod) === undefined) ||
      elapsed_ms(view) >=
        limits.taintSettles_ms +
          (view.drain?.evictions.at(-1)?.isAccepted === false
            ? limits.eviction_ms_max - limits.evictionRetry_ms
            : limits.grace_ms_max)
  }
}

const fitsOneNode = (view: View, moving: ReadonlyArray<Pod>): boolean =>
  view.pods.every(needsOnlyResources) &&
  otherNodes(view).some((other) => {
    const used = usedOn(other, view.pods)
    return moving.every((pod) => {
      const isTaken = fits(pod, other, used)
      add(used, heldRequestsOf(pod), 1)
      return isTaken
    })
  })

const isDraining = ({ drain, node }: View): boolean => drain?.node === node.metadata.name

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { drain, instance, node, nodes, pods, scaledUp_ms } = view
  const moving = movingPods(view)
  if (isDraining(view)) {
    const isStopping = moving.some(({ metadata }) => metadata.deletionTimestamp !== undefined)
    const timer_ms = limits.taintSettles_ms + limits.eviction_ms_max + (isStopping ? limits.grace_ms_max : 0)
    return [{ name: "removal", write: "instance.deleted", timer_ms, detail: "its drain has not ended" }]
  }
  if (drain !== undefined || instance === undefined || pods.some(isWaiting)) return []
  if (isToBeDeleted(node)) {
    return [{ name: "untainting", write: "taints.written", detail: "it has the autoscaler's taint without a drain" }]
  }
  if (nodes.some(isToBeDeleted) || !allows(isRemovable, view, undefined)) return []
  if (moving.length > 0 && !fitsOneNode(view, moving)) return []
  const timer_ms = limits.unneeded_ms
  const delayed = scaledUp_ms !== undefined && { from_ms: scaledUp_ms + limits.delayAfterAdd_ms + timer_ms }
  return [
    { name: "drain", write: "taints.written", timer_ms, ...delayed, detail: "it is unneeded, but is not drained" }
  ]
}

const chart = decisionChart<View, Write>({
  view: {
    node: "The Node in the informer cache. Before it changes the taints, the autoscaler reads it from the API server.",
    instance: "The id of the running instance with the Node's name, and its group, as the cloud last listed them.",
    nodes: "The Nodes in the informer cache.",
    pods: "The pods in the informer cache. A drain lists those of its Node from the API server.",
    budgets: "The PodDisruptionBudgets in the informer cache.",
    scaledUp_ms: "When the autoscaler last requested a scale-up of any group.",
    drain: `The drain in progress: its Node's name, when it began, whether the Node has been tainted, whether a request
      or call other than an eviction has failed, and its evictions so far, each with the pod's key, its time and
      outcome.`,
    now_ms: "The Unix time on the autoscaler's clock."
  },
  writes: {
    "node.foundUnneeded": "Starts the Node's 60 s of being unneeded, or at their end begins its drain.",
    "taints.written": "Patches the Node's spec.taints to event.taints, with the resourceVersion of node.",
    "pod.evicted": "Requests the eviction of the pod with the key event.pod.",
    "instance.deleted":
      "Asks the cloud to delete the instance with event.id, once the evicted pods are gone or finished.",
    "drain.abandoned": "Ends the drain, and keeps the machine."
  },
  work: {
    drain: `All of these have been true for 60 s:
      - There is no drain, no waiting pod and no Node with the taint.
      - The Node meets the conditions for node.foundUnneeded.
      - It has no moving pod. Or every pod is plain or a DaemonSet's, and one other ready Node takes all its moving
        pods.`,
    removal: `While the Node is drained: after 125 s, or 725 s if a moving pod is terminating. Abandoning the drain also
      settles it.`,
    untainting: "While the Node has the taint and instance is present, and there is no drain and no waiting pod."
  },
  terms: {
    ...placementTerms,
    "the taint": `The taint ${limits.toBeDeletedTaint} with the effect NoSchedule.`,
    "moving pod": "A pod on the Node that is not finished and is no DaemonSet's."
  },
  states: {
    draining: {
      when: { requires: "drain.node is the Node's name", holds: isDraining },
      description: "The autoscaler taints the Node, evicts its pods, and then deletes its instance.",
      allows: {
        "taints.written": {
          addsTaint: {
            addsOnlyIt: {
              requires: "event.taints are the other taints of node, followed by the taint",
              holds: ({ node }, { taints }) =>
                equal(taints.slice(0, -1), otherTaints(node)) &&
                taints.slice(-1).some((one) => isOwn(one) && one.effect === "NoSchedule")
            }
          }
        },
        "pod.evicted": { evictsMovingPod },
        "instance.deleted": {
          deletesDrainedInstance: {
            isTainted,
            isOwn: { requires: "event.id is instance.id", holds: ({ instance }, { id }) => id === instance?.id }
          }
        },
        "drain.abandoned": { givesUpForCause }
      }
    },
    kept: {
      description: "The Node is not being drained.",
      allows: {
        "node.foundUnneeded": { findsUnneededNode },
        "taints.written": {
          removesLeftoverTaint: {
            isRunning: { requires: "instance is present", holds: ({ instance }) => instance !== undefined },
            removesOnlyIt: {
              requires: "event.taints are those of node without the taint",
              holds: ({ node }, { taints }) => equal(taints, otherTaints(node))
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
