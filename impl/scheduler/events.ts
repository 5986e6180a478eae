/**
 * The Events that a scheduler writes about pods.
 * Source: pkg/scheduler/schedule_one.go, framework/preemption/executor.go, v1.36.
 */
import { type EventRecorder, referenceTo } from "#impl/client/events.ts"
import type { Occurrence } from "#impl/client/events/correlator.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"

export interface PodEvents {
  readonly scheduled: (pod: Pod, node: string) => void
  readonly failed: (pod: Pod, message: string) => void
  readonly preempted: (victim: Pod, preemptor: Pod, node: string) => void
}

export const podEvents = ({ record }: EventRecorder): PodEvents => {
  const emit = (pod: Pod, type: Occurrence["type"], reason: string, message: string): void =>
    record({ source: { component: "default-scheduler" }, involvedObject: referenceTo(pod), type, reason, message })
  return {
    scheduled: (pod, node) => emit(pod, "Normal", "Scheduled", `Successfully assigned ${keyOf(pod)} to ${node}`),
    failed: (pod, message) => emit(pod, "Warning", "FailedScheduling", message),
    preempted: (victim, { metadata }, node) =>
      emit(victim, "Normal", "Preempted", `Preempted by pod ${metadata.uid} on node ${node}`)
  }
}
