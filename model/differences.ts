/** The table of the differences between the simulator and Kubernetes that a property can see. */
import { controlPlaneDifferences } from "#model/differences/control-plane.ts"
import { controllersDifferences } from "#model/differences/controllers.ts"
import type { Difference } from "#model/differences/difference.ts"
import { kubeletDifferences } from "#model/differences/kubelet.ts"

export const differences: ReadonlyArray<Difference> = [
  ...controlPlaneDifferences,
  ...controllersDifferences,
  ...kubeletDifferences
]
