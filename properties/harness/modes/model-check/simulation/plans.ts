/** Generates what happens in a random run of a scope, and simpler forms of it. All weights and ranges are ASSUMED. */
import { Schema } from "effect"
import * as fc from "fast-check"
import type { RuleScope } from "#model/composition/scope.ts"
import { id, logUniform } from "#harness/generate/numbers.ts"

const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

/** A try to make the next change of a sequence. */
const PlannedChange = Schema.Struct({
  sequence: Count,
  /** Chooses among the possible changes. */
  pick: Count,
  /** It waits for this many commits or as many idle seconds, then for this time, then until a change is possible. */
  commits: Count,
  delay_ms: Count
})
export type PlannedChange = typeof PlannedChange.Type

const FaultKind = Schema.Literals(["lag", "crash", "pause", "error", "delay", "lost-response", "stale-server"])
export type FaultKind = typeof FaultKind.Type

const PlannedFault = Schema.Struct({
  kind: FaultKind,
  /** Choose the process, and the resource of a lag. */
  process: Count,
  resource: Count,
  /** It begins when this many changes have been made, and this many commits have followed. */
  changes: Count,
  commits: Count,
  duration_ms: Count
})
export type PlannedFault = typeof PlannedFault.Type

export const Plan = Schema.Struct({
  seed: Schema.Int,
  changes: Schema.Array(PlannedChange),
  faults: Schema.Array(PlannedFault)
})
export type Plan = typeof Plan.Type

const faults_max = 8

const few = (most: number): fc.Arbitrary<number> => fc.oneof(fc.constant(0), logUniform(1, most))

/** The scope's bounds say which faults it assumes. A run exceeds their numbers. */
export const faultKindsOf = (scope: RuleScope, losesResponses: boolean): ReadonlyArray<FaultKind> => [
  "lag",
  "pause",
  "error",
  "delay",
  ...((scope.crashes ?? 0) > 0 ? (["crash"] as const) : []),
  ...(scope.hasStaleRelist === true ? (["stale-server"] as const) : []),
  ...(losesResponses ? (["lost-response"] as const) : [])
]

const weights: Readonly<Record<FaultKind, number>> = {
  lag: 10,
  crash: 4,
  pause: 1,
  error: 1,
  delay: 1,
  "lost-response": 3,
  "stale-server": 2
}

export const plansOf = (scope: RuleScope, kinds: ReadonlyArray<FaultKind>): fc.Arbitrary<Plan> => {
  const sequences = scope.sequences.flatMap((items, sequence) => items.map(() => sequence))
  const size = sequences.length
  const shuffled = fc.shuffledSubarray(sequences, { minLength: size })
  // A change may have to wait for one of another sequence, so some runs try each twice. Others stop early.
  const order = fc.oneof(
    shuffled,
    fc.tuple(shuffled, shuffled).map((both) => both.flat()),
    fc.shuffledSubarray(sequences)
  )
  const timing = fc.record({ pick: fc.nat(999), commits: few(30), delay_ms: few(3_000) })
  const changes = fc
    .tuple(order, fc.array(timing, { minLength: 2 * size, maxLength: 2 * size }))
    .map(([all, timings]) => all.map((sequence, index) => ({ sequence, ...timings[index]! })))
  const fault = fc.record({
    kind: fc.oneof(...kinds.map((kind) => ({ weight: weights[kind], arbitrary: fc.constant(kind) }))),
    process: fc.nat(999),
    resource: fc.nat(999),
    changes: fc.oneof(fc.constant(0), fc.nat(size), fc.nat(size)),
    commits: few(30),
    duration_ms: logUniform(500, 30_000)
  })
  return fc.noBias(fc.record({ seed: id, changes, faults: fc.array(fault, { maxLength: faults_max, size: "max" }) }))
}

function* withEachReplaced<Item>(
  items: ReadonlyArray<Item>,
  formsOf: (item: Item) => ReadonlyArray<Item>
): Generator<ReadonlyArray<Item>> {
  for (const [index, item] of items.entries()) {
    for (const form of formsOf(item)) yield items.with(index, form)
  }
}

const smaller = (number: number): ReadonlyArray<number> => [...new Set([0, number >> 1])].filter((one) => one < number)

/** Each has fewer elements, or one smaller number. */
export function* simplerPlans(plan: Plan): Generator<Plan> {
  const { changes, faults } = plan
  if (faults.length > 1) yield { ...plan, faults: [] }
  for (const index of faults.keys()) yield { ...plan, faults: faults.toSpliced(index, 1) }
  for (const index of changes.keys()) yield { ...plan, changes: changes.toSpliced(index, 1) }
  const earlierFaults = withEachReplaced(faults, (fault) => [
    ...smaller(fault.changes).map((number) => ({ ...fault, changes: number })),
    ...smaller(fault.commits).map((commits) => ({ ...fault, commits }))
  ])
  for (const simpler of earlierFaults) yield { ...plan, faults: simpler }
  const earlierChanges = withEachReplaced(changes, (change) => [
    ...smaller(change.commits).map((commits) => ({ ...change, commits })),
    ...(change.delay_ms > 0 ? [{ ...change, delay_ms: 0 }] : [])
  ])
  for (const simpler of earlierChanges) yield { ...plan, changes: simpler }
}
