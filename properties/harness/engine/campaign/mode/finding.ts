/** Describes a shrunk failure of a campaign as a finding. */
import type { Line } from "#model/events.ts"
import { type Failed, nameOf } from "#properties/harness/engine/campaign/tally.ts"
import { plural } from "#properties/harness/engine/counts.ts"
import { explainTrace } from "#properties/harness/engine/explain.ts"
import { stepsIn, timedStepText } from "#properties/harness/engine/explain/steps.ts"
import type { RunInput } from "#properties/harness/engine/generators/run-input.ts"
import { commandText } from "#properties/harness/engine/report/command-text.ts"
import { explanationText, namesIn } from "#properties/harness/engine/report/explanation.ts"
import { type Finding, findingOf, optionalRow } from "#properties/harness/engine/report/report.ts"
import type { Names } from "#traces/names.ts"

export interface Size {
  readonly operations: number
  readonly faults: number
  readonly choices: number
}

export const sizeOf = (input: RunInput): Size => ({
  operations: input.operations.length,
  faults: input.faults.length,
  choices: input.choices.filter((choice) => choice !== 0).length
})

export interface Counterexample extends Omit<Failed, "input"> {
  readonly seed: number
  readonly before: Size
  readonly after: Size
  readonly isMinimal: boolean
  /** Undefined if the file could not be written. */
  readonly trace: string | undefined
  readonly page?: string | undefined
  readonly chain?: Finding["chain"]
  /** Empty if the trace has the input only. */
  readonly lines: ReadonlyArray<Line>
  readonly note?: string | undefined
  /** The module of --properties. */
  readonly properties?: string | undefined
}

const eventsOf = ({ broken, chain = [], lines }: Counterexample, names: Names): ReadonlyArray<string> => {
  if (lines.length === 0) return []
  const broke = { ...broken, ...(broken.line && { seq: broken.line.seq }) }
  const explained = explainTrace({ header: { broke }, lines }, undefined, chain)
  const isDeadline = broken.obligation !== undefined
  return [
    isDeadline
      ? "Events before and after the one that started the deadline (✗):"
      : "Events that led to the violation (✗):",
    ...explanationText(explained, explained.relevant, isDeadline ? explained.seq : broken.line?.seq, names)
  ]
}

export const campaignFinding = (found: Counterexample): Finding => {
  const { after, before, broken, count, isMinimal, lines, note, page, properties, seed, trace } = found
  const names = namesIn(lines)
  const shrunk = (part: keyof Size): string => `${part} ${before[part]} → ${after[part]}`
  const others = count === 1 ? "" : `, and ${plural(count - 1, "more run")}`
  const caveat = isMinimal ? "" : " (--shrink-seconds ran out, so it may not be minimal)"
  return {
    ...findingOf(broken),
    message: names.beside(broken.message),
    runs: count,
    trace,
    page,
    chain: found.chain,
    details: [
      ["Run", `${nameOf(found)} of seed ${seed}${others}`],
      ["Shrunk", `${shrunk("operations")}, ${shrunk("faults")}, task-order ${shrunk("choices")}${caveat}`],
      ...optionalRow("Note", note)
    ],
    steps: stepsIn(lines).map(timedStepText),
    events: eventsOf(found, names),
    replay: trace && commandText(["replay", trace], { properties, to: lines.length === 0 ? trace : undefined })
  }
}
