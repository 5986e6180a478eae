/** The outcome of a case of a suite: what every correct implementation does in it. See docs/reference/suites.md. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"

/**
 * Claims how many of the case's objects match a pattern. An object belongs to the case if its namespace or its name
 * begins with the case's id.
 */
export const Count = Schema.Struct({
  /** A resource of the API, or a kind of fact outside it, such as "containers" or "traffic". */
  resource: Schema.String,
  count: Schema.Number,
  /** Without it the number is exact. */
  bound: Schema.optionalKey(Schema.Literals(["atLeast", "atMost"])),
  /** The pattern. */
  having: Schema.optionalKey(json<object>()),
  /** Counts the matching items of this list in the matching objects, instead of the objects. */
  items: Schema.optionalKey(Schema.Struct({ field: Schema.String, having: json<object>() })),
  /** Counts only the objects that were created before the change, or only the others. */
  created: Schema.optionalKey(Schema.Literals(["beforeChange", "sinceChange"])),
  /** Also counts the deleted objects, in their last state. */
  includesDeleted: Schema.optionalKey(Schema.Boolean),
  /** Also counts the objects whose namespace and name do not begin with the case's id. */
  isClusterWide: Schema.optionalKey(Schema.Boolean),
  /** Kubernetes misses the claim because of this known defect, if the component with that defect is replaced. */
  knownDefect: Schema.optionalKey(Schema.String),
  /** The first release of Kubernetes for which the claim is made, such as "1.35". */
  since: Schema.optionalKey(Schema.String),
  /** The first release for which the claim is no longer made. */
  before: Schema.optionalKey(Schema.String)
})
export type Count = typeof Count.Type

/** Claims at which moments of a period all the counts are true together. Its times count from the change. */
export const TimedClaim = Schema.Struct({
  holds: Schema.Literals(["throughout", "sometime", "never"]),
  from_ms: Schema.Number,
  /** Without it the period lasts until the run ends. */
  until_ms: Schema.optionalKey(Schema.Number),
  counts: Schema.Array(Count)
})
export type TimedClaim = typeof TimedClaim.Type

export const CaseOutcome = Schema.Struct({
  /** The time of the change after the start of the session. */
  change_ms: Schema.Number,
  /** They are true once the component has no more work. */
  ends: Schema.Array(Count),
  timeline: Schema.Array(TimedClaim)
})
export type CaseOutcome = typeof CaseOutcome.Type
