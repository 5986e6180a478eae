/**
 * resource-claim: generates the ResourceClaims of pods, and releases claims after their last pod. Spec:
 * model/controllers/resource-claim.ts.
 *
 * Source: pkg/controller/resourceclaim/controller.go, v1.36.
 * Deviates: The ResourceClaim controller has one queue for pods and one for claims, and waits to observe a claim that
 * it has created. Kubernetes has one queue, and adds the claim to its cache. It applies a pod's status without a
 * precondition, whereas the simulator's patch has a resourceVersion. No verdict rests on this, because every property
 * is checked on the real runs deleted-claim-not-replaced and claim-statuses-flap.
 */
import { type Parts as FrameworkParts, together } from "#impl/controller.ts"
import { type ClaimParts, claimSyncs } from "#impl/controllers/resource-claim/claims.ts"
import { type PodParts, podSyncs } from "#impl/controllers/resource-claim/pods.ts"
import type { Controller } from "#impl/ports/controllers.ts"

export interface Parts extends FrameworkParts, PodParts, ClaimParts {}

export const controller = (parts: Partial<Parts> = {}): Controller => together(podSyncs(parts), claimSyncs(parts))
