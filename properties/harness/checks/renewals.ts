/**
 * Which monitors receive Lease renewals. Renewals are most of a cluster's commits, and most properties that subscribe
 * to them want either the changes of every object or the time. A property that does not declare `renewals`
 * receives every renewal that it subscribes to. The history always has all of them.
 */
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Lease } from "#model/objects/lease.ts"

/** "ticks": at most one renewal in `tick_ms`, whatever the number of Leases. */
export type Renewals = "all" | "ticks" | "none"

/** A node renews its Lease every 10 s, so the deadlines that are checked at renewals allow for much longer gaps. */
export const tick_ms = 1000

const isEqualExcept = (field: string, a: object, b: object): boolean => {
  const [first, second] = [a, b] as [Record<string, unknown>, Record<string, unknown>]
  for (const key in first) if (key !== field && !equal(first[key], second[key])) return false
  for (const key in second) if (key !== field && !(key in first)) return false
  return true
}

/** True if the event changes a Lease's renewTime and resourceVersion, and nothing else in its spec and metadata. */
export const isRenewal = (event: Line["event"]): boolean => {
  if (event.type !== "object.updated" || event.resource !== "leases") return false
  const [now, before] = [event.object, event.previous] as [Lease, Lease | undefined]
  // External input may lack any of these fields. A Lease with finalizers may be in the middle of a deletion.
  if (now.spec === undefined || before?.spec === undefined || now.metadata.finalizers !== undefined) return false
  return now.spec.renewTime !== before.spec.renewTime && isEqualExcept("renewTime", now.spec, before.spec)
    && isEqualExcept("resourceVersion", now.metadata, before.metadata)
}
