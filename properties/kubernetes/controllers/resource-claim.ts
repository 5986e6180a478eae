/** Properties of the ResourceClaim controller. */
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { claimSyncs } from "#properties/kubernetes/controllers/resource-claim/claim-component.ts"
import { podSyncs } from "#properties/kubernetes/controllers/resource-claim/pod-component.ts"
import type { Property } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const needs = [writersAndFaults] as const

export const properties: ReadonlyArray<Property> = [
  allowed(podSyncs, {
    id: "resource-claim.claim-matches-template",
    says: "a pod gets one ResourceClaim for each of its templates, which it owns and which has the template's content",
    needs,
    conditions: { "claim.created": "all" }
  }),
  allowed(podSyncs, {
    id: "resource-claim.status-names-own-claims",
    says: "a pod's status names only the claims that were generated for it, and loses no entry",
    needs,
    conditions: { "claims.named": "all" }
  }),
  allowed(podSyncs, {
    id: "resource-claim.reserves-for-bound-pod",
    says: "the ResourceClaim controller reserves a claim only for a bound pod that uses it and has not finished",
    needs,
    conditions: { "claim.reserved": "all" }
  }),
  prompt(podSyncs, {
    id: "resource-claim.pod-gets-claims",
    says: "a pod gets the claims of its templates, and a bound pod its missing reservations, within seconds",
    needs,
    work: { creation: "claim.created", naming: "claims.named", reservation: "claim.reserved" }
  }),
  settled(podSyncs, {
    id: "resource-claim.pods-converge",
    says: "at quiescence each pod has the claims of its templates, and each bound pod has its reservations",
    needs
  }),
  allowed(claimSyncs, {
    id: "resource-claim.kept-while-used",
    says: "a claim loses a reservation only after that pod, and its devices and its finalizer only after its last pod",
    needs,
    conditions: { "claim.released": "all", "finalizer.removed": "all", "claim.deleted": "all" }
  }),
  prompt(claimSyncs, {
    id: "resource-claim.released-after-last-pod",
    says: "a claim is released within seconds after its last pod, and a generated claim is then deleted",
    needs,
    work: { release: "claim.released", finalization: "finalizer.removed", deletion: "claim.deleted" }
  }),
  settled(claimSyncs, {
    id: "resource-claim.claims-converge",
    says: "at quiescence no claim is reserved for a pod that has ended, and no unused claim waits for its deletion",
    needs
  })
]
