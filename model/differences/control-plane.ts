/** The differences of the control plane. */
import type { Difference } from "#model/differences/difference.ts"

export const controlPlaneDifferences: ReadonlyArray<Difference> = []
