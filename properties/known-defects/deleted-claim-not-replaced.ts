/**
 * The ResourceClaim controller keeps each claim that it has created in a mutation cache for an hour, even after the
 * claim's deletion. A sync of the pod finds it there, and creates no other.
 */
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const { resourceclaims } = history.now
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined) return false
  const generated = [...resourceclaims.changedBy("owner", pod.metadata.uid, -Infinity)]
  // The index also has a claim that is created only after this moment.
  return generated.some((uid) => resourceclaims.versions(uid).some(({ object }) => object === undefined))
}

export const deletedClaimNotReplaced: KnownDefect = {
  name: "deleted-claim-not-replaced",
  says: "a pod gets no new ResourceClaim if the one from its template is deleted within an hour of its creation",
  requires: "A claim that was generated for the pod has been deleted",
  source: "pkg/controller/resourceclaim findPodResourceClaim",
  scenario: "examples/known-defects/deleted-claim-not-replaced.scenario.yaml",
  isSimulated: false,
  components: ["resourceclaim-controller"],
  breaks: ["resource-claim.pod-gets-claims", "resource-claim.pods-converge"],
  cause
}
