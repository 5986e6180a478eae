/** Before 1.37, ComputePodQOS ignores the containers of any pod that has the field `spec.resources`. */
import { type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

export const emptyResourcesBestEffort: KnownDefect = {
  name: "empty-resources-best-effort",
  says: "a pod with an empty spec.resources is BestEffort, whatever its containers request",
  requires: "The pod has the field spec.resources",
  source: "fixed by kubernetes/kubernetes#137150",
  fixedIn: "1.37",
  scenario: "examples/known-defects/empty-resources-best-effort.scenario.yaml",
  isSimulated: true,
  components: ["api-server"],
  breaks: ["pod.best-effort-only-without-requests"],
  cause: (finding, history) => objectOf(finding, history, "pods")?.spec.resources !== undefined
}
