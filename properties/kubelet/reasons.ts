/**
 * kubelet/reasons: a pod that the kubelet fails, regardless of its exit codes, has Kubernetes' reason and message, with
 * numbers that justify the failure.
 * Source: rejectPod in pkg/kubelet/kubelet.go, lifecycle/predicate.go, eviction/helpers.go, preemption/preemption.go,
 * nodeshutdown/nodeshutdown_manager.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import type { History } from "#properties/history.ts"
import { postedPod } from "#properties/kubelet/facts.ts"
import { always, kept, type Property } from "#properties/property.ts"

const shutdown = "Pod was terminated in response to imminent node shutdown."
const preempted = "Pod was preempted by Kubelet to accommodate a critical pod."
const refused = "Pod was rejected: "
const noRoom = /^Node didn't have enough resource: (\S+), requested: (\d+), used: (\d+), capacity: (\d+)$/
const pressed = /^The node had condition: \[((Memory|Disk|PID)Pressure ?)+(?<! )\]\. $/
const scarce = /^The node was low on resource: (memory|ephemeral-storage|pids)\. $/

/** True if the message fits the reason. `isRun`: the pod had been admitted. */
const isExplained = (pod: Pod, reason: string, message: string, isRun: boolean): boolean => {
  const why = message.startsWith(refused) ? message.slice(refused.length) : ""
  if (reason.startsWith("OutOf")) {
    const [, resource = "", ...numbers] = noRoom.exec(why) ?? []
    const [requested = 0, used = 0, capacity = 0] = numbers.map(Number)
    return reason === `OutOf${resource}` && requested === requestsOf(pod.spec)[resource] && requested + used > capacity
  }
  switch (reason) {
    case "NodeAffinity":
      return why === "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"
    case "NodeShutdown": return why === "Pod was rejected as the node is shutting down."
    case "DeadlineExceeded":
      return pod.spec.activeDeadlineSeconds !== undefined
        && message === "Pod was active on the node longer than the specified deadline"
    case "Terminated": return message === shutdown
    case "Preempting": return message === "Preempted in order to admit critical pod"
    case "Evicted":
      return pressed.test(why) || (isRun && (scarce.test(message) || pod.spec.volumes?.some(({ emptyDir, name }) =>
        message === `Usage of EmptyDir volume "${name}" exceeds the limit "${emptyDir?.sizeLimit}". `) === true))
    default: return false
  }
}
/** The expected DisruptionTarget message. A rejected pod, or one that exceeded an emptyDir limit, has none. */
const disruptionOf = (reason: string, message: string): string | undefined => reason === "Preempting" ? preempted
  : reason === "Terminated" || message.startsWith("The node was low") ? message : undefined

const explains = (history: History) => (line: Line): string | number | undefined => {
  const pod = postedPod(history, line)
  if (pod === undefined || line.event.type !== "podStatus.posted" || line.event.shown !== undefined) return undefined
  const { metadata: { name }, status: { conditions = [], containerStatuses, message = "", phase, reason } } = pod
  const isRun = containerStatuses !== undefined
  if (reason === undefined) return isRun ? undefined
    : `pod ${name} is ${phase} with neither container statuses nor a reason`
  if (phase !== "Failed" || !isExplained(pod, reason, message, isRun)) {
    return `pod ${name} is ${phase} with reason ${reason} and message "${message}"; ` +
      "expected phase Failed and Kubernetes' message for that reason"
  }
  const disruption = conditions.find((one) => one.type === "DisruptionTarget" && one.reason === "TerminationByKubelet")
  const expected = disruptionOf(reason, message)
  return disruption?.message === expected && (disruption === undefined) === (expected === undefined) ? kept
    : `pod ${name} failed with reason ${reason}; its DisruptionTarget message is ${disruption?.message ?? "absent"}, ` +
      `expected ${expected ?? "none"}`
}

export const reasons: ReadonlyArray<Property> = [
  always("kubelet.failure-reason-correct",
    "a pod that a kubelet rejects, evicts or preempts has Kubernetes' reason and message for that cause",
    [53, 57], explains, ["podStatus.posted"])
]
