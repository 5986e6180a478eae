/**
 * A controller does not act twice on one cache. It counts the creations and deletions that it has not observed yet, and
 * waits for those of earlier syncs until they expire. Since 1.36 it also postpones a sync whose caches are older than
 * its own writes.
 * Source: pkg/controller/controller_utils.go ControllerExpectations; util/consistency/consistency.go, v1.36.
 */
import type { OwnerView, UnobservedWrite } from "#model/controller/owner-view.ts"
import type { Condition } from "#model/described.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"

const isExpected = ({ age_ms }: UnobservedWrite): boolean => age_ms < expectationsTimeout_ms

export const expected = (
  { unobserved }: OwnerView<unknown>,
  type: UnobservedWrite["type"]
): ReadonlyArray<UnobservedWrite> => unobserved.filter((write) => write.type === type && isExpected(write))

export const meetsExpectations: Condition<OwnerView<unknown>, unknown> = {
  requires: "no creation or deletion of an earlier sync is expected",
  holds: ({ unobserved }) => !unobserved.some((write) => write.isOfEarlierSync && isExpected(write))
}

export const hasObservedOwnWrites: Condition<OwnerView<unknown>, unknown> = {
  requires: "the caches have reached the revisions at which earlier syncs wrote",
  holds: ({ isBehindOwnWrites }) => !isBehindOwnWrites
}
