/** A user's expectation as plain data. docs/reference/expectations.md describes it. */
import { Schema } from "effect"
import { Assumptions } from "#model/events/assumptions.ts"

const units_ms: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }

const expected = "a duration such as 30s or 1m30s"
export const Duration =
  Schema.String.annotate({ expected }).check(Schema.isPattern(/^(?:\d+(?:\.\d+)?(?:ms|s|m|h))+$/u, { expected }))

export const duration_ms = (duration: string): number => Math.round([...duration.matchAll(/([\d.]+)(ms|s|m|h)/g)]
  .reduce((sum, [, amount, unit]) => sum + Number(amount) * units_ms[unit!]!, 0))

export const Selection = Schema.Struct({
  kind: Schema.String,
  namespace: Schema.optionalKey(Schema.String),
  name: Schema.optionalKey(Schema.String),
  labels: Schema.optionalKey(Schema.Record(Schema.String, Schema.String))
})
export type Selection = typeof Selection.Type

export const Expectation = Schema.Struct({
  name: Schema.String.check(Schema.isPattern(/^\w[\w-]*$/u, { expected: "a name of letters, digits and dashes" })),
  select: Selection,
  always: Schema.optionalKey(Schema.String),
  from: Schema.optionalKey(Schema.Literals(["first-true", "start"])),
  eventually: Schema.optionalKey(Schema.String),
  within: Schema.optionalKey(Duration),
  /** With `within`: false if a fault pauses the deadline. Since format 10 of traces. */
  duringFaults: Schema.optionalKey(Schema.Boolean),
  /** Since format 10 of traces. */
  assume: Schema.optionalKey(Assumptions),
  /** The selection need not match any object. */
  optional: Schema.optionalKey(Schema.Boolean)
}).check(Schema.makeFilter(({ always, eventually, from, within }) =>
  always === undefined ? eventually !== undefined && from === undefined : (eventually ?? within) === undefined,
{ expected: 'either "always", with an optional "from", or "eventually", with an optional "within"' }),
Schema.makeFilter(({ duringFaults, within }) => duringFaults === undefined || within !== undefined,
  { expected: '"within" beside "duringFaults"' }))
export type Expectation = typeof Expectation.Type

/** `where` is the place of its expression, as "FILE:LINE". */
export const PlacedExpectation = Schema.Struct({ expectation: Expectation, where: Schema.String })
export type PlacedExpectation = typeof PlacedExpectation.Type
