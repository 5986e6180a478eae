/**
 * Trace mutation testing on recordings of real clusters. They are mutated in memory, and checked as `plimsoll judge`
 * checks them.
 */
import type { AnyStateMachine } from "xstate"
import { ExternalChecker } from "#harness/modes/judge/check/checker.ts"
import { ofStreams } from "#harness/modes/judge/check/streams.ts"
import { newFacts } from "#harness/recordings/read.ts"
import { Segmenter } from "#harness/recordings/read/segments.ts"
import { limitsOf } from "#harness/recordings/read/flags.ts"
import type { Observation } from "#harness/recordings/read/observations.ts"
import { Order } from "#harness/recordings/read/order.ts"
import { RecordingReader } from "#harness/recordings/read/formats/recording.ts"
import type { Need } from "#properties/framework/required-events.ts"
import type { Property } from "#properties/framework/property.ts"
import { whyEquivalent } from "#harness/detection/trace-mutation/recorded-equivalence.ts"
import { semanticMutators } from "#harness/detection/trace-mutation/recorded-semantic.ts"
import { ofEvents } from "#harness/detection/trace-mutation/recorded-mutate.ts"
import {
  type Mutator, type Mutant, type Recorded, RecordedHistory, applyMutant
} from "#harness/detection/trace-mutation/recorded-history.ts"
import type { Pick } from "#harness/detection/trace-mutation/mutate.ts"

export const mutators: Readonly<Record<string, Mutator>> = { ...ofEvents, ...semanticMutators }

export interface Options {
  readonly charts: Readonly<Record<string, AnyStateMachine>>
  readonly properties: ReadonlyArray<Property>
  /** Mutants of each kind, over all recordings. */
  readonly perKind: number
  readonly pick: Pick
}
export type Rejected = { readonly by: "charts" | "promises"; readonly message: string }
export interface RecordedScore {
  mutants: number
  equivalent: number
  byCharts: number
  rejected: number
}
export interface RecordedSurvivor {
  readonly kind: string
  readonly file: string
  readonly what: string
}
export interface RecordedResult {
  readonly scores: Readonly<Record<string, RecordedScore>>
  readonly survivors: ReadonlyArray<RecordedSurvivor>
  /** The number of equivalent mutants, by reason. */
  readonly reasons: Readonly<Record<string, number>>
  /** Mutants that a rule classified as equivalent and that were rejected all the same, so the rule is too wide. */
  readonly contradicted: ReadonlyArray<RecordedSurvivor & { readonly why: string; readonly message: string }>
}

/** One violation in the recording, if there is any. A chart's is preferred to a property's. */
export const rejected = (
  lines: Recorded, { charts, properties }: Judging
): Rejected | undefined => {
  const facts = newFacts()
  const checker = new ExternalChecker({ charts, properties, limits: () => limitsOf(facts.flags) })
  const segments = new Segmenter(checker, facts)
  const order = new Order()
  const reader = new RecordingReader(facts)
  let into: Array<Observation> = []
  const flush = (): void => {
    for (const one of into) segments.onEvent(one)
    into = []
  }
  for (const [at, line] of lines.entries()) {
    const observation = reader.read(line as never, String(at + 1))
    if (observation !== undefined) order.onEvent(observation, into)
    flush()
  }
  order.end(into)
  flush()
  segments.end()
  const metNeeds = new Set<Need>(["objects", "versions", "times"])
  for (const source of facts.sources) metNeeds.add(source as Need)
  for (const resource of segments.resources) if (!segments.partial.has(resource)) metNeeds.add(resource as Need)
  const broken =
    [...checker.verdicts(metNeeds), ...ofStreams(facts.streams)].filter(({ verdict }) => verdict === "broken")
  const [first] = broken.toSorted((a, b) => (a.kind === "chart" ? 0 : 1) - (b.kind === "chart" ? 0 : 1))
  if (first === undefined) return undefined
  return { by: first.kind === "chart" ? "charts" : "promises", message: `${first.id}: ${first.breach!.message}` }
}
type Judging = { readonly charts: Options["charts"]; readonly properties: Options["properties"] }

const generateMutant = (mutator: Mutator, history: RecordedHistory, pick: Pick): Mutant | undefined => {
  const { events } = history
  const places = events.length
  const from = pick(places)
  for (let tries = 0; tries < places; tries++) {
    const mutant = mutator(history, events[(from + tries) % places]!, pick)
    if (mutant !== undefined) return mutant
  }
  return undefined
}

export const mutationTestRecordings = (
  recordings: ReadonlyArray<{ readonly file: string; readonly lines: Recorded }>, options: Options
): RecordedResult => {
  const histories = recordings.map(({ file, lines }) => {
    const baseline = rejected(lines, options)
    if (baseline !== undefined) throw new Error(`${file} is rejected before it is mutated: ${baseline.message}`)
    return { file, history: new RecordedHistory(lines) }
  })
  const scores: Record<string, RecordedScore> = {}
  const reasons: Record<string, number> = {}
  const survivors: Array<RecordedSurvivor> = []
  const contradicted: Array<RecordedResult["contradicted"][number]> = []
  for (const [kind, mutator] of Object.entries(mutators)) {
    const score = scores[kind] = { mutants: 0, equivalent: 0, byCharts: 0, rejected: 0 }
    // The recording is picked at random for each mutant, so that all get about the same share.
    for (let tries = 0; tries < 10 * options.perKind && score.mutants < options.perKind; tries++) {
      const { file, history } = histories[(options.pick(histories.length))]!
      const mutant = generateMutant(mutator, history, options.pick)
      if (mutant === undefined) continue
      score.mutants++
      const why = whyEquivalent(kind, mutant, history)
      const found = rejected(applyMutant(mutant, history.lines), options)
      if (why !== undefined && found === undefined) {
        score.equivalent++
        reasons[why] = (reasons[why] ?? 0) + 1
        continue
      }
      if (why !== undefined) contradicted.push({ kind, file, what: mutant.what, why, message: found!.message })
      if (found === undefined) survivors.push({ kind, file, what: mutant.what })
      else {
        score.rejected++
        if (found.by === "charts") score.byCharts++
      }
    }
  }
  return { scores, survivors, reasons, contradicted }
}
