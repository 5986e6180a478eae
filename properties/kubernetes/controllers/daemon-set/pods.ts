/** The nodes and revisions of a DaemonSet's pods. Source: pkg/controller/daemon/daemon_controller.go, v1.36. */
import { controllerOf } from "#model/controller.ts"
import { fitOf } from "#model/controllers/daemon-set/view.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ObservedObjects } from "#model/observed.ts"
import type { History } from "#properties/framework/history.ts"

export type DaemonSet = ObservedObjects["daemonsets"]

export const isSurging = ({ spec }: DaemonSet): boolean => {
  const surge = spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0
  return surge !== 0 && surge !== "0%"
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
