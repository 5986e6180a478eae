/**
 * After a new list, an informer shows a pod and its namesake as an update. The ResourceClaim controller reads only the
 * new pod, so it does not sync the claims of the old one.
 */
import { consumersOf } from "#model/objects/devices.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const claim = objectOf(finding, history, "resourceclaims")
  return claim !== undefined && consumersOf(claim).some(({ uid }) => history.views.mayHaveMissedDeletion("pods", uid))
}

export const replacedPodKeepsClaim: KnownDefect = {
  name: "replaced-pod-keeps-claim",
  says: "a ResourceClaim keeps its devices if its pod is replaced by a namesake between two lists",
  requires: "A fault delayed the controller at that change, and the controller has then listed again",
  source: "pkg/controller/resourceclaim NewController, enqueuePod",
  scenario: "examples/known-defects/replaced-pod-keeps-claim.scenario.yaml",
  isSimulated: false,
  components: ["resourceclaim-controller"],
  breaks: ["resource-claim.released-after-last-pod", "resource-claim.claims-converge"],
  cause
}
