/** The result of `plimsoll judge` as JUnit XML. It has a failure or an error exactly if the exit code is not 0. */
import { placeOf } from "#properties/harness/modes/judge/facts.ts"
import { type Case, document } from "#properties/harness/report/junit-xml.ts"
import type { Conclusion } from "#properties/harness/check/external/conclusion.ts"
import type { Judged } from "#properties/harness/check/external.ts"
import type { Breach, Verdict } from "#properties/harness/check/external/verdict.ts"

type Outcome = NonNullable<Case["outcome"]>

const failed = (breaches: ReadonlyArray<Breach>): Outcome => ({
  as: breaches.some(({ kind }) => kind === "crash") ? "error" : "failure",
  message: breaches[0]!.message.split("\n")[0]!,
  text: breaches.map((breach) => `${placeOf(breach)}\n${breach.message}`).join("\n\n")
})

const resultOf = ({ allowed, reason, times, violations }: Verdict): Outcome | undefined => {
  if (violations !== undefined) return failed(violations)
  if (allowed !== undefined) {
    return { as: "skipped", message: "--allow accepts every violation",
      text: allowed.map((breach) => `${placeOf(breach)}: ${breach.reason}`).join("\n") }
  }
  return times > 0 ? undefined : { as: "skipped", message: reason ?? "its premise never occurred", text: "" }
}

/** One test case for each property and chart, and one that says whether the input supports a verdict. */
export const junitOfJudged = (judged: Judged, { doubts }: Conclusion, title: string): string => document(title, [
  ...judged.verdicts.map((verdict): Case => {
    const { id, kind, name, says } = verdict
    const outcome = resultOf(verdict)
    return { name: id, group: kind, properties: { id, says, name }, ...(outcome === undefined ? {} : { outcome }) }
  }),
  ...judged.unknownCharts.length === 0 ? []
    : [{ name: "plimsoll.charts-known", group: "input", outcome: failed(judged.unknownCharts) }],
  { name: "plimsoll.input-conclusive", group: "input", ...(doubts.length === 0 ? {}
    : { outcome: { as: "error", message: doubts[0]!, text: [...doubts, ...judged.undecided].join("\n") } }) }
])
