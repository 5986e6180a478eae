/**
 * Predicates on pods that all components share.
 * Source: kubernetes pkg/api/v1/pod/util.go, pkg/controller/controller_utils.go IsPodActive, IsPodTerminating, v1.36.
 */
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod, PodPhase } from "#model/objects/pod.ts"

/** True of Succeeded and Failed. */
export const isTerminal = (phase: PodPhase): boolean => phase === "Succeeded" || phase === "Failed"
export const isOver = ({ status }: Pod): boolean => isTerminal(status.phase)

export const isActive = (pod: Pod): boolean => pod.metadata.deletionTimestamp === undefined && !isOver(pod)
/** True if the pod has a deletionTimestamp and is not in a terminal phase. */
export const isTerminating = (pod: Pod): boolean => pod.metadata.deletionTimestamp !== undefined && !isOver(pod)

export const isReady = ({ status }: Pod): boolean => hasCondition(status, "Ready")
