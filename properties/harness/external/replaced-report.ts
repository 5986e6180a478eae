/** Says which properties of a replaced component were checked, and why the others were not. */
import { componentsIn, type Replaced } from "#model/events/replaceable.ts"
import { isObservable } from "#properties/kubernetes/etcd/external.ts"
import { type CaseCount, type CaseCounts, checkedOf, unexercisedReason } from "#harness/checks/cases.ts"
import { simulatorOnly } from "#harness/checks/needs.ts"
import { plural, sumOf } from "#harness/counts.ts"
import { type Claim, type Report } from "#harness/report/report.ts"
import type { ReplacedReport } from "#harness/external/server/verdict.ts"
import { internalProperties } from "#properties/kubernetes/internal.ts"
import { differenceFacts } from "#harness/report/release-differences.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/framework/property.ts"
import { isCheckable, propertiesOf, unmetNeeds } from "#properties/kubernetes/replaced.ts"
import { type Source, sources } from "#properties/framework/required-events.ts"
import { specifiedName } from "#model/controllers/names.ts"

type Result = ReplacedReport["properties"][number]

const isOwn = (need: string): boolean => need === "scheduler" || need === "controllers"

const whyUncheckable = (property: Property): string => {
  if (!isObservable(property)) return "needs events that etcd's API does not show"
  if (property.id.startsWith("kubelet.")) return `describes ${internalProperties.get(property.id)}`
  const [need] = unmetNeeds(property).toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a)))
  return need === undefined ? simulatorOnly.reason : `needs ${sources[need as Source]}`
}

/** Undefined if the property had a case. */
const whyNotChecked = (property: Property, counted: CaseCount | undefined): string | undefined => {
  if (!isCheckable(property)) return whyUncheckable(property)
  if (counted === undefined && property.profile !== undefined) return `the profile ${property.profile} is optional`
  if (counted === undefined && property.kind === "eventually") return "the cluster was not quiescent at the end"
  if (counted === undefined) return "the premise was never true"
  if (checkedOf(counted) > 0) return undefined
  return counted.premises > 0 ? unexercisedReason(counted) : (counted.whyUnexercised ?? "the premise was never true")
}

const resultOf = (property: Property, cases: CaseCounts, isViolated: boolean): Result => {
  const { id, profile } = property
  const counted = Object.hasOwn(cases, id) ? cases[id] : undefined
  const { premises = 0, exempted = {} } = counted ?? {}
  const common = { id, premises, exempted, isInternal: !isCheckable(property), ...(profile && { profile }) }
  if (isViolated) return { ...common, verdict: "violated" }
  const reason = whyNotChecked(property, counted)
  return reason === undefined ? { ...common, verdict: "held" } : { ...common, verdict: "not checked", reason }
}

export const replacedProperties = (replaced: Replaced): ReadonlyArray<Property> => [
  ...new Set(componentsIn(replaced).flatMap((component) => propertiesOf(component)))
]

/** `violated` and `selected` have ids. */
export const replacedReport = (
  component: Replaced,
  cases: CaseCounts,
  violated: ReadonlySet<string>,
  selected?: ReadonlySet<string>
): ReplacedReport => {
  const properties = replacedProperties(component)
    .filter(({ id }) => selected?.has(id) !== false)
    .map((property) => resultOf(property, cases, violated.has(property.id)))
  const defects = knownDefects.map(({ name, says, source }) => ({
    name,
    says,
    source,
    cases: sumOf(properties, ({ exempted }) => exempted[name] ?? 0)
  }))
  return { component, properties, knownDefects: defects.filter((defect) => defect.cases > 0) }
}

/** The parts of a report about the component. `others` are the claims that the simulated cluster counted. */
export const replacedParts = (
  { component, properties }: ReplacedReport,
  others: ReadonlyArray<Claim>
): Pick<Report, "claims" | "facts" | "undecided"> => {
  const declared = new Map(replacedProperties(component as Replaced).map((property) => [property.id, property]))
  const claims = properties.map(({ exempted, id, premises, reason }): Claim => {
    const { kind, says } = declared.get(id)!
    return { id, says, kind, isRequested: false, premises, exempted, reason }
  })
  const internal = properties.filter(({ isInternal }) => isInternal).length
  const checked = properties.filter(({ reason }) => reason === undefined)
  const cases = plural(sumOf(checked, checkedOf), "case")
  // A process that merely keeps running has shown nothing.
  const isAboutWork = ({ id }: Result): boolean => id !== "operator.keeps-running"
  const idle = componentsIn(component as Replaced).filter((name) => {
    const own = new Set(propertiesOf(name).map(({ id }) => id))
    const isOwnWork = (result: Result): boolean => own.has(result.id) && isAboutWork(result)
    return properties.some(isOwnWork) && !checked.some(isOwnWork)
  })
  const share = `${checked.length} of ${plural(properties.length - internal, "property", "properties")}`
  return {
    claims: [...claims, ...others.filter(({ id }) => !declared.has(id))],
    facts: [
      ["Component", `${specifiedName(component)}: ${share} checked, in ${cases}; ${internal} more are internal`],
      ...differenceFacts((name) => sumOf(properties, ({ exempted }) => exempted[name] ?? 0))
    ],
    undecided: idle.map((name) => `no property of ${specifiedName(name)} was exercised`)
  }
}
