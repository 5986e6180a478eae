/**
 * If a pod was marked for disruption but not deleted, its DisruptionTarget condition is reset after two minutes, and no
 * sooner.
 *
 * Exemptions: a condition that the kubelet sets on a pod that it terminates stays, and finished pods are ignored.
 * Source: pkg/controller/disruption/disruption.go syncStalePodDisruption, v1.36.
 */
import type { Line } from "#model/events.ts"
import { staleCondition_ms } from "#model/limits/controllers/disruption.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type LeadsTo, type Obligation, type Said } from "#properties/property.ts"

const targetOf = ({ status }: Pod) => status.conditions?.find(({ type }) => type === "DisruptionTarget")
const sinceOf = (pod: Pod): number => millisOf(targetOf(pod)?.lastTransitionTime ?? "1970-01-01T00:00:00Z")
const isWaiting = (pod: Pod): boolean => {
  const { reason, status } = targetOf(pod) ?? {}
  return status === "True" && reason !== "TerminationByKubelet" && pod.metadata.deletionTimestamp === undefined
    && pod.status.phase !== "Succeeded" && pod.status.phase !== "Failed"
}

export const conditionIsNotClearedEarly = ({ calm }: History) => (line: Line): Said => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || targetOf(change.previous)?.status !== "True"
    || !calm.doClocksAgree) return undefined
  const { status } = targetOf(change.object) ?? {}
  if (status === undefined || status === "True") return undefined
  const after_ms = sinceOf(change.object) - sinceOf(change.previous)
  return after_ms >= staleCondition_ms && isWaiting(change.previous) && status === "False" ? kept
    : `${change.object.metadata.name} had its DisruptionTarget condition wrongly reset after ${after_ms} ms`
}

/** Allows 21 s for a new leader, plus time for its informers. */
const tells_ms = 60_000 // ASSUMED

export const conditionIsCleared: LeadsTo["make"] = ({ calm }) => {
  const open = new Map<string, Obligation>()
  return {
    line: (line) => {
      const { at_ms, entity, seq } = line
      const change = committed(line, "pods")!
      if (change.type === "object.deleted" || !isWaiting(change.object)) return void open.delete(entity)
      if (open.has(entity)) return 0
      open.set(entity, { entity: `pod ${change.object.metadata.name}`, since_ms: at_ms, seq,
        within_ms: staleCondition_ms + tells_ms })
      return 1
    },
    open: () => calm.doClocksAgree ? open.values() : []
  }
}
