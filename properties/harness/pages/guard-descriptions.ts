/** Describes a chart's guards in sentences. */
import { refusals } from "#model/guard-messages.ts"
import { sentences } from "#model/guard-messages/sentences.ts"
import { wordsOf } from "#properties/harness/check/conformance/failure-message.ts"

export interface GuardDescription {
  /** What the guard requires of the event and the chart's context. */
  readonly requires: string
  /** The reasons for which it is false. */
  readonly rejectsWhen: ReadonlyArray<string>
}

export const describeGuard = (chart: string, guard: string): GuardDescription => {
  const rejectsWhen = (refusals[chart]?.[guard] ?? []).map(([says]) => says).concat(sentences[chart]?.[guard] ?? [])
  return { rejectsWhen, requires: rejectsWhen.length === 0 ? wordsOf(guard) : `False if ${rejectsWhen.join(", or ")}.` }
}
