/**
 * Claim and volume protection eventually ends. properties/storage/durability.ts checks that it lasts while they are in
 * use.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isReleasedBy, isUsedBy } from "#model/controllers/volume-protection.ts"
import { claimProtection } from "#model/objects/volume-constants.ts"
import { volumeFinalizers } from "#properties/foreign-writes.ts"
import { eventually, type Property, sharing, type Traits } from "#properties/property.ts"

const traits: Traits = { releasedBy: volumeFinalizers }

export const properties: ReadonlyArray<Property> = sharing(traits, [eventually({
  id: "volume-protection.unused-claim-removed",
  says: "at quiescence a terminating claim keeps its protection finalizer only if a pod uses it",
  invariants: [63], each: "persistentvolumeclaims", needs: ["pods"],
  while: (claim) => hasDeletionTimestamp(claim) && claim.metadata.finalizers?.includes(claimProtection) === true,
  // A simulated cluster without storage runs neither a driver nor this controller.
  unless: [{ name: "no-storage", when: (_, { history: { processes } }) =>
    processes.get("controller-manager/0") !== undefined && processes.get("csi-driver/0") === undefined }],
  check: (claim, { now }) => now.pods.by("namespace", claim.metadata.namespace)
    .some((pod) => isUsedBy(claim.metadata.namespace, claim.metadata.name, pod) && !isReleasedBy(pod, claim))
    || `is terminating and unused, but still has the finalizer ${claimProtection}`
})])
