/**
 * Each sync of a StatefulSet fails until the informer has the claim that the controller last wrote. The event of that
 * claim triggers no sync, so the controller then still waits for its back-off.
 * Source: pkg/controller/statefulset/stateful_set.go sync (EnsureReady), v1.36.
 */
import type { StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import { claimKeys } from "#properties/controllers/stateful-set/claims.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import { delayAfter_ms } from "#properties/framework/specification/unseen-failures.ts"

/** The end of that back-off for an external controller; -Infinity if no fault has delayed the event of a claim. */
export const retryAfterUnobservedClaim_ms = (
  { able, now, views }: History,
  component: Pick<AnyComponent, "backoff_ms" | "part">,
  set: StatefulSet
): number => {
  if (!views.isExternal(component.part)) return -Infinity
  const { uid } = set.metadata
  const pods = [...now.pods.changedBy("owner", uid, 0)].flatMap((pod) => now.pods.known(pod) ?? [])
  const triggers = [
    ...now.statefulsets.versions(uid),
    ...pods.flatMap(({ metadata }) => now.pods.versions(metadata.uid))
  ]
  const commits = pods
    .flatMap(({ metadata }) => claimKeys(set, metadata.name))
    .flatMap((key) => [...now.persistentvolumeclaims.history(key)])
  const retries_ms = commits.map(({ at_ms }) => {
    const observed_ms = able.actedBy_ms("external", at_ms, "persistentvolumeclaims")
    const later = triggers.filter((trigger) => trigger.at_ms >= at_ms)
    const isSyncedAgain = later.some((trigger) => trigger.at_ms > observed_ms)
    if (observed_ms <= at_ms + viewLag_ms || isSyncedAgain) return -Infinity
    return observed_ms + delayAfter_ms(component, observed_ms - at_ms, later.length)
  })
  return Math.max(-Infinity, ...retries_ms)
}
