/** The differences of the controllers, the scheduler and the storage driver. */
import { generalDifferences } from "#model/differences/controllers/general.ts"
import { networkDifferences } from "#model/differences/controllers/network.ts"
import { nodeDifferences } from "#model/differences/controllers/nodes.ts"
import { schedulerDifferences } from "#model/differences/controllers/scheduler.ts"
import { storageDifferences } from "#model/differences/controllers/storage.ts"
import { workloadDifferences } from "#model/differences/controllers/workloads.ts"
import type { Difference } from "#model/differences/difference.ts"

export const controllersDifferences: ReadonlyArray<Difference> = [
  ...generalDifferences,
  ...workloadDifferences,
  ...nodeDifferences,
  ...networkDifferences,
  ...storageDifferences,
  ...schedulerDifferences
]
