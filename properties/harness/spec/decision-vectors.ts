/**
 * The test vectors of the decision charts: views with the writes that they allow and the work that is due in them.
 * `npm run generate -- vectors` generates them (decision-vectors/generate.ts), and docs/reference/test-vectors.md
 * explains them.
 */
import { readFileSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import { packageFile } from "#harness/package-files.ts"
import type { Collections } from "#harness/spec/decision-vectors/json-form.ts"
import type { JsonObject } from "#harness/spec/shape.ts"

export interface WriteResult {
  readonly state: string
  /** The first rule that allows the write, or else the first that applies to it. Absent if there is none. */
  readonly rule?: string
  /**
   * The conditions of that rule that are false, in any order. Empty exactly if the write is allowed. If no rule
   * applies, it has only `isAllowedInState`.
   */
  readonly unmet: ReadonlyArray<string>
}

export interface WorkResult {
  readonly state: string
  /** Absent if the state has no phases. */
  readonly phase?: string
  /** The work that is due, in any order. */
  readonly due: ReadonlyArray<{
    readonly name: string
    /** The type of its write. */
    readonly write: string
    /** The Unix time that it waits for. */
    readonly from_ms?: number
    /** The timer that it waits for. */
    readonly timer_ms?: number
  }>
}

export interface WriteVector extends WriteResult {
  readonly name: string
  readonly view: JsonObject
  readonly write: JsonObject
}

export interface WorkVector extends WorkResult {
  readonly name: string
  readonly view: JsonObject
}

export interface DecisionVectors {
  readonly format: 1
  readonly decisions: string
  readonly writes: ReadonlyArray<WriteVector>
  readonly work: ReadonlyArray<WorkVector>
  /** The conditions, states, phases and work that have no pair of vectors. */
  readonly missing: ReadonlyArray<string>
  /** By the name of a condition: the fields that it reads, and that decide none of its pairs. */
  readonly missingClauses: Readonly<Record<string, ReadonlyArray<string>>>
}

export interface Stored extends DecisionVectors {
  readonly collections: Collections
}

/** Gzipped. Each line holds the vectors of one decision chart as JSON. */
export const decisionVectorsFile: string = packageFile("properties/harness/spec/decision-vectors/vectors.ndjson.gz")

export const storedDecisionVectors = (): ReadonlyMap<string, Stored> => {
  const lines = gunzipSync(readFileSync(decisionVectorsFile)).toString("utf8").split("\n")
  const all = lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Stored)
  return new Map(all.map((vectors) => [vectors.decisions, vectors]))
}

export const listOf = (vectors: ReadonlyArray<object>): string =>
  `[${vectors.map((vector) => `\n    ${JSON.stringify(vector)}`).join(",")}\n  ]`

/** The exported file has one vector on each line, because indented views would be ten times as long. */
export const decisionVectorsText = ({
  decisions,
  format,
  missing,
  missingClauses,
  work,
  writes
}: DecisionVectors): string =>
  [
    `{\n  "format": ${format}`,
    `"decisions": ${JSON.stringify(decisions)}`,
    `"missing": ${JSON.stringify(missing)}`,
    `"missingClauses": ${JSON.stringify(missingClauses)}`,
    `"writes": ${listOf(writes)}`,
    `"work": ${listOf(work)}\n}\n`
  ].join(",\n  ")
