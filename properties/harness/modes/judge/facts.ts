/** The text report of `plimsoll judge`: violations, what was skipped and why, what held, and the verdict. */
import { groupBy } from "#properties/group-by.ts"
import { citedInLine } from "#properties/harness/report/cited-invariants.ts"
import { count, plural, row, verdictLine } from "#properties/harness/report/terminal.ts"
import type { Conclusion } from "#properties/harness/check/external/conclusion.ts"
import type { Judged } from "#properties/harness/check/external.ts"
import type { Breach, Verdict } from "#properties/harness/check/external/verdict.ts"
import { type Accounted, skipReasons } from "#properties/harness/read/account.ts"

type Lines = ReadonlyArray<string>

const indented = (lines: Lines): Lines => lines.flatMap((line) => line.split("\n")).map((line) => `  ${line}`)
/** Breaks a list after commas, so that it fits in 120 columns beside its label. */
const wrapped = (text: string): Lines =>
  (text.match(/\S.{0,102}(?:,|$)|\S[^,]*(?:,|$)/g) ?? []).map((line, i) => i === 0 ? line : `  ${line}`)
const properties = (n: number): string => plural(n, "property", "properties")
const section = (label: string, lines: Lines): Lines => lines.length === 0 ? [] : [row(label, lines.join("\n"))]

/** The lines of the first `limit` items. All are listed with --verbose, or if only one would be left out. */
const limited = <T>(items: ReadonlyArray<T>, limit: number, isVerbose: boolean, linesOf: (item: T) => Lines): Lines =>
  isVerbose || items.length <= limit + 1 ? items.flatMap(linesOf)
    : [...items.slice(0, limit).flatMap(linesOf), `… and ${count(items.length - limit)} more (--verbose lists all)`]

/** "pods shop/p, revision 103, 2026-03-02T10:00:02.000Z, audit.log:3". */
export const placeOf = ({ at, object, revision, where }: Breach): string =>
  [object, Number.isInteger(revision) ? `revision ${revision}` : undefined, at, where ?? "at the end of the input"]
    .filter((part) => part !== undefined).join(", ")

/** The paths of the pages, by the id of the property or chart. */
type Pages = ReadonlyMap<string, string>
const pageRow = (page: string | undefined): Lines => page === undefined ? [] : [row("Page", page)]

const violated = ({ unknownCharts, verdicts }: Judged, isVerbose: boolean, pages: Pages): Lines => [
  ...unknownCharts.flatMap((breach) =>
    [row("Violated", placeOf(breach), ...indented([breach.message])), ...pageRow(pages.get(breach.chart ?? "")), ""]),
  ...verdicts.flatMap(({ id, invariants, says, violations }) => violations === undefined ? [] : [
    ...section("Violated", [
      `${id}: ${plural(violations.length, "violation")}`, says + (isVerbose ? citedInLine(invariants) : ""),
      ...limited(violations, 3, isVerbose, (breach) => [placeOf(breach), ...indented([breach.message])])
    ]), ...pageRow(pages.get(id)), ""])
]

const allowed = ({ unusedAllowances, verdicts }: Judged, isVerbose: boolean): Lines => [
  ...section("Allowed", verdicts.flatMap(({ allowed: breaches, id }) => breaches === undefined ? [] : [
    `${id}: ${plural(breaches.length, "violation")}`,
    ...indented(limited(breaches, 3, isVerbose, ({ object = "no single object", reason }) =>
      [`${object}: ${reason}`]))])),
  ...section("Unused", unusedAllowances.map(({ object, property, where }) =>
    `${where}: the --allow entry for ${property} on ${object} matched no violation`))
]

const inputLines = ({ checked, file, form, isCut, records, skipped }: Accounted): Lines => [
  `${file} (${form}${isCut ? ", cut short" : ""}): ${plural(records, "record")}, ${count(checked)} checked` +
    (checked === records ? "" : `, ${count(records - checked)} skipped`),
  ...indented(skipped.map(({ count: n, first, reason }) => {
    const [loss, text] = skipReasons[reason]
    return `${count(n)} ${text}${loss === "irrelevant" ? "" : ` (first at ${first})`}`
  }))
]
/** Files with a problem come first. */
const rankOf = ({ checked, form, hidden, isCut }: Accounted): number =>
  form === "other" ? 2 : checked === 0 || hidden > 0 || isCut ? 0 : 1

const incompleteLines = ({ incomplete }: Judged, isVerbose: boolean): Lines =>
  [...groupBy(incomplete, ({ why }) => why)].flatMap(([why, all]) => isVerbose || all.length === 1
    ? all.map(({ resource, where }) => `${resource}: ${why}${where === "" ? "" : ` (${where})`}`)
    : wrapped(`${why}: ${all.map(({ resource }) => resource).join(", ")}`))

const listed = (verdicts: ReadonlyArray<Verdict>, isVerbose: boolean): Lines => !isVerbose ? []
  : indented(verdicts.map(({ id, says, times }) => `${id}: ${says}${times === 0 ? "" : ` (${count(times)}x)`}`))

const skipped = ({ verdicts }: Judged, isVerbose: boolean): Lines => {
  const all = verdicts.filter(({ verdict }) => verdict === "not judged")
  // A user can supply more resources or an audit log, but not the internal events of a real component.
  const isInternal = ({ reason = "" }: Verdict): boolean => /events$|operations$|simulated runs$/.test(reason)
  const resourceOf = ({ lacks = "" }: Verdict): string | undefined => /^changes of (.+)/.exec(lacks)?.[1]
  const resources = [...new Set(all.flatMap((one) => resourceOf(one) ?? []))].sort().join(", ")
  const reasonOf = (one: Verdict): string | undefined => isVerbose ? one.reason
    : isInternal(one) ? "the input lacks the internal events that they need"
      : resourceOf(one) === undefined ? one.reason : `the input does not have all ${resources}`
  return [...groupBy(all, reasonOf)].sort(([, a], [, b]) => b.length - a.length)
    .flatMap(([reason, group]) => [...wrapped(`${properties(group.length)}: ${reason}`), ...listed(group, isVerbose)])
}

const held = ({ lines, verdicts }: Judged, isVerbose: boolean): Lines => {
  const all = verdicts.filter(({ verdict }) => verdict === "held")
  const exercised = all.filter(({ times }) => times > 0).sort((a, b) => b.times - a.times)
  const idle = all.filter(({ times }) => times === 0)
  const charts = exercised.filter(({ kind }) => kind === "chart").length
  return [
    ...idle.length === 0 ? [] : section("Not reached",
      [`${properties(idle.length)} whose premise never occurred`, ...listed(idle, isVerbose)]),
    ...exercised.length === 0 ? [] : section("Held", [
      `${properties(exercised.length - charts)} and ${plural(charts, "chart")}, over ${plural(lines, "event")}` +
        (isVerbose ? "" : " (--verbose lists them)"), ...listed(exercised, isVerbose)])
  ]
}

export const reportOf = (
  judged: Judged, { doubts, sentence, verdict }: Conclusion, isVerbose: boolean, pages: Pages = new Map()
): string => [
  ...violated(judged, isVerbose, pages),
  ...allowed(judged, isVerbose),
  ...section("Input", limited(judged.inputs.toSorted((a, b) => rankOf(a) - rankOf(b)), 8, isVerbose, inputLines)),
  ...section("Gaps", limited(judged.gaps, 4, isVerbose, ({ at, why }) => [`${at}: ${why}`])),
  ...section("Incomplete", incompleteLines(judged, isVerbose)),
  ...section("Notes", limited(judged.notes, 8, isVerbose, (note) => [note])),
  ...section("Inconclusive", limited([...verdict === "unknown" && doubts.length === 1 ? [] : doubts,
    ...judged.undecided], 4, isVerbose, (text) => [text])),
  ...section("Skipped", skipped(judged, isVerbose)),
  ...held(judged, isVerbose),
  "", verdictLine(verdict, sentence)
].join("\n")
