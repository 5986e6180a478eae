/** The differences of the scheduler. */
import {
  type Change,
  changeOf,
  isRemoval,
  onChange,
  onEvent,
  type Stored
} from "#model/differences/controllers/detectors.ts"
import type { Detector, Difference } from "#model/differences/difference.ts"
import { consumersOf } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

const conditionOf = ({ status }: Pod, type: string) => status.conditions?.find((one) => one.type === type)

/** The message with which the scheduler has rejected the pod. */
const rejectionOf = (pod: Pod): string | undefined => {
  const condition = conditionOf(pod, "PodScheduled")
  return condition?.status === "False" ? (condition.message ?? "") : undefined
}

const namesItsNodes = ({ spec }: Pod): boolean => {
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  return terms?.every(({ matchFields = [] }) => matchFields.length > 0) === true
}

const hasOtherMessage = (pod: Pod): boolean => {
  const message = rejectionOf(pod)
  if (message === undefined) return false
  const lacksEphemeralClaim = (pod.spec.volumes ?? []).some(
    ({ ephemeral, name }) => ephemeral !== undefined && message.includes(`"${pod.metadata.name}-${name}" not found`)
  )
  return lacksEphemeralClaim || namesItsNodes(pod) || message.includes("binding volumes: ")
}

/** An error of the allocator names the claim with its namespace, which an ordinary rejection does not. */
const allocationError = /\bclaim [^ /]+\//

const hasAllocationError = (pod: Pod): boolean =>
  (pod.spec.resourceClaims ?? []).length > 0 && allocationError.test(rejectionOf(pod) ?? "")

const isPreempted = (pod: Pod): boolean => conditionOf(pod, "DisruptionTarget")?.reason === "PreemptionByScheduler"

const deletedWhileBinding = (): Detector => {
  const binding = new Set<string>()
  return (line) => {
    const { entity, event } = line
    if (event.type === "podBinding.began") binding.add(entity)
    else if (event.type === "podBinding.succeeded" || event.type === "podBinding.failed") binding.delete(entity)
    const change = changeOf(line, "pods")
    // Only a pod with claims waits in its binding.
    return (
      change !== undefined &&
      isRemoval(change) &&
      binding.has(change.object.metadata.uid) &&
      claimsOf(change.object).length > 0
    )
  }
}

const isBoundAtVolumeLimit = ({ object: pod, previous }: Change<Pod>, stored: Stored): boolean => {
  const { nodeName } = pod.spec
  if (!nodeName || previous === undefined || previous.spec.nodeName || claimsOf(pod).length === 0) return false
  return (stored.get("csinodes", nodeName)?.spec.drivers ?? []).some(({ allocatable, name }) => {
    const attachments = stored
      .all("volumeattachments")
      .filter(({ spec }) => spec.nodeName === nodeName && spec.attacher === name)
    return attachments.toArray().length + claimsOf(pod).length > (allocatable?.count ?? Infinity)
  })
}

export const schedulerDifferences: ReadonlyArray<Difference> = [
  {
    name: "scores-of-nodes",
    says:
      "Kubernetes also scores nodes by the pods of the same Service and by image volumes, always spreads the pods " +
      "of a workload, and can reuse the ranking for a similar pod. The simulator can therefore prefer another of " +
      "the feasible nodes.",
    fields: ["pods spec.nodeName"],
    effect: "lacks",
    when: "several nodes are feasible for a pod",
    detector: onEvent(({ event }) => event.type === "scheduling.placed" && event.feasible > 1)
  },
  {
    name: "scheduler-wake-ups",
    says:
      "Kubernetes can retry an unschedulable pod sooner than the simulator, or up to five minutes later, because " +
      "other events requeue it.",
    fields: ["pods spec.nodeName"],
    effect: "lacks",
    when: "a pod is unschedulable"
  },
  {
    name: "condition-of-bound-pod",
    says:
      "Kubernetes can mark a pod as unschedulable, or nominate a node for it, after the pod has changed or was " +
      "bound. The simulator's write conflicts.",
    fields: ["pods status.conditions", "pods status.nominatedNodeName"],
    effect: "lacks",
    when: "a pod changes while the scheduler rejects it"
  },
  {
    name: "scheduler-messages",
    says:
      "Kubernetes has other messages for a missing ephemeral claim, for the nodes that an affinity's matchFields " +
      "exclude, and for a failed binding of volumes.",
    fields: ["pods status.conditions[].message"],
    effect: "adds",
    when: "the scheduler rejects a pod for one of these reasons",
    detector: onChange("pods", ({ object }) => hasOtherMessage(object))
  },
  {
    name: "order-of-binding",
    says:
      "Kubernetes keeps the volumes that its filter chose, writes them concurrently with the pod's " +
      "ResourceClaims, and polls for their binding. The simulator chooses them again, writes them first, and " +
      "watches.",
    fields: ["pods spec.nodeName", "persistentvolumes spec.claimRef"],
    effect: "lacks",
    when: "the scheduler binds a pod that has an unbound claim",
    detector: onChange(
      "pods",
      ({ object }, stored) =>
        Boolean(object.status.nominatedNodeName) &&
        claimsOf(object).some((key) => !stored.get("persistentvolumeclaims", key)?.spec.volumeName),
      ["persistentvolumeclaims"]
    )
  },
  {
    name: "allocation-error-as-unschedulable",
    says:
      "Kubernetes reports an error in the allocation of devices as a SchedulerError, and retries. The simulator " +
      "reports the pod as Unschedulable.",
    fields: ["pods status.conditions[].reason", "pods status.conditions[].message"],
    effect: "adds",
    when: "the allocation of a pod's devices ends in an error",
    detector: onChange("pods", ({ object }) => hasAllocationError(object))
  },
  {
    name: "reservation-not-undone",
    says:
      "After a failed binding Kubernetes removes the pod's reservation from a ResourceClaim. The simulator leaves " +
      "it if the claim has changed since.",
    fields: ["resourceclaims status.reservedFor"],
    effect: "adds",
    when: "the binding of a pod fails after a claim was reserved for it",
    detector: onEvent(
      ({ entity, event }, stored) =>
        event.type === "podBinding.failed" &&
        stored.all("resourceclaims").some((claim) => consumersOf(claim).some(({ uid }) => uid === entity)),
      ["resourceclaims"]
    )
  },
  {
    name: "choice-of-victims",
    says:
      "Kubernetes deletes a victim by name, so it can hit a namesake, and can let a victim's replacement in ahead " +
      "of the preemptor. The simulator deletes by UID, and keeps the replacement out.",
    fields: ["pods metadata.deletionTimestamp", "pods spec.nodeName"],
    effect: "lacks",
    when: "the scheduler preempts a pod",
    spreads: true,
    detector: onChange("pods", ({ object }) => isPreempted(object))
  },
  {
    name: "unbound-victim-deleted",
    says:
      "Kubernetes cancels the binding of a victim that waits for its volumes, and requeues it. The simulator " +
      "deletes it.",
    fields: ["pods"],
    effect: "adds",
    when: "the scheduler preempts a pod that is not bound yet",
    detector: onChange("pods", ({ object }) => isPreempted(object) && !object.spec.nodeName)
  },
  {
    name: "deleted-pod-still-counted",
    says:
      "Kubernetes forgets a pod that is deleted while it waits for its volumes. The simulator counts it on its " +
      "node until the binding ends.",
    fields: ["pods spec.nodeName"],
    effect: "adds",
    when: "a pod with claims is deleted during its binding",
    spreads: true,
    detector: deletedWhileBinding
  },
  {
    name: "attachments-not-counted",
    says:
      "Kubernetes counts a Node's VolumeAttachments against its limit of volumes. The simulator counts only the " +
      "volumes of its pods.",
    fields: ["pods spec.nodeName"],
    effect: "adds",
    when: "a pod with claims is bound to a Node whose attachments leave no capacity for them",
    detector: onChange("pods", isBoundAtVolumeLimit, ["csinodes", "volumeattachments"])
  }
]
