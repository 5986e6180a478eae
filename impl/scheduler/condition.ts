/** Builds the PodScheduled condition, which explains why a pod has not been scheduled. */
import type { Rejection } from "#impl/scheduler/framework.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"

export interface Failure {
  /** SchedulerError: a binding failed. */
  readonly reason: "Unschedulable" | "SchedulerError"
  readonly message: string
}

/**
 * Returns a merge patch, which replaces the whole list of conditions, or undefined if the status is up to date.
 * `nominated`: the value for nominatedNodeName, "" for none.
 */
export const failurePatch = (
  pod: Pod, { message, reason }: Failure, nominated: string, now_ms: number
): object | undefined => {
  const conditions = pod.status.conditions ?? []
  const before = conditions.find((condition) => condition.type === "PodScheduled")
  const { generation: observedGeneration } = pod.metadata
  const isUpToDate = before?.status === "False" && before.reason === reason && before.message === message
    && before.observedGeneration === observedGeneration
  const isNominated = (pod.status.nominatedNodeName ?? "") === nominated
  if (isUpToDate && isNominated) return undefined
  // An unchanged status keeps its lastTransitionTime, even a missing one: SchedulingGated is set without it.
  const transitionTime = before?.status === "False" ? before.lastTransitionTime : timeOf(now_ms)
  const condition: PodCondition = {
    type: "PodScheduled", status: "False", reason, message, observedGeneration,
    ...(transitionTime === undefined ? {} : { lastTransitionTime: transitionTime })
  }
  return {
    // The preconditions protect other clients' conditions, and a re-created pod of the same name.
    metadata: { uid: pod.metadata.uid, resourceVersion: pod.metadata.resourceVersion },
    status: {
      ...(isUpToDate ? {} : { conditions: [...conditions.filter((other) => other !== before), condition] }),
      ...(isNominated ? {} : { nominatedNodeName: nominated === "" ? null : nominated })
    }
  }
}

/** Counts the nodes for each reason. One node may have several reasons. */
export const reasonsOf = (rejections: Iterable<Rejection>): Readonly<Record<string, number>> => {
  const counts: Record<string, number> = {}
  for (const { reasons } of rejections) for (const reason of reasons) counts[reason] = (counts[reason] ?? 0) + 1
  return counts
}

export const fitErrorMessage = (nodes: number, reasons: Readonly<Record<string, number>>): string =>
  `0/${nodes} nodes are available: ${
    Object.entries(reasons).map(([reason, count]) => `${count} ${reason}`).sort().join(", ")}.`

/**
 * Builds Kubernetes' message. `preemption` explains why preemption did not help. The text about claims comes from the
 * DynamicResources plugin, which has none to deallocate. `preFilterRejection` is a PreFilter failure: that plugin's
 * PreFilter has not run then, so it finds no cycle state and reports "not found".
 * Source: FitError.Error in pkg/scheduler/framework/types.go, v1.36.
 */
export const messageOf = (
  nodes: number, reasons: Readonly<Record<string, number>>, preemption?: string, preFilterRejection?: string
): string =>
  nodes === 0 ? "no nodes available to schedule pods"
    : preFilterRejection !== undefined ? `0/${nodes} nodes are available: ${preFilterRejection}. not found`
    : fitErrorMessage(nodes, reasons) + (preemption === undefined ? "" : ` no new claims to deallocate, ${preemption}`)

/** The same for a pod whose ResourceClaims that plugin has read. `rejection` is the failure of its own PreFilter. */
export const deviceMessageOf = (
  nodes: number, reasons: Readonly<Record<string, number>>, preemption?: string, rejection?: string
): string => {
  if (rejection !== undefined) {
    const notHelpful = fitErrorMessage(nodes, { "Preemption is not helpful for scheduling": nodes })
    return `0/${nodes} nodes are available: ${rejection}. no new claims to deallocate, preemption: ${notHelpful}`
  }
  return fitErrorMessage(nodes, reasons) + (preemption === undefined ? "" : ` still not schedulable, ${preemption}`)
}
