/**
 * The cause of the known defects replaced-pod-missed and assumed-pod-leaked. After a new list, an informer shows a pod
 * and its namesake as an update of one pod. kube-scheduler does not compare their uids.
 * Source: pkg/scheduler/eventhandlers.go updatePod; backend/queue/scheduling_queue.go runPreEnqueuePlugins, v1.36.
 */
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/history.ts"
import { viewLag_ms } from "#properties/history/bounds.ts"
import { assumedPodLeaked, replacedPodMissed } from "#properties/known-defects.ts"
import type { Obligation } from "#properties/property.ts"
import { hasDefaultScheduler, nodeOf } from "#properties/scheduler/fit.ts"

/** The earlier pods of that name, with another schedulerName, whose deletion the scheduler may have missed. */
const missedNamesakes = ({ now, views }: History, pod: Pod, listedSince_ms = 0): ReadonlyArray<Pod> => {
  if (!views.isExternal("scheduler")) return []
  return [...now.pods.history(keyOf(pod))]
    .flatMap(({ object }) => object ?? [])
    .filter((earlier) => nodeOf(earlier) === "" && hasDefaultScheduler(earlier) !== hasDefaultScheduler(pod))
    .filter(({ metadata }) => views.mayHaveMissedDeletion("pods", metadata.uid, listedSince_ms))
}

/** The scheduler does not queue a pod that has replaced one of another scheduler. */
export const unlessNamesakeMissed = (history: History, pod: Pod): NonNullable<Obligation["exempt"]> => {
  const changed_ms = history.now.pods.versions(pod.metadata.uid).at(-1)?.at_ms
  return missedNamesakes(history, pod, changed_ms).length > 0
    ? [{ exemption: replacedPodMissed, until_ms: Infinity }]
    : []
}

/** True if the scheduler has just listed a pod of another scheduler in place of a gated one, which makes it panic. */
export const hasListedGatedNamesake = (history: History): boolean => {
  const since_ms = history.at_ms - viewLag_ms
  return history.now.pods
    .all()
    .filter((pod) => !hasDefaultScheduler(pod))
    .flatMap((pod) => missedNamesakes(history, pod, since_ms))
    .some(({ spec: { schedulingGates = [] } }) => schedulingGates.length > 0)
}

/** The pods that the scheduler may still assume on their nodes: it has observed neither their binding nor their end. */
export const leakedPods = ({ now, views }: History, nodes: ReadonlyArray<string>): ReadonlyArray<Pod> => {
  if (!views.isExternal("scheduler")) return []
  return nodes
    .flatMap((node) => [...now.pods.changedBy("node", node, 0)])
    .flatMap((uid) => {
      const versions = now.pods.versions(uid)
      const binding = versions.find(({ object }) => object !== undefined && nodeOf(object) !== "")
      if (binding === undefined || binding === versions[0] || now.pods.get(uid) !== undefined) return []
      const wasObserved = binding.at_ms <= views.externallyObservedUntil_ms("pods", versions.at(-1)!.at_ms)
      return !wasObserved && views.mayHaveMissedDeletion("pods", uid) ? [binding.object!] : []
    })
}

export const unlessLeakedOn = (history: History, node: string): NonNullable<Obligation["exempt"]> =>
  leakedPods(history, [node]).length > 0 ? [{ exemption: assumedPodLeaked, until_ms: Infinity }] : []
