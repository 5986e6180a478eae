/**
 * Variations of a corpus entry. Some operations and faults are dropped or shifted in time, and new faults and
 * task-order choices are added. One variation in three drops and shifts nothing.
 */
import * as fc from "fast-check"
import type { Fault } from "#model/events/faults.ts"
import type { Moment } from "#model/events/moment.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

const nudge_ms = 3_000 // ASSUMED: what happens to an object is mostly decided within seconds.

interface Nudge {
  readonly isKept: boolean
  readonly by_ms: number
}
const unchanged: Nudge = { isKept: true, by_ms: 0 }
/** One item in ten is dropped, and one in three is shifted. */
const nudge: fc.Arbitrary<Nudge> = fc.record({
  draw: fc.nat(9), isMoved: fc.constantFrom(false, false, true), far_ms: logUniform(1, nudge_ms), isLater: fc.boolean()
}).map(({ draw, isMoved, far_ms, isLater }) =>
  ({ isKept: draw > 0, by_ms: !isMoved ? 0 : isLater ? far_ms : -far_ms }))

type Placed = { readonly at_ms: number; readonly upon?: Moment }
/** Shifts an item's time, or its delay if it has an event trigger. */
const moved = <T extends Placed>(one: T, by_ms: number, latest_ms: number): T => one.upon === undefined
  ? { ...one, at_ms: Math.min(latest_ms, Math.max(0, one.at_ms + by_ms)) }
  : { ...one, upon: { ...one.upon, delay_ms: Math.max(0, one.upon.delay_ms + by_ms) } }

const nudged = <T extends Placed>(
  all: ReadonlyArray<T>, nudges: ReadonlyArray<Nudge>, latest_ms: number
): ReadonlyArray<T> => all.flatMap((one, i) => {
  const { isKept, by_ms } = nudges[i] ?? unchanged
  return isKept ? [moved(one, by_ms, latest_ms)] : []
}).sort((a, b) => a.at_ms - b.at_ms)

export interface Other {
  /** Generates additional faults for the input. */
  readonly faults: (input: RunInput) => fc.Arbitrary<ReadonlyArray<Fault>>
  readonly choices: fc.Arbitrary<ReadonlyArray<number>>
}

/** A variation has all phases, even if its corpus entry was shrunk to fewer. */
export const variation = (
  entry: RunInput, { faults, choices }: Other, phases: Pick<RunInput, "core_ms" | "healed_ms">
): fc.Arbitrary<RunInput> => {
  const exactly = (n: number) => ({ minLength: n, maxLength: n })
  return fc.record({
    isStill: fc.constantFrom(true, false, false),
    seed: fc.oneof(fc.constant(entry.seed), fc.nat(0x7fff_ffff)), order: fc.oneof(fc.constant(entry.choices), choices),
    ofOperations: fc.array(nudge, exactly(entry.operations.length)),
    ofFaults: fc.array(nudge, exactly(entry.faults.length)), more: fc.oneof(fc.constant([]), faults(entry))
  }).map(({ isStill, seed, order, ofOperations, ofFaults, more }): RunInput => {
    const { until_ms: _, ...kept } = entry
    const { safety_ms, topology } = kept
    const operations = nudged(entry.operations, isStill ? [] : ofOperations, safety_ms)
    const old = nudged(entry.faults, isStill ? [] : ofFaults, safety_ms)
    return { ...kept, ...phases, seed, choices: order, operations, faults: validFaults([...old, ...more], topology) }
  })
}
