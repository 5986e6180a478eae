/** Shared predicates on pods: terminal, active, ready. Source: core/v1 PodPhase, PodCondition. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Pod } from "#model/objects/pod.ts"

/** True for a final phase, in which no container runs or will run again. */
export const isTerminal = (phase: string): boolean => phase === "Succeeded" || phase === "Failed"
export const isOver = ({ status }: Pod): boolean => isTerminal(status.phase)

/** Controllers count only active pods. Terminating and terminal pods are excluded, so more pods may be running. */
export const isActive = (pod: Pod): boolean => !isOver(pod) && !hasDeletionTimestamp(pod)

export const isReady = ({ status }: Pod): boolean =>
  status.conditions?.find(({ type }) => type === "Ready")?.status === "True"

/** No component of Kubernetes writes this phase, but the API accepts it from other clients (PodUnknown, v1.36). */
export const isUnknown = (phase: string): boolean => phase === "Unknown"
