/** Writes the claims of a case's outcome. Each function returns a list, so that claims combine by spreading. */
import type { Count, TimedClaim } from "#model/events/operations/outcomes.ts"

export type Counts = ReadonlyArray<Count>
export type Timeline = ReadonlyArray<TimedClaim>

const refining =
  (fields: Partial<Count>) =>
  (counts: Counts): Counts =>
    counts.map((count) => ({ ...count, ...fields }))

export const atLeast = refining({ bound: "atLeast" })
export const atMost = refining({ bound: "atMost" })
export const createdBefore = refining({ created: "beforeChange" })
export const createdSince = refining({ created: "sinceChange" })
export const withDeleted = refining({ includesDeleted: true })
export const clusterWide = refining({ isClusterWide: true })
export const since = (release: string, counts: Counts): Counts => refining({ since: release })(counts)
export const before = (release: string, counts: Counts): Counts => refining({ before: release })(counts)
export const unlessDefect = (knownDefect: string, counts: Counts): Counts =>
  counts.map((count) => ({ knownDefect, ...count }))

/** Counts the items of a list, such as "endpoints" or "subsets.addresses", however they are spread over objects. */
export const countedItems = (resource: string, field: string, count: number, having: object = {}): Counts => [
  { resource, count, items: { field, having } }
]

/** By default it lasts from the change until the run ends. */
type Period = Partial<Pick<TimedClaim, "from_ms" | "until_ms">>

const timed =
  (holds: TimedClaim["holds"]) =>
  (counts: Counts, period: Period = {}): Timeline => [{ holds, from_ms: 0, ...period, counts }]

export const throughout = timed("throughout")
export const sometime = timed("sometime")
export const never = timed("never")

/** The counts are false from the change until `earliest_ms`, and true at some moment until `latest_ms`. */
export const firstBetween = (earliest_ms: number, latest_ms: number, counts: Counts): Timeline => [
  ...never(counts, { until_ms: earliest_ms }),
  ...sometime(counts, { from_ms: earliest_ms, until_ms: latest_ms })
]

/**
 * The claims that remain if a fault delays the component's work. A deadline is dropped. A period that begins after the
 * change has a deadline at its start, so it is dropped whole.
 */
export const withoutDeadlines = (timeline: Timeline): Timeline =>
  timeline.flatMap((claim) => {
    if (claim.holds === "sometime") return sometime(claim.counts, { from_ms: claim.from_ms })
    return claim.from_ms > 0 ? [] : [claim]
  })
