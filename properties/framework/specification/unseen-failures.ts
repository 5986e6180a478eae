/**
 * The back-off of an external controller whose failed requests no event attributes to a subject. Only the faults show
 * for how long its syncs can have failed. Source: client-go util/workqueue, ItemExponentialFailureRateLimiter, v0.37.
 */
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { Failing } from "#properties/framework/history/interruptions.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"

const failsSyncs = ({ liveReads = [] }: AnyComponent, { resource, verb }: Failing): boolean => {
  if (liveReads === "any") return verb !== "watch"
  return [undefined, "get", "list"].includes(verb) && liveReads.some((read) => read === (resource ?? read))
}

/** Every back-off has reached its maximum after this many failures. */
const failures_max = 64

/** The delay after every retry has failed for that long. The sync for each of `events` is a further failure. */
export const delayAfter_ms = (
  { backoff_ms }: Pick<AnyComponent, "backoff_ms">,
  failing_ms: number,
  events = 1
): number => {
  let failures = 1
  let next_ms = backoff_ms(failures)
  while (next_ms <= failing_ms && failures < failures_max) next_ms += backoff_ms(++failures)
  return backoff_ms(failures + events)
}

/**
 * The latest time of the retry of work that is due since `since_ms`; -Infinity if no fault can have failed it unseen.
 */
export const retryAfterUnseenFailures_ms = (history: History, component: AnyComponent, since_ms: number): number => {
  if (component.liveReads === undefined || !history.views.isExternal(component.part)) return -Infinity
  let first_ms = -Infinity
  let retry_ms = -Infinity
  for (const { from_ms, to_ms } of history.able.failingPeriods("external", (fails) => failsSyncs(component, fails))) {
    if (to_ms < since_ms) continue
    // A retry that falls into the next fault continues the series of failures.
    if (from_ms > retry_ms) first_ms = from_ms
    retry_ms = Math.max(retry_ms, to_ms + slow(delayAfter_ms(component, to_ms - first_ms)))
  }
  return retry_ms
}
