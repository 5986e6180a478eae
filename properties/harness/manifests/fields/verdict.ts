/** Makes a report inconclusive where a field that is not modelled can decide a claim. */
import type { Accepted } from "#model/events/steps.ts"
import { decidesPods } from "#model/objects/fields/gaps.ts"
import type { Property } from "#properties/framework/property.ts"
import { adviceFor, gapText, notModelledId } from "#harness/checks/unmodelled-fields.ts"
import { type Claim, type Finding, type Reason, type Report, sourceText } from "#harness/report/report.ts"
import { claimsOfStep, type FieldUse, isStricter } from "#harness/manifests/fields/uses.ts"
import { sourceOf, type Sources } from "#harness/manifests/sources.ts"
import { mayAffect } from "#harness/manifests/fields/related.ts"
import { refText } from "#properties/framework/object-ref.ts"
import { changedResources } from "#model/objects/fields/changes.ts"

export interface FieldInput extends Sources {
  readonly uses: ReadonlyArray<FieldUse>
  readonly waivers: ReadonlyArray<Accepted>
  /** The checked properties. */
  readonly properties: ReadonlyArray<Pick<Property, "needs"> & { readonly id?: string }>
  /** True for a scenario. It shows what happens in its own cluster, where no further program runs. */
  readonly isScenario?: boolean
}

/** A waiver names the object with the field or an affected one, and either the id for all fields or the claim. */
export const waivesField = ({ object, property }: Accepted, { affected, gap, subject }: FieldUse): boolean =>
  (object === subject || affected.every((other) => other === object)) &&
  (property === notModelledId || property === claimsOfStep[gap.decides][0])

export const fieldReason = (use: FieldUse, sources: Sources, advice = ""): Reason => {
  const source = use.source ?? sourceOf(sources, use.subject, use.field)
  const place = source === undefined ? "" : `${sourceText(source)}: `
  return { source, message: place + gapText(use.subject, use, advice) }
}

/** These depend on every step of a pod. */
const ofRunningPods: ReadonlyArray<string> = ["app.pod-ready", "app.replicas-ready", "app.rollout-finishes"]
/** A pod that does not start violates these. */
const ofStuckPods: ReadonlyArray<string> = [...ofRunningPods, ...claimsOfStep.start, "app.recovers"]

const canDecide = (use: FieldUse, claim: Claim, { only = [] }: Report, { properties }: FieldInput): boolean => {
  const { decides } = use.gap
  // A requirement has a claim for each of its columns, such as "app.available:drain".
  const isOfStep = claimsOfStep[decides].includes(claim.id.split(":")[0]!)
  const isRequested = claim.isRequested || only.includes(claim.id)
  if (decidesPods(use.gap)) return isOfStep || isRequested || ofRunningPods.includes(claim.id)
  if (isOfStep) return isRequested || isStricter(use)
  if (!isRequested || claim.id.startsWith("app.")) return false
  // A property that declares no needs may read any resource.
  const needs: ReadonlyArray<string> | undefined = properties.find(({ id }) => id === claim.id)?.needs
  return changedResources(use.gap).some((resource) => needs?.includes(resource) ?? true)
}

/** One use for each field. A pod's fields repeat those of its template, and a StatefulSet's PVCs those of its own. */
const distinct = (uses: ReadonlyArray<FieldUse>): ReadonlyArray<FieldUse> => {
  const byCause = Map.groupBy(uses, ({ gap, subject }) => `${subject} ${gap.decides} ${gap.says}`)
  return [...byCause.values()].map(([first]) => first!)
}

/** A failed kubectl step names no object. */
const concerns = ({ affected, subject }: FieldUse, { objects }: Finding, sources: Sources): boolean =>
  objects.length === 0 ||
  objects.some((object) => refText(object) === subject || affected.some((own) => mayAffect(own, object, sources)))

/** The simulator may fail where Kubernetes does not. And a user may claim just the failure that the field causes. */
const mayBeCausedBy = (use: FieldUse, finding: Finding, { claims }: Report, sources: Sources): boolean => {
  const { property } = finding
  // The objects of such a finding are a Service and its clients, and not the workload with the field.
  if (use.gap.decides === "traffic" && isStricter(use)) return claimsOfStep.traffic.includes(property)
  const isRequested = claims.some((claim) => claim.id === property && claim.isRequested)
  const isUsers = property === "app.step-succeeds" || (isRequested && !property.startsWith("app."))
  const mayBeFalse = isUsers || (isStricter(use) && ofStuckPods.includes(property))
  const hasEffect = decidesPods(use.gap) || (property === "app.step-succeeds" && changedResources(use.gap).length > 0)
  // A pod with a gate waits in Kubernetes too.
  return mayBeFalse && !use.field.endsWith("schedulingGates") && hasEffect && concerns(use, finding, sources)
}

export const withFieldGaps = (report: Report, input: FieldInput): Report => {
  const isDeciding = (use: FieldUse): boolean => {
    if (report.findings.some((finding) => mayBeCausedBy(use, finding, report, input))) return true
    if (input.isScenario === true && use.gap.waitsForProgram === true) return false
    return decidesPods(use.gap) || report.claims.some((claim) => canDecide(use, claim, report, input))
  }
  const reasonOf = (use: FieldUse): Reason => fieldReason(use, input, input.isScenario ? `. ${adviceFor(use.gap)}` : "")
  const deciding = distinct(input.uses).filter(isDeciding)
  const open = deciding.filter((use) => !input.waivers.some((waiver) => waivesField(waiver, use)))
  const waived = deciding.filter((use) => !open.includes(use))
  return {
    ...report,
    findings: report.findings.filter((finding) => !open.some((use) => mayBeCausedBy(use, finding, report, input))),
    claims: report.claims.map((claim) => {
      const use = open.find((candidate) => canDecide(candidate, claim, report, input))
      return use === undefined ? claim : { ...claim, undecided: reasonOf(use).message }
    }),
    unmodelled: open.map(reasonOf),
    notChecked: [
      ...(report.notChecked ?? []),
      ...waived.map(({ field, subject }) => `a waiver accepts that ${field} of ${subject} is not modelled`)
    ]
  }
}
