/**
 * The states in which every sync of a StatefulSet ends at one of its replicas, before the later ones, the scale-down
 * and the rolling update. Source: processReplica in stateful_set_control.go; stateful_pod_control.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimKeys } from "#properties/kubernetes/controllers/stateful-set/claims.ts"
import { nameOf, startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { retryAfterClaim_ms, type Retrying } from "#properties/kubernetes/controllers/stateful-set/unobserved-claims.ts"
import { nameTaken } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property.ts"

export const claimTerminating: Exemption = {
  name: "claim-terminating",
  reason: "A sync ends at a replica whose claim is terminating, or still belongs to an earlier pod."
}

const cannotAdopt = (set: StatefulSet, pod: Pod): boolean => {
  const owner = controllerOf(pod)
  return owner === undefined ? !isSelected(set.spec.selector, pod) : owner.uid !== set.metadata.uid
}

export const blockedSync = ({ now }: History, set: StatefulSet): Exemption | undefined => {
  const isTerminating = (claim: string): boolean =>
    now.persistentvolumeclaims.named(claim)?.metadata.deletionTimestamp !== undefined
  for (let ordinal = startOf(set); ordinal < startOf(set) + (set.spec.replicas ?? 1); ordinal++) {
    const pod = now.pods.named(nameOf(set, ordinal))
    if (pod !== undefined && cannotAdopt(set, pod)) return nameTaken
    if (pod !== undefined && pod.status.phase !== "Pending") continue
    const claims = claimKeys(set, `${set.metadata.name}-${ordinal}`)
    if (claims.some(isTerminating)) return claimTerminating
  }
  return undefined
}

const blocks = (claim: Pick<ApiObject, "metadata"> | undefined): boolean =>
  claim !== undefined &&
  (hasDeletionTimestamp(claim) || claim.metadata.ownerReferences?.some(({ kind }) => kind === "Pod") === true)

/**
 * A sync ends at a claim that is terminating, or that belongs to an earlier pod. Returns when the last such claim was
 * removed or changed, and Infinity while there is one. A terminating claim fails the sync without a request, and its
 * removal triggers no sync. So the controller then also waits for its back-off.
 * Source: pkg/controller/statefulset/stateful_pod_control.go PodClaimIsStale, createPersistentVolumeClaims, v1.36.
 */
export const claimsBlockUntil_ms = (history: History, component: Retrying, set: StatefulSet): number => {
  const { able, now, views } = history
  const client = views.clientOf(component.part)
  const count = (set.spec.volumeClaimTemplates ?? []).length === 0 ? 0 : (set.spec.replicas ?? 1)
  const names = Array.from({ length: count }, (_, index) => `${set.metadata.name}-${startOf(set) + index}`)
  let until_ms = -Infinity
  for (const key of names.flatMap((name) => claimKeys(set, name))) {
    const versions = [...now.persistentvolumeclaims.history(key)]
    const last = versions.findIndex(({ object }) => blocks(object))
    if (last < 0) continue
    const ended_ms = versions[last - 1]?.at_ms
    if (ended_ms === undefined) return Infinity
    until_ms = Math.max(until_ms, ended_ms)
    const { uid } = versions[last]!.object!.metadata
    const marked = versions.findLast(({ object }) => object?.metadata.uid === uid && hasDeletionTimestamp(object))
    if (marked === undefined) continue
    const failing = { from_ms: marked.at_ms, to_ms: able.actedBy_ms(client, ended_ms, "persistentvolumeclaims") }
    until_ms = Math.max(until_ms, retryAfterClaim_ms(history, component, set, failing))
  }
  return until_ms
}
