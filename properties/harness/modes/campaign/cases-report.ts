/** The rows of a campaign's summary that say how often each premise was true, and how often it was exempted. */
import { type CaseCount, type CaseCounts, exemptedOf } from "#properties/harness/check/cases.ts"
import { count, plural, row } from "#properties/harness/report/terminal.ts"
import { type KnownDefect, knownDefects } from "#properties/known-defects.ts"

const caseText = ([id, one]: readonly [string, CaseCount]): string => {
  const names = Object.entries(one.exempted).toSorted(([, m], [, n]) => n - m).map(([name, n]) => `${name} ${count(n)}`)
  return `  ${id}: ${count(one.premises)}` +
    (names.length === 0 ? "" : `, exempted ${count(exemptedOf(one))} (${names.join(", ")})`)
}

/** The known defects of Kubernetes that occurred, with the number of cases that each exempted. */
export const knownDefectsIn = (cases: CaseCounts): ReadonlyArray<KnownDefect & { readonly count: number }> =>
  knownDefects.map((defect) => ({
    ...defect, count: Object.values(cases).reduce((sum, { exempted }) => sum + (exempted[defect.name] ?? 0), 0)
  })).filter((defect) => defect.count > 0)

export const premisesText = (cases: CaseCounts): string => {
  const all = Object.values(cases)
  const mostlyExempt = all.filter((one) => exemptedOf(one) > one.premises / 2).length
  return `true at least once for ${count(all.filter(({ premises }) => premises > 0).length)} of ` +
    `${plural(all.length, "property", "properties")}; ${count(mostlyExempt)} exempted in most cases`
}

/** `isListed` is true for the properties whose counts are printed. */
export const caseRows = (cases: CaseCounts, isListed: (id: string) => boolean): ReadonlyArray<string> => {
  const all = Object.entries(cases)
  if (all.length === 0) return []
  const listed = all.filter(([id]) => isListed(id))
  return [row("Premises", premisesText(cases) + (listed.length < all.length ? " (see --verbose)" : ""),
    ...listed.map(caseText)),
    ...knownDefectsIn(cases).map(({ count: n, says, source }) =>
      row("Known defect", `${source}, ${plural(n, "time")}: ${says}`))]
}
