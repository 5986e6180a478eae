/**
 * The ResourceClaim controller reserves an allocated claim for any bound pod that names it, and removes the reservation
 * of a finished pod. It does both in turn while another consumer keeps the claim allocated.
 */
import { keyOf } from "#model/kinds.ts"
import { deviceClaimsOf } from "#model/objects/devices.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"
import { writtenObjectOf } from "#properties/known-defects/causes/written-object.ts"

const cause = (finding: Finding, history: History): boolean => {
  const { pods } = history.now
  const claim = writtenObjectOf(finding, history, "resourceclaims")
  if (claim === undefined) return false
  const { namespace } = claim.metadata
  const since_ms = history.views.externallyObservedUntil_ms("pods", history.at_ms) - viewLag_ms
  const changed = [...pods.changedBy("namespace", namespace, since_ms)].flatMap((uid) => pods.known(uid) ?? [])
  const subject = objectOf(finding, history, "pods")
  const candidates = subject === undefined ? [...pods.by("namespace", namespace), ...changed] : [subject]
  return candidates.some((pod) => pod.spec.nodeName && isOver(pod) && deviceClaimsOf(pod).includes(keyOf(claim)))
}

export const finishedPodReservedAgain: KnownDefect = {
  name: "finished-pod-reserved-again",
  says: "a shared ResourceClaim is reserved for a finished pod and released again, for as long as it stays allocated",
  requires: "A bound pod that names the claim has finished",
  source: "kubernetes/kubernetes#141274",
  scenario: "examples/known-defects/finished-pod-reserved-again.scenario.yaml",
  isSimulated: false,
  components: ["resourceclaim-controller"],
  breaks: ["resource-claim.reserves-for-bound-pod", "cluster.no-hot-loop", "cluster.quiesces"],
  cause
}
