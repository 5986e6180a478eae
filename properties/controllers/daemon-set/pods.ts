/** The nodes and revisions of a DaemonSet's pods. Source: pkg/controller/daemon/daemon_controller.go, v1.36. */
import { controllerOf } from "#model/controller.ts"
import { fitOf, isUpdated as isOfRevision } from "#model/controllers/daemon-set/view.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ObservedObjects } from "#model/observed.ts"
import type { History } from "#properties/history.ts"
import { equal } from "#model/objects/equality.ts"

export type DaemonSet = ObservedObjects["daemonsets"]
export const isSurging = ({ spec }: DaemonSet): boolean => {
  const surge = spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0
  return surge !== 0 && surge !== "0%"
}

/** The status counts a node's first pod: bound, then older, then by name (podByCreationTimestampAndPhase). */
export const precedes = ({ metadata: a, spec }: Pod, { metadata: b, spec: other }: Pod): boolean => {
  if (!spec.nodeName !== !other.nodeName) return !other.nodeName
  return a.creationTimestamp === b.creationTimestamp ? a.name < b.name : a.creationTimestamp < b.creationTimestamp
}

export const setOf = ({ now }: History, pod: Pod): DaemonSet | undefined => {
  const reference = controllerOf(pod)
  return reference?.kind === "DaemonSet" ? now.daemonsets.get(reference.uid) : undefined
}

/** `shouldRun`: the node should have a pod. `mayKeepRunning`: an existing pod may remain. */
export const runsOn = (set: DaemonSet, node: Node): { shouldRun: boolean; mayKeepRunning: boolean } => {
  const fit = fitOf(set, node)
  return { shouldRun: fit === "eligible", mayKeepRunning: fit !== "excluded" }
}

/**
 * Tests whether a pod's labels match the ControllerRevision that is the target of the rollout. At quiescence that is
 * the newest. Before, it is the one with the set's template, because the controller numbers revisions by its cache
 * (constructHistory in pkg/controller/daemon/update.go, v1.36).
 */
export const isUpdated = (
  { now }: History, set: DaemonSet, { isQuiescent = false } = {}
): ((pod: Pod) => boolean) | undefined => {
  const revisions = now.controllerrevisions.by("owner", set.metadata.uid).toSorted((a, b) => b.revision - a.revision)
  const patch = { spec: { template: { ...set.spec.template, $patch: "replace" } } }
  const target = revisions.find(({ data }) => isQuiescent || equal(data, patch)) ?? revisions[0]
  if (target === undefined) return undefined
  return (pod) => isOfRevision(set, target.metadata.labels?.["controller-revision-hash"], pod)
}
