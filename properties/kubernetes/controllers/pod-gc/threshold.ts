/**
 * A pass of the pod garbage collector counts the terminated pods once, in its cache. Others may remove pods meanwhile.
 * Source: gcTerminated in pkg/controller/podgc/gc_controller.go, v1.36.
 */
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"

/** A pass deletes evicted pods first, and then the oldest (byEvictionAndCreationTimestamp). */
const sortKeyOf = ({ metadata, status }: Pod): string => {
  const isEvicted = status.phase === "Failed" && status.reason === "Evicted"
  return `${isEvicted ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`
}

/** The number of terminated pods that are gone, but that a pass can have counted and not deleted before `pod`. */
export const removedButCounted = ({ now }: History, views: PossibleViews, pod: Pod): number => {
  const removed = views.uncertain("pods").filter(({ object, uid }) => isOver(object) && now.pods.get(uid) === undefined)
  const notEarlier = removed.filter(({ object }) => sortKeyOf(object) >= sortKeyOf(pod))
  return new Set(notEarlier.map(({ uid }) => uid)).size
}

/** False if the cluster has too few pods for the deletion of this terminated one to be due to the threshold. */
export const mayReachThreshold = (history: History, views: PossibleViews, pod: Pod): boolean =>
  history.now.pods.all().length + removedButCounted(history, views, pod) >= history.limits.terminatedPods_max
