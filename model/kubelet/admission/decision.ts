/**
 * Whether a kubelet admits a pod that is bound to its node, or that a manifest on its disk describes.
 *
 * States: idle, deciding (initial: idle). The chart kubelet.podWorker has what follows.
 * Time:   the kubelet decides as soon as it observes the pod, and again after each of its restarts.
 * Errors: a rejected pod gets the phase Failed, with the reason and the message of the rejection.
 * Source: HandlePodAdditions in pkg/kubelet/kubelet.go; lifecycle/predicate.go; eviction/eviction_manager.go Admit;
 *         preemption/preemption.go; nodeshutdown/nodeshutdown_manager_linux.go; sysctl/allowlist.go; v1.36.
 * Deviates: The rules leave out AppArmor. They allow a rejection for a NoExecute taint or a host
 * port, and do not require it. Of several reasons that are true, they allow any. No property sees this, because these
 * rules only check the kubelet, and change no run.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import type { FixedRejectionReason } from "#model/kubelet/admission/reasons.ts"
import { maxPods } from "#model/limits/kubelet.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical, isStatic } from "#model/objects/pod/static.ts"
import { withDots } from "#model/objects/pod/sysctls.ts"
import { amountsOf, requestsOf } from "#model/objects/requests.ts"
import { isExtended } from "#model/objects/resource-names.ts"
import { memoryPressureKey, toleratesTaint } from "#model/objects/taints.ts"
import { isOver } from "#model/pod/phase.ts"
import { selectsNode } from "#model/scheduler/fit.ts"
import { collide } from "#model/scheduler/inter-pod-constraints.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly pod: Pod
  readonly node?: Node | undefined
  readonly allocatable?: Readonly<Record<string, string>> | undefined
  readonly others: ReadonlyArray<Pod>
  readonly pressures: ReadonlyArray<string>
  readonly isShuttingDown: boolean
  readonly isFreeingCapacity: boolean
  readonly allowedSysctls?: ReadonlyArray<string> | undefined
}
interface Rejection {
  readonly type: "pod.rejected"
  readonly reason?: string | undefined
  readonly message?: string | undefined
}
export type Write = { readonly type: "pod.admitted" } | Rejection

const usedBy = (pods: ReadonlyArray<Pod>, resource: string): number =>
  pods.reduce((sum, { spec }) => sum + (requestsOf(spec)[resource] ?? 0), 0)

const capacityOf = ({ allocatable = {} }: View, resource: string): number =>
  amountsOf(allocatable)[resource] ?? (isExtended(resource) ? Infinity : 0)

const shortfalls = (view: View, beside = view.others): ReadonlyArray<string> =>
  Object.entries(requestsOf(view.pod.spec))
    .filter(([resource, amount]) => amount > 0 && amount + usedBy(beside, resource) > capacityOf(view, resource))
    .map(([resource]) => resource)

const memoryPressure = { key: memoryPressureKey, effect: "NoSchedule" } as const

const isBarredByPressure = ({ pod, pressures }: View): boolean => {
  const toleratesMemory =
    pod.status.qosClass !== "BestEffort" || pod.spec.tolerations?.some((one) => toleratesTaint(one, memoryPressure))
  return !isCritical(pod) && pressures.some((type) => type !== "MemoryPressure" || toleratesMemory !== true)
}

const isBarredByTaint = ({ node, pod }: View): boolean =>
  !isStatic(pod) &&
  (node?.spec.taints ?? []).some(
    (taint) => taint.effect === "NoExecute" && pod.spec.tolerations?.some((one) => toleratesTaint(one, taint)) !== true
  )

const hasForbiddenSysctl = ({ allowedSysctls = [], pod }: View): boolean => {
  const isAllowed = (name: string): boolean =>
    allowedSysctls.some((pattern) => (pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern))
  return (pod.spec.securityContext?.sysctls ?? []).some(({ name }) => !isAllowed(withDots(name)))
}

const systemKey = "kubernetes.io/os"

/** The systems that the kubelet may run on. Empty if that is unknown. */
const systemsOf = ({ node }: View): ReadonlyArray<string> =>
  [node?.metadata.labels?.[systemKey] ?? "", node?.status.nodeInfo?.operatingSystem ?? ""].filter((name) => name !== "")

const mayBeOtherSystem = (view: View, name: string | undefined): boolean =>
  name !== undefined && (systemsOf(view).length === 0 || systemsOf(view).some((system) => system !== name))

const mayBeOwnSystem = (view: View, name: string | undefined): boolean =>
  name === undefined || systemsOf(view).length === 0 || systemsOf(view).includes(name)

const selectsNodes = ({ spec }: Pod): boolean =>
  spec.nodeSelector !== undefined || spec.affinity?.nodeAffinity !== undefined

const isTrueOf: Readonly<Record<FixedRejectionReason, (view: View) => boolean>> = {
  Evicted: isBarredByPressure,
  UnexpectedAdmissionError: (view) =>
    isCritical(view.pod) && shortfalls(view, view.others.filter(isCritical)).length > 0,
  NodeAffinity: ({ node, pod }) => (node === undefined ? selectsNodes(pod) : !selectsNode(pod, node)),
  NodePorts: ({ others, pod }) => others.some((other) => collide(pod, other)),
  PodOSNotSupported: (view) => mayBeOtherSystem(view, view.pod.spec.os?.name),
  PodOSSelectorNodeLabelDoesNotMatch: (view) => mayBeOtherSystem(view, view.pod.metadata.labels?.[systemKey]),
  SysctlForbidden: hasForbiddenSysctl,
  TaintToleration: isBarredByTaint,
  NodeShutdown: ({ isShuttingDown }) => isShuttingDown
}

/** Every reason for which the kubelet may reject the pod. */
const reasonsFor = (view: View): ReadonlyArray<string> => [
  ...(isCritical(view.pod) ? [] : shortfalls(view).map((resource) => `OutOf${resource}`)),
  ...Object.entries(isTrueOf).flatMap(([reason, isTrue]) => (isTrue(view) ? [reason] : []))
]

const admitsFittingPod: Rule<View, unknown> = {
  fitsResources: {
    requires: "allocatable is absent, or the pod lacks no resource",
    holds: (view) => view.allocatable === undefined || shortfalls(view).length === 0
  },
  respectsMaxPods: {
    requires: `others has fewer than ${maxPods} pods`,
    holds: ({ others }) => others.length < maxPods
  },
  matchesNode: {
    requires: "node is absent, or its name and labels match the pod's nodeSelector and required node affinity",
    holds: ({ node, pod }) => node === undefined || selectsNode(pod, node)
  },
  toleratesPressure: { requires: "no pressure bars the pod", holds: (view) => !isBarredByPressure(view) },
  hasAllowedSysctls: {
    requires: "allowedSysctls allows each of the pod's sysctls",
    holds: (view) => !hasForbiddenSysctl(view)
  },
  hasOwnSystemLabel: {
    requires: "the pod's label kubernetes.io/os is absent, or may be the node's system",
    holds: (view) => mayBeOwnSystem(view, view.pod.metadata.labels?.[systemKey])
  },
  hasOwnSystem: {
    requires: "the pod's spec.os is absent, or its name may be the node's system",
    holds: (view) => mayBeOwnSystem(view, view.pod.spec.os?.name)
  },
  isNotShuttingDown: { requires: "isShuttingDown is false", holds: ({ isShuttingDown }) => !isShuttingDown }
}

const rejectsForCause: Rule<View, Rejection> = {
  sparesFinishedPod: {
    requires: "event.reason is absent, or the pod is neither Succeeded nor Failed: a finished pod needs no admission",
    holds: ({ pod }, { reason }) => reason === undefined || !isOver(pod)
  },
  hasTrueReason: {
    requires: `event.reason is true of the pod. Without event.reason, one of these is true:
      - Evicted: a pressure bars the pod.
      - OutOfRESOURCE: the pod lacks that resource, and is not critical.
      - UnexpectedAdmissionError: the pod is critical, and would lack a resource even beside only the critical ones of
        others.
      - NodeAffinity: node does not match the pod, or is absent while the pod selects nodes.
      - NodeShutdown: isShuttingDown is true.
      - NodePorts: one of others has one of the pod's host ports.
      - PodOSNotSupported: the pod has spec.os, and the node's system may have another name.
      - PodOSSelectorNodeLabelDoesNotMatch: the same for the pod's label kubernetes.io/os.
      - SysctlForbidden: allowedSysctls does not allow one of the pod's sysctls.
      - TaintToleration: the pod is not static, and does not tolerate a NoExecute taint of node`,
    holds: (view, { reason }) => reasonsFor(view).some((valid) => valid === (reason ?? valid))
  },
  givesNumbers: {
    requires: `event.message is absent; or for Evicted it ends with "The node had condition: [PRESSURES]. ", in any
      order, and for OutOfRESOURCE with "used: USED, capacity: CAPACITY", which are the requests of others and the
      allocatable amount`,
    holds: (view, { message, reason = "" }) => {
      if (message === undefined) return true
      if (reason === "Evicted") {
        const named = /The node had condition: \[(.*)\]\. $/.exec(message)?.[1]
        return named?.split(" ").toSorted().join() === view.pressures.toSorted().join()
      }
      const resource = reason.slice("OutOf".length)
      const numbers = `, used: ${usedBy(view.others, resource)}, capacity: ${capacityOf(view, resource)}`
      return !reason.startsWith("OutOf") || message.endsWith(numbers)
    }
  }
}

const due = ({ isFreeingCapacity, pod }: View): ReadonlyArray<Work<Write>> =>
  isOver(pod) || isFreeingCapacity
    ? []
    : [{ name: "decision", write: "pod.admitted", detail: "it is neither admitted nor rejected" }]

const chart = decisionChart<View, Write>({
  view: {
    pod: "The pod, for which this kubelet process has no worker yet.",
    node: `The kubelet's Node in its informer cache. Before it rejects a pod for NodeAffinity, it reads the Node from
      the API server. Absent if it has none, and then it uses the Node that it would register.`,
    allocatable: "The node's allocatable resources. Absent if only the kubelet's own configuration has them.",
    others: `The other pods that it has admitted or found running, until they have stopped or are removed from the API.
      A pod that it has preempted for this one counts only for one and a half grace periods, or for killWait_min_s.`,
    pressures: "The node's true conditions among MemoryPressure, DiskPressure and PIDPressure, in that order.",
    isShuttingDown: "True once a graceful shutdown of the node has begun.",
    isFreeingCapacity: "True while it terminates a pod, for which a critical pod may be waiting.",
    allowedSysctls: `The safe sysctls, and the kubelet's allowedUnsafeSysctls. Each is a name with dots, or a prefix
      that ends in "*". Absent equals empty.`
  },
  writes: {
    "pod.admitted": "Starts a worker for the pod.",
    "pod.rejected": `Reports the pod as Failed, with event.reason and event.message. A pod that an earlier kubelet
      process has started is stopped first, and the event then has no reason yet.`
  },
  work: {
    decision: "Unless the pod is finished or isFreeingCapacity is true. A rejection or a termination also settles it."
  },
  terms: {
    "lacks a resource": `The pod requests some of it, and more than what the requests of others leave of allocatable.
      Each pod requests 1 of "pods". An extended resource that allocatable does not have is ignored.`,
    "the node's system": `It is the label kubernetes.io/os of node, or its status.nodeInfo.operatingSystem. If node has
      neither, it may be any system.`,
    critical: "A static pod, or one whose priority is at least 2,000,000,000. Others are preempted for it.",
    "bars the pod": `DiskPressure and PIDPressure bar every pod that is not critical. MemoryPressure bars such a pod if
      it is BestEffort and does not tolerate the taint node.kubernetes.io/memory-pressure:NoSchedule.`
  },
  states: {
    deciding: {
      description: "The kubelet admits the pod or rejects it.",
      allows: { "pod.admitted": { admitsFittingPod }, "pod.rejected": { rejectsForCause } }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
