/**
 * The test vectors of the charts: event sequences that a chart accepts, and events that it rejects. `npm run generate
 * -- vectors` generates them (chart-vectors/generate.ts), and docs/reference/test-vectors.md explains them.
 */
import { readFileSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import type { Envelope, Event, StateValue } from "#model/events.ts"
import type { Emitted } from "#harness/checks/conformance/obligations.ts"
import { packageFile } from "#harness/package-files.ts"

/**
 * A line of a trace without `chart` and `state`. Its `at_ms` advances with `clock_ms`, but never past the deadline of
 * an obligation.
 */
export interface Offered extends Envelope {
  readonly event: Event
}
export interface Step extends Offered {
  /** The chart's state after the event. */
  readonly state: StateValue
  /**
   * The obligations that the step starts: an event of this `type`, `chart` and `entity` must follow `within_ms`. Absent
   * if there are none.
   */
  readonly emits?: ReadonlyArray<Emitted>
}

export interface Accepted {
  /** Unique in its chart. */
  readonly name: string
  /** The transitions that the steps take, by their `meta.index` in ascending order. */
  readonly covers: ReadonlyArray<number>
  /** A guard that is false for the last step, which another transition then accepts. */
  readonly falseGuard?: string
  readonly steps: ReadonlyArray<Step>
}
export interface Rejected {
  /** Unique in its chart. */
  readonly name: string
  /** A guard that is false for the event, or null if the state has no transition for the event's type. */
  readonly guard: string | null
  /** The accepted steps before the event. */
  readonly steps: ReadonlyArray<Step>
  readonly event: Offered
  /** The explanation that `plimsoll judge` gives. */
  readonly reason: string
}
/** A transition that no accepted vector covers, or a guard that has no rejected vector. */
export type Missing =
  | { readonly transition: number; readonly reason: string }
  | { readonly guard: string; readonly reason: string }

export interface ChartVectors {
  readonly format: 1
  readonly chart: string
  /** The chart's default limits, which the vectors assume. Absent if the chart has none. */
  readonly limits?: Readonly<Record<string, unknown>>
  /** One sequence that ends in each transition, and sequences with a number at the bound of a guard. */
  readonly accepted: ReadonlyArray<Accepted>
  readonly rejected: ReadonlyArray<Rejected>
  readonly missing: ReadonlyArray<Missing>
}

/** Gzipped. Each line holds a chart's name, a tab, and the chart's vectors as JSON. */
export const vectorsFile: string = packageFile("properties/harness/spec/chart-vectors/vectors.tsv.gz")

let stored: ReadonlyMap<string, string> | undefined

/** The JSON of each chart's vectors, by the chart's name. */
export const storedVectors = (): ReadonlyMap<string, string> =>
  stored ??= new Map(gunzipSync(readFileSync(vectorsFile)).toString("utf8").split("\n")
    .filter((line) => line !== "").map((line) => line.split("\t") as [string, string]))

/** The vectors of a chart, such as "leader-election.elector". */
export const chartVectors = (chart: string): ChartVectors => {
  const json = storedVectors().get(chart)
  if (json === undefined) throw new Error(`there are no test vectors for the chart "${chart}"`)
  return JSON.parse(json) as ChartVectors
}
