/** Describes an obligation that has missed its deadline. */
import { momentText, type Timeline } from "#properties/framework/moment-text.ts"
import type { Obligation } from "#properties/framework/property.ts"

/**
 * Overdue work on a running clock is reported when it ends, so that the report tells a late repair from none. It counts
 * as never done after this long, which exceeds the scheduler's periodic flush and the expiry of expectations.
 */
export const never_ms = 345_000

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

const outcomeOf = ({ ended, since_ms }: Obligation, now_ms: number): string => {
  if (ended === undefined) return `it was still not done ${seconds(now_ms - since_ms)} later`
  const after = seconds(ended.at_ms - since_ms)
  return ended.isRepaired ? `it was done late, after ${after}` : `it was not done in the ${after} for which it was due`
}

/** `healed_ms` is when the faults ended. */
export const overdueMessage = (
  obligation: Obligation,
  now_ms: number,
  healed_ms: number,
  timeline: Timeline
): string => {
  const { detail, entity, running_ms, since_ms, within_ms } = obligation
  const subject = `${entity}: ${detail ? `${detail}; ` : ""}pending since ${momentText(since_ms, timeline)}`
  if (running_ms !== undefined)
    return `${subject} with a deadline of ${seconds(within_ms)}; ${outcomeOf(obligation, now_ms)}`
  const from = since_ms >= healed_ms ? "later" : `after the faults were healed at ${momentText(healed_ms, timeline)}`
  return `${subject}; the deadline was ${seconds(within_ms)} ${from}`
}
