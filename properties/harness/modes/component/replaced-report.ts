/** Says which properties of a replaced component were checked, and why the others were not. */
import type { Replaceable } from "#model/events/replaceable.ts"
import { type CaseCounts, exemptedOf } from "#properties/harness/check/cases.ts"
import { simulatorOnly } from "#properties/harness/check/external/needs.ts"
import { count, row } from "#properties/harness/report/terminal.ts"
import type { ReplacedReport } from "#properties/harness/serve/verdict.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/property.ts"
import { isCheckable, propertiesOf, unmetNeeds } from "#properties/replaced.ts"
import { type Source, sources } from "#properties/required-events.ts"

const whyUncheckable = (property: Property): string => {
  const [need] = unmetNeeds(property).toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
  return need === undefined ? simulatorOnly.reason : `needs ${sources[need as Source]}`
}
const isOwn = (need: string): boolean => need === "scheduler" || need === "controllers"

/** `violated` and `selected` have ids. */
export const replacedReport = (
  component: Replaceable, cases: CaseCounts, violated: ReadonlySet<string>, selected?: ReadonlySet<string>
): ReplacedReport => {
  const properties = propertiesOf(component).filter(({ id }) => selected?.has(id) !== false).map((property) => {
    const { id, kind } = property
    const counted = cases[id] ?? { premises: 0, exempted: {} }
    const reason = !isCheckable(property) ? whyUncheckable(property)
      : violated.has(id) || counted.premises > exemptedOf(counted) ? undefined
      : counted.premises > 0 ? "every case was exempted"
      : kind === "eventually" && !Object.hasOwn(cases, id) ? "the cluster was not quiescent at the end"
      : "its premise was never true"
    return { id, ...counted, ...reason === undefined ? { verdict: violated.has(id) ? "violated" : "held" } as const
      : { verdict: "not checked", reason } as const }
  })
  const defects = knownDefects.map(({ name, says, source }) => ({ name, says, source,
    cases: properties.reduce((sum, { exempted }) => sum + (exempted[name] ?? 0), 0) }))
  return { component, properties, knownDefects: defects.filter((defect) => defect.cases > 0) }
}

/** `verbose` lists the ids. */
export const replacedRows = (report: ReplacedReport, verbose = false): ReadonlyArray<string> => {
  const { component, properties } = report
  const checked = properties.filter(({ reason }) => reason === undefined)
  const reasons = [...new Set(properties.flatMap(({ reason }) => reason ?? []))]
    .map((reason) => [reason, properties.filter((one) => one.reason === reason)] as const)
    .toSorted(([, a], [, b]) => b.length - a.length)
  const cases = (one: typeof properties[number]): number => one.premises - exemptedOf(one)
  return [
    row("Component", `${component}: ${checked.length} of its ${properties.length} properties checked, in ${
      count(checked.reduce((sum, one) => sum + cases(one), 0))} cases`,
    ...verbose ? checked.map((one) => `  ${one.id}: ${one.verdict}, ${count(cases(one))}`) : []),
    ...reasons.length === 0 ? [] : [row("Not checked", ...reasons.flatMap(([reason, all]) =>
      [`${all.length}: ${reason}`, ...verbose ? all.map(({ id }) => `  ${id}`) : []]))],
    ...report.knownDefects.map(({ name, says, source }) => row("Known defect", `${name} (${source}):`, `  ${says}`))
  ]
}
