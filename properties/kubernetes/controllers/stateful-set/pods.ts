/** The names, ordinals and revisions of a StatefulSet's pods. */
import { controllerOf } from "#model/controller.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { isReady } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"

export type StatefulSet = ObservedObjects["statefulsets"]
export const isOrdered = ({ spec }: StatefulSet): boolean =>
  (spec.podManagementPolicy ?? "OrderedReady") === "OrderedReady"
export const startOf = ({ spec }: StatefulSet): number => spec.ordinals?.start ?? 0
export const desires = (set: StatefulSet, ordinal: number): boolean =>
  ordinal >= startOf(set) && ordinal < startOf(set) + (set.spec.replicas ?? 1)
export const isUp = (pod: Pod): boolean => pod.status.phase === "Running" && isReady(pod)

export const nameOf = ({ metadata: { name, namespace } }: StatefulSet, ordinal: number): string =>
  `${namespace}/${name}-${ordinal}`

/** The pod's StatefulSet, even if it has been deleted. */
export const setOf = ({ now }: History, pod: Pod): StatefulSet | undefined => {
  const reference = controllerOf(pod)
  return reference?.kind === "StatefulSet" ? now.statefulsets.known(reference.uid) : undefined
}

/** True if a new pod at that index gets the current revision, not the update (newVersionedStatefulSetPod). */
export const keepsCurrent = ({ spec: { updateStrategy }, status }: StatefulSet, index: number): boolean =>
  updateStrategy?.type !== "OnDelete"
  && index < ((updateStrategy?.rollingUpdate === undefined ? status.currentReplicas
    : updateStrategy.rollingUpdate.partition) ?? 0)
