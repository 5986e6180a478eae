/**
 * A Deployment's old and new ReplicaSets share nodes. When one scales down, it prefers the nodes with the most pods of
 * all the Deployment's ReplicaSets.
 * Source: pkg/controller/replicaset/replica_set.go getPodsRankedByRelatedPodsOnSameNode, v1.36.
 */
import { isSelected, controllerOf } from "#model/controller.ts"
import { wrongVictim } from "#model/controllers/replica-set/ranking.ts"
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { keyIn } from "#properties/controller/description.ts"
import { lately } from "#properties/controller/recent.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

const settles_ms = 1_000 // ASSUMED: the time for an informer to observe a change in a fault-free cluster

export const thinsOutCrowds = ({ calm, now }: History) => ({ at_ms, entity, event }: Line): Said => {
  const key = keyIn("replicaset", entity)
  if (event.type !== "sync.planned" || key === undefined || event.deletes.length === 0 || !calm.isUntouched) {
    return undefined
  }
  const set = now.replicasets.named(key)
  const owner = set === undefined ? undefined : controllerOf(set)
  if (owner === undefined) return undefined
  const siblings = now.replicasets.by("owner", owner.uid)
  const family = now.pods.by("namespace", set!.metadata.namespace)
    .filter((pod) => siblings.some(({ spec }) => isSelected(spec.selector, pod)))
  // Includes pods that have just begun terminating.
  const areSteady = family.every(({ metadata }) => [...lately(now.pods, metadata.uid, at_ms, settles_ms)].length === 1)
  const related = family.filter(isActive)
  const own = related.filter((pod) => controllerOf(pod)?.uid === set!.metadata.uid)
  if (!areSteady || own.length === event.deletes.length) return undefined
  const nodeOf = ({ spec }: Pod): string => spec.nodeName ?? ""
  const crowdOf = (pod: Pod): number => related.filter((other) => nodeOf(other) === nodeOf(pod)).length
  const wrong = wrongVictim(own, new Set(event.deletes), epoch_ms + at_ms, crowdOf)
  return wrong === undefined ? kept : `${key} ${wrong}`
}
