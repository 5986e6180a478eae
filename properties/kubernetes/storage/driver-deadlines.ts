/** The deadline for one step of the simulated CSI driver, which waits only after a call or a request has failed. */
import { keyOf } from "#model/kinds.ts"
import { driverRetry_ms_max, driverWorkers, storageTimeout_ms } from "#model/limits/storage.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import type { Unless } from "#properties/framework/property.ts"

/** A recording shows neither a driver's failures nor its timeout. */
export const showsDriver = ({ requests }: History): boolean => requests.hasFaults

/** A sync with one call to the storage system. It may first wait for a worker. */
export const driverCall_ms = ({ now }: History): number =>
  sync_ms + slow(storageTimeout_ms) * Math.ceil(now.persistentvolumeclaims.all().length / driverWorkers)

/** The driver's own failures postpone the deadline by at most two of its longest back-offs. */
export const driverBackoff = (queue: string, applies: (history: History, claim: Claim) => boolean): Unless<Claim> => ({
  ...retryBackoff,
  atMost_ms: 2 * slow(driverRetry_ms_max),
  when: (claim, { history }) => applies(history, claim) && history.backoffs.end_ms(queue, keyOf(claim))
})
