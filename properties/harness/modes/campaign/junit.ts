/**
 * A campaign as JUnit XML: a test case for each property, named by its id; one for each chart that rejected an event;
 * and one that fails if the campaign is inconclusive.
 */
import { type Case, document } from "#properties/harness/report/junit-xml.ts"
import { inconclusiveReasons } from "#properties/harness/modes/campaign/summary.ts"
import { nameOf, type Summary } from "#properties/harness/campaign/tally.ts"
import type { Property } from "#properties/property.ts"

/** `files`: the trace of each failure. `isLeftOut`: true for a property that a reduced cluster did not exercise. */
export const junit = (
  summary: Summary, properties: ReadonlyArray<Property>, files: ReadonlyArray<string>,
  isLeftOut: (id: string) => boolean = () => false
): string => {
  const failed = summary.failures.map(({ broken: { id, kind, message, says }, count, ...first }, i): Case => {
    const where = `${count} of ${summary.runs + summary.examples + summary.variations} runs, first in ${nameOf(first)}`
    return { name: id, group: kind, properties: { says }, outcome: {
      as: kind === "crash" ? "error" : "failure", message: message.split("\n")[0]!,
      text: `${message}\n${where}\nnpx plimsoll show ${files[i] ?? ""} --why`
    } }
  })
  const violated = new Set(failed.map(({ name }) => name))
  const others = properties.filter(({ id }) => !violated.has(id)).map(({ id, kind, says }): Case => {
    const passed = { name: id, group: kind, properties: { says } }
    if (kind !== "sometimes" && isLeftOut(id)) {
      const text = "its premise was never true in the reduced cluster; see --whole-cluster"
      return { ...passed, outcome: { as: "skipped", message: "not checked", text } }
    }
    if (!summary.never.includes(id)) return passed
    return { ...passed, outcome: summary.missed.includes(id)
      ? { as: "failure", message: "never reached", text: `${summary.runs} runs should have reached it` }
      : { as: "skipped", message: "not reached", text: "this campaign is not required to reach it" } }
  })
  const reasons = inconclusiveReasons(summary)
  const completenessCase: Case = { name: "the campaign is complete", group: "campaign", ...reasons.length === 0 ? {}
    : { outcome: { as: "error", message: reasons[0]!, text: [...reasons, ...summary.undecided.first].join("\n") } } }
  return document(`plimsoll check --seed ${summary.seed}`, [...failed, ...others, completenessCase],
    (summary.wall_ms / 1000).toFixed(3))
}
