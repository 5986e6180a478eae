/** Applies waivers, --fail-on and --strict to what a campaign found. */
import type { Warning as ObjectWarning } from "#model/events/steps.ts"
import type { Result } from "#harness/modes/manifests/application.ts"
import type { Waiver } from "#harness/manifests/application/read-waivers.ts"
import { plural } from "#harness/counts.ts"
import { placedWarnings, sourceOf, type Sources } from "#harness/manifests/sources.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Finding, findingOf, listed, sourceText, type Warning } from "#harness/report/report.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import { refOfText } from "#properties/framework/object-ref.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { rolloutServiceId } from "#harness/manifests/application/references.ts"
import type { FieldUse } from "#harness/manifests/fields/uses.ts"
import { waivesField } from "#harness/manifests/fields/verdict.ts"

export interface WaiverInput extends Sources {
  readonly waivers: ReadonlyArray<Waiver>
  readonly result: Result
  readonly fieldUses: ReadonlyArray<FieldUse>
  readonly warnings: ReadonlyArray<ObjectWarning>
  /** The ids of the properties that this campaign did not exercise. */
  readonly unexercised: ReadonlySet<string>
  /** With --strict: the warnings of the old version that do not fail the check. Undefined without it. */
  readonly strictExcept: ReadonlyArray<ObjectWarning> | undefined
  /** With --fail-on new: the warnings about the old version's manifests. */
  readonly oldWarnings: ReadonlyArray<ObjectWarning>
}

export interface Waived {
  /** The allowed violations and warnings, and with --strict the warnings that fail the check. */
  readonly findings: ReadonlyArray<Finding>
  readonly warnings: ReadonlyArray<Warning>
  readonly facts: ReadonlyArray<Fact>
}

export const existingText = "the old version has it too"

/** A run can go on after a violation of the `app.*` properties only. Throws BadInput. */
export const checkWaivers = (
  waivers: ReadonlyArray<Waiver>,
  checked: ReadonlyArray<Property>,
  ids: ReadonlyArray<string>
): void => {
  for (const { property, source } of waivers.filter((waiver) => !ids.includes(waiver.property))) {
    const refusal = (cause: string): BadInput => new BadInput({ message: `${sourceText(source)}: ${cause}` })
    if (checked.some(({ id }) => id === property))
      throw refusal(`${property} cannot be waived; change its selection, or use --skip`)
    if (property.startsWith("app."))
      throw refusal(`there is no property ${property}${nearestHint("property", property, ids)}`)
  }
}

export const warningFinding = ({ id, message, source }: Warning, subject = ""): Finding => {
  const says = id === rolloutServiceId ? "the Services of every Rollout exist" : "the manifests cause no such warning"
  const objects = subject === "" ? [] : [refOfText(subject)]
  return {
    ...findingOf({ id, kind: "safety", says, invariants: [], objects, expected: says, found: message, message }),
    source
  }
}

export const staleWarning = ({ object, property, source }: Waiver, { sources }: Sources): Warning => {
  const cause = sources.has(object)
    ? "the check found nothing for it to waive"
    : `the manifests have no such object${nearestHint("object", object, [...sources.keys()])}`
  return { id: "waiver.stale", source, message: `the waiver of ${property} on ${object} is stale: ${cause}` }
}

export const applyWaivers = (input: WaiverInput): Waived => {
  const { result, sources, strictExcept, unexercised, waivers } = input
  const used = new Set(waivers.filter((waiver) => input.fieldUses.some((use) => waivesField(waiver, use))))
  const reasonFor = (id: string, subject: string | undefined): string | undefined => {
    const matching = waivers.filter(({ object, property }) => property === id && object === subject)
    for (const waiver of matching) used.add(waiver)
    return matching[0]?.reason
  }
  const findings = result.allowed.map(({ broken, field, isExisting, subject }): Finding => ({
    ...findingOf(broken),
    isExisting,
    source: sourceOf(input, subject, field),
    waiver: reasonFor(broken.id, subject) ?? existingText
  }))
  const warnings: Array<Warning> = []
  for (const group of Map.groupBy(input.warnings, ({ id, subject }) => `${id} ${subject}`).values()) {
    const { id, subject } = group[0]!
    const waiver = reasonFor(id, subject)
    const except = strictExcept ?? (id === rolloutServiceId ? input.oldWarnings : undefined)
    const fails = except?.some((old) => old.id === id && old.subject === subject) === false
    const placed = placedWarnings(group, input)
    if (waiver === undefined && !fails) warnings.push(...placed)
    else findings.push(...placed.map((warning) => ({ ...warningFinding(warning, subject), waiver })))
  }

  // A campaign that ended early may not have come to the waived violation.
  const isComplete = result.findings.length === 0 && result.unfinished === undefined
  const stale = waivers
    .filter((waiver) => !used.has(waiver))
    .filter(({ object, property }) => !sources.has(object) || (isComplete && !unexercised.has(property)))
    .map((waiver) => staleWarning(waiver, input))
  if (strictExcept === undefined) warnings.push(...stale)
  else findings.push(...stale.map((warning) => warningFinding(warning)))
  const counts = `${used.size} of ${plural(waivers.length, "waiver")} applied, ${stale.length} stale`
  return { findings, warnings, facts: listed("Waivers", waivers.length === 0 ? [] : [counts]) }
}
