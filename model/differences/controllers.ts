/** The differences of the controllers. */
import type { Difference } from "#model/differences/difference.ts"

export const controllersDifferences: ReadonlyArray<Difference> = []
