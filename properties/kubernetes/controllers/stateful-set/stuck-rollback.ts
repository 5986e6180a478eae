/** An OrderedReady StatefulSet waits for each pod to become Ready before it replaces any (processReplica, v1.36). */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { isOrdered, isUp, startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"

/**
 * Returns the pod that the StatefulSet waits for, if its revision is one that the rolling update should replace. `pods`
 * are the pods that the StatefulSet controls. A pod that is only slow to start also matches, so ask at quiescence.
 */
export const stuckRollbackPod = (set: StatefulSet, pods: ReadonlyArray<Pod>): Pod | undefined => {
  const { metadata, spec: { replicas = 1, updateStrategy }, status } = set
  if (!isOrdered(set) || updateStrategy?.type === "OnDelete" || hasDeletionTimestamp(set)
    || status.observedGeneration !== metadata.generation) return undefined
  const byOrdinal = new Map(pods.map((pod) => [ordinalOf(pod, set), pod]))
  for (let index = 0; index < replicas; index++) {
    const pod = byOrdinal.get(startOf(set) + index)
    if (pod === undefined || !isActive(pod)) return undefined
    if (isUp(pod)) continue
    const isOutdated = index >= (updateStrategy?.rollingUpdate?.partition ?? 0)
      && revisionOf(pod) !== status.updateRevision
    return isOutdated ? pod : undefined
  }
  return undefined
}
