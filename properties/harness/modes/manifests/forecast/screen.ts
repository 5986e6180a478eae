/** Lays a forecast out as rows of the terminal. Without --verbose, they fit on one screen. */
import { nodesText as namesText } from "#properties/application/forecast/claims.ts"
import { plural, sumOf } from "#harness/counts.ts"
import type { Finding } from "#harness/report/report.ts"
import type { Fact, ForecastCause } from "#traces/page-data/campaign.ts"

/** The screen has 40 lines. The path of the index page, an empty line and the verdict take the other three. */
const lines_max = 37
/** The causes get at least this many lines, if they need them. */
const causeLines_min = 24
const factLines_max = 7

const detailsOf = ({ cause, dependsOn, remedy }: ForecastCause["members"][number]): ReadonlyArray<string> => [
  `  ${cause}`,
  ...(dependsOn === undefined ? [] : [`  Depends on ${dependsOn}`]),
  ...(remedy === "" ? [] : [`  Remedy: ${remedy}`])
]

/** Appends the id of the violated claim, which the user needs in order to write a waiver. */
const foundText = (found: string, claim: string | undefined): string =>
  claim === undefined ? found : `${found} [${claim}]`

/** The short row of a cause. It gives the details of the first affected object, and only the names of the others. */
export const causeRow = ({ claim, folded, label, members, replay }: ForecastCause): Fact => {
  const [first, ...others] = members
  const subjects = (some: typeof members): string => namesText([...new Set(some.map(({ subject }) => subject))])
  if (folded !== undefined) return [label, `${subjects(members)}: ${folded}`]
  return [
    label,
    foundText(first!.found, claim),
    ...detailsOf(first!),
    ...(others.length === 0 ? [] : [`  Likewise: ${subjects(others)}`]),
    ...(replay === undefined ? [] : [`  Replay: ${replay}`])
  ]
}

export const findingRow = ({ message, property, replay }: Finding): Fact => [
  "Violated",
  `${message.split("\n")[0]} [${property}]`,
  ...(replay === undefined ? [] : [`  Replay: ${replay}`])
]

/** The row of a cause with --verbose. It lists each affected object, and prints equal details of neighbours once. */
export const fullRow = ({ claim, label, members }: ForecastCause): Fact => {
  const lines = members.flatMap((member, index) => {
    const next = members[index + 1]
    const isShared = next !== undefined && detailsOf(next).join() === detailsOf(member).join()
    const found = foundText(member.found, claim)
    return isShared ? [found] : [found, ...detailsOf(member)]
  })
  return [label, ...lines]
}

const linesOf = ([, ...lines]: Fact): ReadonlyArray<string> => lines.flatMap((line) => line.split("\n"))

const heightOf = (rows: ReadonlyArray<Fact>): number => rows.flatMap(linesOf).length

/** Shortens the longest row by one line, until the rows fit. */
const shortened = (rows: ReadonlyArray<Fact>, height: number): ReadonlyArray<Fact> => {
  const kept = rows.map((row) => Math.min(factLines_max, linesOf(row).length))
  for (let excess = sumOf(kept, (lines) => lines) - height; excess > 0 && Math.max(...kept) > 1; excess--) {
    kept[kept.lastIndexOf(Math.max(...kept))]!--
  }
  return rows.map((row, index): Fact => {
    const lines = linesOf(row)
    const shown = lines.slice(0, kept[index])
    const left = lines.length - shown.length
    return left === 0 ? row : [row[0], ...shown.slice(0, -1), `${shown.at(-1)} (and ${left} more)`]
  })
}

/**
 * Fits the rows of the causes, which come in the order of their importance, into `height` lines. From the last row on,
 * each is cut to its first line, except for the first three. If that is not enough, the last rows are dropped.
 */
const fitted = (rows: ReadonlyArray<Fact>, height: number): ReadonlyArray<Fact> => {
  const shown = [...rows]
  const detailed_min = 3
  for (let index = shown.length - 1; index >= detailed_min && heightOf(shown) > height; index--) {
    shown[index] = [shown[index]![0], linesOf(shown[index]!)[0]!]
  }
  if (heightOf(shown) <= height) return shown
  while (heightOf(shown) >= height) shown.pop()
  return [...shown, ["", `… and ${plural(rows.length - shown.length, "more cause")} (the page and --verbose have all)`]]
}

export const screenOf = (headline: Fact, causes: ReadonlyArray<Fact>, facts: ReadonlyArray<Fact>): Array<Fact> => {
  const height = lines_max - heightOf([headline])
  const shownFacts = shortened(facts, height - Math.min(causeLines_min, heightOf(causes)))
  return [headline, ...fitted(causes, height - heightOf(shownFacts)), ...shownFacts]
}
