/** Says which of its needs an input does not meet, for a property or chart that was skipped. */
import { isSource, type Need, sources } from "#properties/framework/required-events.ts"

export interface Skip {
  /** The need that the input does not meet, if that is the cause. */
  readonly unmetNeed?: Need
  /** Why it was skipped, as a clause: "the input has no container runtime events". */
  readonly reason: string
}

/** Only these charts and properties can be checked; all others are skipped. */
export interface Restriction {
  readonly ids: ReadonlySet<string>
  readonly skip: Skip
}

export const simulatorOnly: Skip = { reason: "valid only for simulated runs" }
export const notForSessions: Skip = { reason: "for recorded clusters; a session has equivalents that use more events" }
export const endsEarly: Skip = { reason: "without --all-properties, the run ended before the cluster was quiescent" }
export const withoutElection: Skip = {
  reason: "the run has no election of the cloud controller manager or the CSI driver"
}
export const endsInGap: Skip = { reason: "the input ends in a gap, or under faults" }
export const needsHistory: Skip = { reason: "a snapshot has no history" }

const order: ReadonlyArray<string> = Object.keys(sources)

/** Names one of the unmet needs: the one that an input is least likely to have. */
export const skipFor = (unmet: ReadonlyArray<Need>): Skip => {
  const [need] = unmet.toSorted((a, b) => order.indexOf(b) - order.indexOf(a))
  if (need === undefined) return { reason: "charts of objects or events that the input does not have" }
  const reason = isSource(need) ? `the input has no ${sources[need]}` : `the input does not have all ${need}`
  return { unmetNeed: need, reason }
}

/** For a need that the input meets only in part. */
export const skipForIncomplete = (need: Need): Skip =>
  isSource(need) ? { ...skipFor([need]), reason: "the audit log does not show every deletion" } : skipFor([need])
