/**
 * Claim and volume protection eventually ends. properties/storage/durability.ts checks that it lasts while they are in
 * use.
 */
import { isGoing } from "#model/api-server/life.ts"
import { isUsedBy } from "#model/controllers/volume-protection.ts"
import { claimProtection } from "#model/objects/volume-constants.ts"
import { eventually, type Property } from "#properties/property.ts"

const unusedClaimIsRemoved = eventually("volume-protection.unused-claim-removed",
  "at quiescence a terminating claim keeps its protection finalizer only if a pod uses it", [63], ({ now }) => ({
    holds: () => {
      const terminating = now.persistentvolumeclaims.all()
        .filter((claim) => isGoing(claim) && claim.metadata.finalizers?.includes(claimProtection) === true)
      const left = terminating.find(({ metadata: { name, namespace } }) =>
        !now.pods.by("namespace", namespace).some((pod) => isUsedBy(namespace, name, pod)))
      return left === undefined ? terminating.length : `${left.metadata.name} is terminating and unused, but remains`
    }
  }), ["persistentvolumeclaims.", "pods."])

export const properties: ReadonlyArray<Property> = [unusedClaimIsRemoved]
