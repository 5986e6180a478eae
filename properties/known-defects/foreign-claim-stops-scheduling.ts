/**
 * To count a node's volumes, kube-scheduler reads the PVCs of the pods there. If the PVC of an ephemeral volume does
 * not belong to its pod, the filter returns an error instead of skipping the volume. An error ends the whole attempt,
 * so the new pod gets no other node either.
 */
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf, isForeignClaim } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const hasFailedWithError = ({ status }: Pod): boolean =>
  status.conditions?.some(({ reason, type }) => type === "PodScheduled" && reason === "SchedulerError") === true

const breaksCount = ({ now }: History, pod: Pod): boolean => {
  const drivers = now.csinodes.named(pod.spec.nodeName ?? "")?.spec.drivers ?? []
  if (drivers.every(({ allocatable }) => allocatable?.count === undefined)) return false
  return claimsOf(pod).some((key) => {
    const claim = now.persistentvolumeclaims.named(key)
    return claim !== undefined && isForeignClaim(pod, claim)
  })
}

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined || claimsOf(pod).length === 0 || !hasFailedWithError(pod)) return false
  return history.now.pods.all().some((other) => breaksCount(history, other))
}

export const foreignClaimStopsScheduling: KnownDefect = {
  name: "foreign-claim-stops-scheduling",
  says: "no pod with a CSI volume is scheduled while a bound pod does not own the PVC of its ephemeral volume",
  requires: "The attempt ended with SchedulerError, and such a pod is on a node with a volume limit",
  source: "pkg/scheduler/framework/plugins/nodevolumelimits filterAttachableVolumes",
  scenario: "examples/known-defects/foreign-claim-stops-scheduling.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: ["scheduler.pod-with-bound-claims-scheduled"],
  cause
}
