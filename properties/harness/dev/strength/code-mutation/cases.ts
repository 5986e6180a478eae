/**
 * The runs that kill mutants. Their inputs are fixed, so that scores stay comparable when the generators change.
 * inputs.ndjson has one per line, named for what it exercises.
 *
 * Some were written for combinations that are rarely generated: deletion order, a quiet cluster, interrupted requests,
 * the scheduler's queue, compaction, and an isolated leader. The others were chosen greedily from some hundreds of
 * generated inputs, by mutants reached per second. All hold on the unmutated cluster
 * (code-mutation.integration.test.ts).
 */
import { readFileSync } from "node:fs"
import { charts } from "#model/cluster.ts"
import { properties } from "#properties/all.ts"
import { Conformance } from "#properties/harness/engine/check/conformance.ts"
import { Run } from "#properties/harness/engine/run.ts"
import type { RunInput } from "#properties/harness/engine/generators/run-input.ts"

export interface Case {
  readonly name: string
  /** The components for which the case is worth running. A component that no case names gets all cases. */
  readonly of: ReadonlyArray<string>
  readonly input: RunInput
}
export interface Judged {
  /** The kind of violation, the property and the message; undefined if the run held. */
  readonly broke: string | undefined
  readonly lines: number
  readonly ranAway: boolean
}

const file = process.env["PLIMSOLL_MUTATION_INPUTS"] ?? new URL("inputs.ndjson", import.meta.url)

export const cases: ReadonlyArray<Case> = readFileSync(file, "utf8").split("\n").filter((line) => line !== "")
  .map((line) => JSON.parse(line) as Case)

const casesOfFile = (path: string): ReadonlyArray<Case> => {
  const [, component = ""] = /.*\bimpl\/(?:controllers\/)?([\w-]+)/.exec(path.replaceAll("\\", "/")) ?? []
  const its = cases.filter(({ of }) => of.includes(component))
  return its.length === 0 ? cases : its
}

/** The cases for the components to which these source files belong. */
export const casesOf = (paths: ReadonlyArray<string>): ReadonlyArray<Case> => [...new Set(paths.flatMap(casesOfFile))]

export const judged = ({ input }: Case, mostLines: number): Judged => {
  const run = new Run(input, { properties, judge: () => new Conformance({ charts }) })
  let ranAway = false
  let thrown: string | undefined
  try {
    while (!ranAway && run.step()) ranAway = run.result().counts.lines > mostLines
  } catch (error) {
    // The mutant recorded an event that made a monitor throw.
    thrown = `[crash] ${String(error)}`
  }
  const { broken, counts } = run.result()
  const broke = broken === undefined ? thrown
    : `[${broken.kind}] ${broken.property}: ${broken.message.split("\n")[0]}`
  return { broke, lines: counts.lines, ranAway }
}
