/** Says which properties of a replaced component were checked, and why the others were not. */
import { componentsIn, type Replaced } from "#model/events/replaceable.ts"
import { type CaseCounts, checkedOf, exemptedOf } from "#properties/harness/check/cases.ts"
import { simulatorOnly } from "#properties/harness/check/external/needs.ts"
import type { ReplacedReport } from "#properties/harness/serve/verdict.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/property.ts"
import { isCheckable, propertiesOf, unmetNeeds } from "#properties/replaced.ts"
import { type Source, sources } from "#properties/required-events.ts"
import { plural, sumOf } from "#properties/harness/counts.ts"
import type { Claim, Report } from "#properties/harness/report/report.ts"

const whyUncheckable = (property: Property): string => {
  const [need] = unmetNeeds(property).toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
  return need === undefined ? simulatorOnly.reason : `needs ${sources[need as Source]}`
}
const isOwn = (need: string): boolean => need === "scheduler" || need === "controllers"

const propertiesOfAll = (replaced: Replaced): ReadonlyArray<Property> =>
  [...new Set(componentsIn(replaced).flatMap((component) => propertiesOf(component)))]

/** `violated` and `selected` have ids. */
export const replacedReport = (
  component: Replaced, cases: CaseCounts, violated: ReadonlySet<string>, selected?: ReadonlySet<string>
): ReplacedReport => {
  const properties = propertiesOfAll(component).filter(({ id }) => selected?.has(id) !== false).map((property) => {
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

/** The parts of a report about the component. `others` are the claims that the simulated cluster counted. */
export const replacedParts = (
  { component, properties }: ReplacedReport, others: ReadonlyArray<Claim>
): Pick<Report, "claims" | "facts" | "undecided"> => {
  const declared = new Map(propertiesOfAll(component as Replaced).map((property) => [property.id, property]))
  const claims = properties.map(({ exempted, id, premises, reason }): Claim => {
    const { kind, says } = declared.get(id)!
    return { id, says, kind, isRequested: false, premises, exempted, reason }
  })
  const checked = properties.filter(({ reason }) => reason === undefined)
  const cases = plural(sumOf(checked, checkedOf), "case")
  // A process that merely keeps running has shown nothing.
  const isAboutWork = ({ id }: { readonly id: string }): boolean => id !== "operator.keeps-running"
  const isIdle = properties.some(isAboutWork) && !checked.some(isAboutWork)
  return {
    claims: [...claims, ...others.filter(({ id }) => !declared.has(id))],
    facts: [["Component",
      `${component}: ${checked.length} of its ${properties.length} properties checked, in ${cases}`]],
    undecided: isIdle ? [`no property of ${component} was exercised`] : []
  }
}
