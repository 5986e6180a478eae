/** Connects the rules for the sync of a ResourceClaim to the facts of a run. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { specification, type View, type Write } from "#model/controllers/resource-claim/claim-decision.ts"
import { keyOf } from "#model/kinds.ts"
import {
  consumersOf,
  hasDeleteProtection,
  isPodConsumer,
  owningPodOf,
  type ResourceClaim
} from "#model/objects/devices.ts"
import { unlessUidObserved } from "#properties/kubernetes/controller/missed.ts"
import { part } from "#properties/kubernetes/controllers/resource-claim/pod-component.ts"
import { revisionOf, statusChangeOf, uidsOf } from "#properties/framework/claim-changes.ts"
import type { History } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { cachedComponent, type Commit, type Origin } from "#properties/framework/specification/cached.ts"

const podNamesOf = (claim: ResourceClaim): ReadonlyArray<string> => [
  ...new Set([...consumersOf(claim).filter(isPodConsumer), owningPodOf(claim)].flatMap((pod) => pod?.name ?? []))
]

/** An update is conditional, so its writer has read the version that it replaces. A deletion is not. */
const viewOf = (caches: Stored, cached: ResourceClaim, { history, line, write }: Origin<Write>): View => {
  const committed = line === undefined ? caches : history.at(revisionOf(line) - 1)
  const claim =
    line === undefined || write?.type === "claim.deleted" ? cached : committed.resourceclaims.get(line.entity)!
  const gone = uidsOf(consumersOf(claim).filter(isPodConsumer)).filter((uid) => committed.pods.get(uid) === undefined)
  const pods = podNamesOf(claim).flatMap((name) => caches.pods.named(`${claim.metadata.namespace}/${name}`) ?? [])
  return { claim, pods, gone }
}

const writeOf = (commit: Commit, { now }: History): Write | undefined => {
  const { change, line, resource } = commit
  if (resource !== "resourceclaims" || change === "created") return undefined
  const before = now.resourceclaims.before(line)!.object!
  const after = change === "deleted" ? undefined : (commit.object as ResourceClaim)
  if (!hasDeletionTimestamp(before) && (after === undefined || hasDeletionTimestamp(after)))
    return { type: "claim.deleted" }
  if (hasDeleteProtection(before) && (after === undefined || !hasDeleteProtection(after)))
    return { type: "finalizer.removed" }
  const { deallocates, removed } = statusChangeOf(commit)
  return deallocates || removed.length > 0 ? { type: "claim.released", uids: uidsOf(removed), deallocates } : undefined
}

/** True if the garbage collector or the namespace controller has a reason to delete the claim. */
const mayBeCollected = (
  { metadata: { namespace, ownerReferences = [] } }: ResourceClaim,
  { now }: History
): boolean => {
  const holders = [now.namespaces.named(namespace), ...ownerReferences.map(({ uid }) => now.pods.get(uid))]
  return holders.some((holder) => holder === undefined || hasDeletionTimestamp(holder))
}

export const claimSyncs = cachedComponent<View, Write>({
  name: "the ResourceClaim controller",
  decides: "claim",
  part,
  queues: ["resource_claim"],
  of: "resourceclaims",
  reads: ["resourceclaims", "pods"],
  liveReads: ["pods"],
  reaction_ms: 0,
  specification,
  viewOf,
  subjectsOf: {
    pods: ({ metadata }, { resourceclaims }) =>
      resourceclaims
        .by("namespace", metadata.namespace)
        .filter((claim) => podNamesOf(claim).includes(metadata.name))
        .map(keyOf)
  },
  writeOf,
  madeFor: ({ type }, { object }, history) =>
    type === "claim.deleted" && mayBeCollected(object as ResourceClaim, history) ? undefined : keyOf(object),
  waits: (history) => (claim) =>
    consumersOf(claim as ResourceClaim).flatMap(({ uid }) => unlessUidObserved(history, part, "pods", uid))
})
