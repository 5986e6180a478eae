/**
 * If a pod was marked for disruption but not deleted, its DisruptionTarget condition is reset after two minutes, and no
 * sooner.
 *
 * Exemptions: a condition that the kubelet sets on a pod that it terminates stays, and finished pods are ignored.
 * Source: pkg/controller/disruption/disruption.go syncStalePodDisruption, v1.36.
 */
import { staleCondition_ms } from "#model/limits/controllers/disruption.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { retried_ms, slow } from "#properties/history/bounds.ts"
import { always, leadsTo } from "#properties/property.ts"

const targetOf = ({ status }: Pod) => status.conditions?.find(({ type }) => type === "DisruptionTarget")
const sinceOf = (pod: Pod): number => millisOf(targetOf(pod)?.lastTransitionTime ?? "1970-01-01T00:00:00Z")
const isWaiting = (pod: Pod): boolean => {
  const { reason, status } = targetOf(pod) ?? {}
  return status === "True" && reason !== "TerminationByKubelet" && pod.metadata.deletionTimestamp === undefined
    && pod.status.phase !== "Succeeded" && pod.status.phase !== "Failed"
}

export const conditionIsNotClearedEarly = always({
  id: "disruption.stale-condition-not-cleared-early",
  says: "the disruption controller resets a pod's DisruptionTarget condition only after two minutes",
  each: "pods.updated", needs: ["times"], unless: [clockSkew],
  while: (pod, { previous }) => targetOf(previous)?.status === "True" && (targetOf(pod)?.status ?? "True") !== "True",
  check: (pod, { previous }) => {
    const after_ms = sinceOf(pod) - sinceOf(previous)
    return (after_ms >= staleCondition_ms && isWaiting(previous) && targetOf(pod)!.status === "False")
      || `had its DisruptionTarget condition set to ${targetOf(pod)!.status} after ${after_ms} ms; expected False `
        + `after ${staleCondition_ms} ms, and only for a pod that is neither terminating nor finished`
  }
})

export const conditionIsCleared = leadsTo({
  id: "disruption.stale-condition-cleared",
  says: "the DisruptionTarget condition of a pod that is not deleted is eventually reset",
  each: "pods", while: isWaiting, unless: [clockSkew],
  by: "controller-manager", within_ms: slow(staleCondition_ms) + retried_ms,
  detail: (pod) => `it still has DisruptionTarget=True with reason ${targetOf(pod)?.reason}`
})
