/** The text that explains a violation, as `check`, `merge` and `show --why` print it. */
import type { Line } from "#model/events.ts"
import type { Explanation } from "#harness/explain.ts"
import { Names } from "#traces/names.ts"
import { explainedRows } from "#traces/timeline.ts"

/** Names for the uids in a trace. Objects keep the names that the violation's message uses. */
export const namesIn = (lines: ReadonlyArray<Line>): Names => {
  const names = new Names({ keepsGenerated: true })
  for (const line of lines) names.onEvent(line)
  return names
}

/** `events`: the events of the explanation to print. `mark`: the event to mark, if any. */
export const explanationText = (
  { relevant, repeats, seen }: Explanation, events: ReadonlyArray<Line>, mark: number | undefined, names: Names
): ReadonlyArray<string> => [
  ...explainedRows(events, mark, names, events === relevant ? repeats : undefined),
  ...seen.length === 0 ? [] : ["", ...seen]
]
