/**
 * Each sync of a StatefulSet fails until the informer has the claim that the controller last wrote. The event of that
 * claim triggers no sync, so the controller then still waits for its back-off.
 * Source: pkg/controller/statefulset/stateful_set.go sync (EnsureReady), v1.36.
 */
import type { Pod } from "#model/objects/pod.ts"
import type { StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { claimKeys } from "#properties/kubernetes/controllers/stateful-set/claims.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import type { Period } from "#properties/framework/history/periods.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import { delayAfter_ms } from "#properties/framework/specification/unseen-failures.ts"

export type Retrying = Pick<AnyComponent, "backoff_ms" | "part">

const podsOf = ({ now }: History, { metadata }: StatefulSet): ReadonlyArray<Pod> =>
  [...now.pods.changedBy("owner", metadata.uid, 0)].flatMap((pod) => now.pods.known(pod) ?? [])

/**
 * When the controller syncs again, if all its syncs in the period have failed because of a claim. Each commit of the
 * set or of its pods triggers a sync. Such a commit lengthens the back-off during the period, and ends it afterwards.
 */
export const retryAfterClaim_ms = (history: History, component: Retrying, set: StatefulSet, period: Period): number => {
  const { pods, statefulsets } = history.now
  const { from_ms, to_ms } = period
  const triggers = [
    ...statefulsets.versions(set.metadata.uid),
    ...podsOf(history, set).flatMap(({ metadata }) => pods.versions(metadata.uid))
  ].map(({ at_ms }) => at_ms)
  const during = triggers.filter((at_ms) => at_ms >= from_ms && at_ms <= to_ms)
  const later = triggers.filter((at_ms) => at_ms > to_ms)
  return Math.min(to_ms + delayAfter_ms(component, to_ms - from_ms, during.length), ...later)
}

/** The end of that back-off for an external controller; -Infinity if no fault has delayed the event of a claim. */
export const retryAfterUnobservedClaim_ms = (history: History, component: Retrying, set: StatefulSet): number => {
  const { able, now, views } = history
  if (!views.isExternal(component.part)) return -Infinity
  const commits = podsOf(history, set)
    .flatMap(({ metadata }) => claimKeys(set, metadata.name))
    .flatMap((key) => [...now.persistentvolumeclaims.history(key)])
  const retries_ms = commits.map(({ at_ms }) => {
    const observed_ms = able.actedBy_ms("external", at_ms, "persistentvolumeclaims")
    if (observed_ms <= at_ms + viewLag_ms) return -Infinity
    return retryAfterClaim_ms(history, component, set, { from_ms: at_ms, to_ms: observed_ms })
  })
  return Math.max(-Infinity, ...retries_ms)
}
