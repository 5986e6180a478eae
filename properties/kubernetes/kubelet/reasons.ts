/**
 * A pod that the kubelet fails, regardless of its exit codes, has Kubernetes' reason and message, with
 * numbers that justify the failure.
 * Source: rejectPod in pkg/kubelet/kubelet.go, lifecycle/predicate.go, eviction/helpers.go, preemption/preemption.go,
 * nodeshutdown/nodeshutdown_manager.go, v1.36.
 */
import type { Pod } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { keptMirror } from "#properties/kubernetes/kubelet/exemptions.ts"
import { ofPostedPods } from "#properties/kubernetes/kubelet/facts.ts"
import { type Property, withTraits } from "#properties/framework/property.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import type { History } from "#properties/framework/history.ts"
import type { FixedRejectionReason } from "#model/kubelet/admission/reasons.ts"

const shutdown = "Pod was terminated in response to imminent node shutdown."
const preempted = "Pod was preempted by Kubelet to accommodate a critical pod."
const rejected = "Pod was rejected: "
const shortfall = /^Node didn't have enough resource: (\S+), requested: (\d+), used: (\d+), capacity: (\d+)$/
const rejectionMessages: Readonly<Record<FixedRejectionReason, RegExp>> = {
  Evicted: /^The node had condition: \[((Memory|Disk|PID)Pressure ?)+(?<! )\]\. $/,
  NodeAffinity: /^Predicate NodeAffinity failed: node\(s\) didn't match Pod's node affinity\/selector$/,
  NodePorts: /^Predicate NodePorts failed: node\(s\) /,
  NodeShutdown: /^Pod was rejected as the node is shutting down\.$/,
  PodOSNotSupported: /^Failed to admit pod as the OS field doesn't match node OS$/,
  PodOSSelectorNodeLabelDoesNotMatch:
    /^Failed to admit pod as the `kubernetes\.io\/os` label doesn't match node label$/,
  SysctlForbidden: /^forbidden sysctl: "[^"]+" not allowlisted$/,
  TaintToleration: /^Predicate TaintToleration failed: node\(s\) /,
  UnexpectedAdmissionError: /^Unexpected error while attempting to recover from admission failure: preemption: /
}
const lowOnResource = /^The node was low on resource: (memory|ephemeral-storage|pids)\. (Threshold quantity: .*)?$/

/** A pod can be resized between its rejection and the write of its status. */
const hasRequested = ({ now }: History, pod: Pod, resource: string, amount: number): boolean =>
  requestsOf(pod.spec)[resource] === amount
  || now.pods.versions(pod.metadata.uid).some(({ object }) => object && requestsOf(object.spec)[resource] === amount)

/** True if the message fits the reason. */
const isExplained = (pod: Pod, history: History): boolean => {
  const { containerStatuses, message = "", reason = "" } = pod.status
  const wasAdmitted = containerStatuses !== undefined
  const rejectionMessage = message.startsWith(rejected) ? message.slice(rejected.length) : ""
  if (reason.startsWith("OutOf")) {
    const [, resource = "", ...numbers] = shortfall.exec(rejectionMessage) ?? []
    const [requested = 0, used = 0, capacity = 0] = numbers.map(Number)
    return reason === `OutOf${resource}` && hasRequested(history, pod, resource, requested)
      && requested + used > capacity
  }
  if (Object.hasOwn(rejectionMessages, reason)
    && rejectionMessages[reason as FixedRejectionReason].test(rejectionMessage)) return true
  switch (reason) {
    case "DeadlineExceeded":
      return pod.spec.activeDeadlineSeconds !== undefined
        && message === "Pod was active on the node longer than the specified deadline"
    case "Terminated": return message === shutdown
    case "Preempting": return message === "Preempted in order to admit critical pod"
    case "Evicted":
      return wasAdmitted && (lowOnResource.test(message) || pod.spec.volumes?.some(({ emptyDir, name }) =>
        message === `Usage of EmptyDir volume "${name}" exceeds the limit "${emptyDir?.sizeLimit}". `) === true)
    default: return false
  }
}
/** The expected DisruptionTarget message. A rejected pod, or one that exceeded an emptyDir limit, has none. */
const disruptionOf = (reason: string, message: string): string | undefined => reason === "Preempting" ? preempted
  : reason === "Terminated" || message.startsWith("The node was low") ? message : undefined

/** A mirror pod outlasts its static pod, and keeps the condition of an earlier termination (mergePodStatus). */
const isInherited = ({ now }: History, pod: Pod, message: string | undefined): boolean =>
  isMirror(pod) && now.pods.versions(pod.metadata.uid).some(({ object, revision }) =>
    revision < Number(pod.metadata.resourceVersion)
    && object?.status.conditions?.some((one) => one.type === "DisruptionTarget" && one.message === message))

const explains = withTraits(ofPostedPods({
  id: "kubelet.failure-reason-correct", invariants: [53, 57],
  says: "a pod that a kubelet rejects, evicts or preempts has Kubernetes' reason and message for that cause",
  // A kubelet withholds the phase and the reason while the pod could have containers (mergePodStatus).
  while: ({ status }, { event }) => event.shown === undefined
    && (status.reason !== undefined || (status.containerStatuses === undefined && isTerminal(status.phase))),
  check: (pod, { history }) => {
    const { conditions = [], message = "", phase, reason = "" } = pod.status
    // A shutdown keeps the phase Succeeded (killPods in nodeshutdown_manager.go).
    const hasEnded = phase === "Failed" || (phase === "Succeeded" && reason === "Terminated")
    if (!hasEnded || !isExplained(pod, history)) {
      return `with phase ${phase}, reason "${reason}" and message "${message}"; ` +
        "expected phase Failed and Kubernetes' message for that reason"
    }
    const found = conditions.find((one) => one.type === "DisruptionTarget" && one.reason === "TerminationByKubelet")
    // A pod that is being evicted when its deadline passes has the eviction's condition.
    if (reason === "DeadlineExceeded" && found !== undefined) return true
    const expected = disruptionOf(reason, message)
    if (found?.message === expected && (found === undefined) === (expected === undefined)) return true
    return found !== undefined && isInherited(history, pod, found.message) ? keptMirror
      : `with reason ${reason} and the DisruptionTarget message ${found?.message}; expected ${expected ?? "none"}`
  }
}), {
  trust: { taken: "that it posted a status: it must report every successful write; that the phase was terminal "
    + "before its status write: the committed pod must have had that phase" }
})

export const reasons: ReadonlyArray<Property> = [explains]
