/**
 * Trace mutation testing: mutates recorded traces, and checks whether the charts and properties detect it.
 *
 * The charts catch a mutant by rejecting an event, and the properties by a violation. A mutant that
 * trace-mutation/equivalence.ts classifies as equivalent is not counted.
 */
import type { AnyStateMachine } from "xstate"
import type { Line } from "#model/events.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import type { Property } from "#properties/framework/property.ts"
import { Equivalence } from "#harness/detection/trace-mutation/equivalence.ts"
import {
  kinds, mutantAt, vocabularyOf, type Kind, type Mutant, type Pick
} from "#harness/detection/trace-mutation/mutate.ts"

export interface Options {
  readonly charts: Readonly<Record<string, AnyStateMachine>>
  readonly properties: ReadonlyArray<Property>
  /** Mutants per kind. */
  readonly perKind: number
  readonly pick: Pick
}

export interface Score {
  readonly mutants: number
  readonly equivalent: number
  readonly byCharts: number
  /** Caught by charts or properties. */
  readonly caught: number
}
export interface Survivor {
  readonly kind: Kind
  readonly what: string
  readonly line: Line
}
export interface MutationResult {
  readonly scores: Readonly<Record<Kind, Score>>
  readonly survivors: ReadonlyArray<Survivor>
}

export type Caught = { readonly by: "charts" | "properties"; readonly message: string }

const byCharts = (lines: ReadonlyArray<Line>, { charts }: Options): string | undefined => {
  const conformance = new Conformance({ charts })
  for (const line of lines) {
    const disagreement = conformance.line(line)
    if (disagreement !== undefined) return disagreement.message
  }
  return undefined
}

const batch = 500 // ASSUMED: most mutants are caught early.

/** Checks safety properties throughout the trace, and liveness properties at its end if it reached the healed phase. */
const byProperties = (lines: ReadonlyArray<Line>, { properties }: Options): string | undefined => {
  const monitors = new Monitors(properties)
  for (let from = 0; from < lines.length; from += batch) {
    const [broken] = monitors.onEvent(lines.slice(from, from + batch))
    if (broken !== undefined) return broken.message
  }
  const healed = lines.findLast(({ event }) => event.type === "phase.began" && event.phase === "healed")
  if (healed === undefined) return undefined
  const end_ms = lines.at(-1)!.at_ms
  const overdue = monitors.overdue(end_ms, healed.at_ms, "healed") ?? monitors.overdueWork(end_ms, healed.at_ms)
  return (overdue ?? monitors.firstViolationAtQuiescence(end_ms))?.message
}

export const caught = (lines: ReadonlyArray<Line>, options: Options): Caught | undefined => {
  const chart = byCharts(lines, options)
  if (chart !== undefined) return { by: "charts", message: chart }
  const property = byProperties(lines, options)
  return property === undefined ? undefined : { by: "properties", message: property }
}

/** Events of the run itself come from the harness and not from a component, so they are not mutated. */
const isMutable = (line: Line): boolean => line.actor !== "world"

const generateMutant = (
  kind: Kind, lines: ReadonlyArray<Line>, options: Options, vocabulary: ReturnType<typeof vocabularyOf>
): Mutant | undefined => {
  for (let tries = 0; tries < 200; tries++) {
    const at = options.pick(lines.length)
    const mutant = isMutable(lines[at]!) ? mutantAt(kind, lines, at, vocabulary, options.pick) : undefined
    if (mutant !== undefined) return mutant
  }
  return undefined
}

export const mutationTest = (traces: ReadonlyArray<ReadonlyArray<Line>>, options: Options): MutationResult => {
  const none = { mutants: 0, equivalent: 0, byCharts: 0, caught: 0 }
  const scores = Object.fromEntries(kinds.map((kind) => [kind, { ...none }])) as
    Record<Kind, { mutants: number; equivalent: number; byCharts: number; caught: number }>
  const survivors: Array<Survivor> = []
  for (const lines of traces) {
    const baseline = caught(lines, options)
    if (baseline !== undefined) throw new Error(`the trace is rejected before it is mutated: ${baseline.message}`)
    const vocabulary = vocabularyOf(lines)
    const equivalence = new Equivalence(lines, options.charts)
    for (const kind of kinds) {
      for (let i = 0; i < options.perKind; i++) {
        const mutant = generateMutant(kind, lines, options, vocabulary)
        if (mutant === undefined) break
        const score = scores[kind]
        score.mutants++
        if (equivalence.isEquivalent(mutant)) {
          score.equivalent++
          continue
        }
        const found = caught(mutant.lines, options)
        if (found === undefined) survivors.push({ kind, what: mutant.what, line: lines[mutant.seq]! })
        else {
          score.caught++
          if (found.by === "charts") score.byCharts++
        }
      }
    }
  }
  return { scores, survivors }
}
