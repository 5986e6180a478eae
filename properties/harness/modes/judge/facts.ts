/** The rows of the summary of `judge`: what its input had, and what it lacked. */
import type { Judged } from "#harness/modes/judge/check.ts"
import { count, plural } from "#harness/counts.ts"
import { type Accounted, skipReasons } from "#harness/recordings/read/account.ts"
import { listed } from "#harness/report/report.ts"
import { limited } from "#harness/report/summary.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { differenceFacts } from "#harness/report/release-differences.ts"
import { defaultRelease } from "#model/kinds/releases.ts"
import { listedNamespacesText } from "#harness/recordings/read/whole-lists.ts"
import { releaseText } from "#harness/options/kubernetes-flag.ts"

/** Breaks a list after commas, so that it fits in 120 columns beside its label. */
const wrapped = (text: string): string => (text.match(/\S.{0,102}(?:,|$)|\S[^,]*(?:,|$)/g) ?? []).join("\n  ")

const inputText = ({ checked, file, form, isCut, records, skipped }: Accounted): string => {
  const rest = checked === records ? "" : `, ${count(records - checked)} skipped`
  const lines = [
    `${file} (${form}${isCut ? ", cut short" : ""}): ${plural(records, "record")}, ${count(checked)} checked${rest}`
  ]
  for (const skip of skipped) {
    const [loss, text] = skipReasons[skip.reason]
    lines.push(`  ${count(skip.count)} ${text}${loss === "irrelevant" ? "" : ` (first at ${skip.first})`}`)
  }
  return lines.join("\n")
}

/** Files with a problem come first. */
const rankOf = ({ checked, form, hidden, isCut }: Accounted): number => {
  if (form === "other") return 2
  return checked === 0 || hidden > 0 || isCut ? 0 : 1
}

const incompleteLines = ({ incomplete }: Judged, isVerbose: boolean): ReadonlyArray<string> =>
  [...Map.groupBy(incomplete, ({ why }) => why)].flatMap(([why, group]) => {
    if (!isVerbose && group.length > 1) return wrapped(`${why}: ${group.map(({ resource }) => resource).join(", ")}`)
    return group.map(({ resource, where }) => `${resource}: ${why}${where === "" ? "" : ` (${where})`}`)
  })

const coverageLines = ({ coverage }: Judged): ReadonlyArray<string> => {
  if (coverage === undefined) return []
  const { namespaces, resources } = coverage
  if (resources.length === 0) return ["no resource in full"]
  if (coverage.hasExceptions === true) return [wrapped(resources.join(", ")), listedNamespacesText]
  const named = namespaces?.length === 0 ? "no namespace" : `the namespaces ${namespaces?.join(", ")}`
  return [wrapped(resources.join(", ")), wrapped(`in ${namespaces === undefined ? "all namespaces" : named}`)]
}

const releaseFacts = ({ release }: Judged): ReadonlyArray<Fact> => {
  if (release === undefined) return [["Kubernetes", `${defaultRelease}, assumed; the input shows no release`]]
  return [
    ["Kubernetes", releaseText(release.version, release.isAssumed === true ? ", assumed from the newest Node" : "")],
    ...differenceFacts((name) => release.differences[name] ?? 0)
  ]
}

export const judgedFacts = (judged: Judged, isVerbose: boolean): ReadonlyArray<Fact> => {
  const inputs = judged.inputs.toSorted((a, b) => rankOf(a) - rankOf(b)).map(inputText)
  const gaps = judged.gaps.map(({ at, why }) => `${at}: ${why}`)
  return [
    ...listed("Input", limited(inputs, 8, isVerbose)),
    ...listed("Covers", coverageLines(judged)),
    ...releaseFacts(judged),
    ...listed("Gaps", limited(gaps, 4, isVerbose)),
    ...listed("Incomplete", incompleteLines(judged, isVerbose)),
    ...listed("Notes", limited(judged.notes, 8, isVerbose)),
    ...listed("Undecided", limited(judged.undecided, 4, isVerbose))
  ]
}
