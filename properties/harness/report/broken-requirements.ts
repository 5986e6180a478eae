/**
 * Finds the requirement that a violation has most likely broken. The candidates are those of its condition, work or
 * property, and those of its case. They are ranked as in spectrum-based fault localization, by a weighted Ochiai
 * coefficient: a requirement ranks high if many failed cases point to it, and few passed cases check it.
 */
import { rulesOf } from "#model/specification.ts"
import {
  allRequirements,
  requirementsOfCondition,
  requirementsOfProperty,
  requirementsOfWork,
  stepsWith
} from "#model/steps/requirements.ts"
import { properties } from "#properties/kubernetes/all.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import type { Case } from "#properties/cases/case.ts"
import { requirementsOfCase } from "#properties/cases/requirements.ts"
import type { Broken } from "#harness/checks/violation.ts"

export type Symptom = Pick<Broken, "differing" | "id" | "mismatches">

/** What a suite has shown. */
export interface Spectrum {
  readonly passed: ReadonlyArray<Case>
  readonly failed: ReadonlyMap<Case, Symptom>
}

/** ASSUMED. */
const weights = {
  /** A wrong write says more than its case. */
  write: 1.5,
  /** Work that is not done says less, because a missed event or a missing retry has the same symptom. */
  work: 1,
  /** The factor for a check's requirements that do not name its field, which may come from another view. */
  otherField: 0.5,
  case: 1,
  /** Added if the violated check belongs to another requirement of the same step. */
  step: 0.5,
  /** Added if the requirement names the field in which the case's outcome differs. */
  field: 0.5
}
/** ASSUMED: a passed case counts as this many cases, since it should fail if its requirement is broken. */
const casesPerPass = 2

/** A mismatch does not name its rule, so the condition cites its requirements in each rule that the property checks. */
const requirementsOfMismatch = (id: string, { condition, work }: Mismatch): ReadonlyArray<string> => {
  const component = id.split(".")[0]!
  if (work !== undefined) return requirementsOfWork(component, work)
  const { conditions = {}, specified } = properties.find((property) => property.id === id) ?? {}
  const chart = (specified as AnyComponent | undefined)?.specification.chart
  if (chart === undefined || condition === undefined) return []
  return rulesOf(chart)
    .flatMap(({ on }) => on)
    .filter(({ rule, type }) => conditions[type] !== undefined && Object.hasOwn(rule, condition))
    .flatMap(({ guard }) => requirementsOfCondition(component, guard!, condition))
}

/** Has no indexes of lists, and begins with a dot so that only whole keys match its end. */
const plainPath = (path: string): string => `.${path.replaceAll(/\[\d*\]|\.\d+\b/g, "").replaceAll(/\["?|"?\]/g, ".")}`

/** True if the text has the end of one of the paths as code. */
const namesField = (id: string, paths: ReadonlyArray<string>): boolean =>
  Array.from(allRequirements.get(id)!.text.matchAll(/`([^`:]+)[^`]*`/g), ([, code]) => plainPath(code!)).some((end) =>
    paths.some((path) => plainPath(path).replace(/\.$/, "").endsWith(end))
  )

/** A check of several requirements points less to each, and most to those that name its field. */
const ofCheck = (
  ids: ReadonlyArray<string>,
  { field, work }: Partial<Mismatch> = {}
): ReadonlyArray<readonly [string, number]> => {
  const naming = ids.filter((id) => field !== undefined && namesField(id, [field]))
  const likely = new Set(naming.length > 0 ? naming : ids)
  const weight = work === undefined ? weights.write : weights.work
  return ids.map((id) => [id, (likely.has(id) ? weight : weight * weights.otherField) / Math.sqrt(likely.size)])
}

/** By requirement: how strongly one failure points to it. */
const evidenceOf = ({ differing = [], id, mismatches = [] }: Symptom, one?: Case): ReadonlyMap<string, number> => {
  const ofChecks = [
    ...mismatches.flatMap((mismatch) => ofCheck(requirementsOfMismatch(id, mismatch), mismatch)),
    ...ofCheck(requirementsOfProperty(id))
  ]
  const evidence = new Map<string, number>()
  for (const [cited, weight] of ofChecks) evidence.set(cited, Math.max(weight, evidence.get(cited) ?? 0))
  const violatedSteps = stepsWith([...evidence.keys()])
  for (const cited of one === undefined ? [] : requirementsOfCase(one)) {
    const ofStep = !evidence.has(cited) && violatedSteps.includes(allRequirements.get(cited)!.step) ? weights.step : 0
    const ofField = namesField(cited, differing) ? weights.field : 0
    evidence.set(cited, (evidence.get(cited) ?? 0) + weights.case + ofStep + ofField)
  }
  return evidence
}

export type Citing = (symptom: Symptom, one?: Case) => Readonly<Record<"cites" | "requirements", ReadonlyArray<string>>>

/** Returns a function that cites for one violation, and for its case if it has one. */
export const citingBy = ({ failed, passed }: Spectrum = { failed: new Map(), passed: [] }): Citing => {
  const totals = new Map<string, { readonly weight: number; readonly cases: number }>()
  const add = (id: string, moreWeight: number, moreCases: number): void => {
    const { cases = 0, weight = 0 } = totals.get(id) ?? {}
    totals.set(id, { weight: weight + moreWeight, cases: cases + moreCases })
  }
  for (const id of passed.flatMap(requirementsOfCase)) add(id, 0, casesPerPass)
  for (const [one, symptom] of failed) for (const [id, weight] of evidenceOf(symptom, one)) add(id, weight, 1)

  return (symptom, one) => {
    // The violation at hand counts once more, which also ranks those of a run outside the suite.
    const scores = Array.from(evidenceOf(symptom, one), ([id, own]) => {
      const { cases = 0, weight = 0 } = totals.get(id) ?? {}
      return { id, score: (weight + own) / Math.sqrt(cases + 1) }
    })
    const requirements = scores.toSorted((a, b) => b.score - a.score).map(({ id }) => id)
    return { requirements, cites: stepsWith(requirements) }
  }
}
