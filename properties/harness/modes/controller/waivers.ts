/** Applies waivers and --strict to what the campaign against a controller found. */
import type { Waiver } from "#harness/manifests/application/read-waivers.ts"
import { plural } from "#harness/counts.ts"
import type { ControllerInput } from "#harness/modes/controller/input.ts"
import { staleWarning, warningFinding } from "#harness/modes/manifests/waivers.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Finding, listed, sourceText, type Warning } from "#harness/report/report.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import { type ObjectRef, refText } from "#properties/framework/object-ref.ts"
import { operatorSentences } from "#properties/operator.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

type Waiving = Pick<ControllerInput, "shipped" | "waivers">

interface Concerning {
  readonly id: string
  readonly objects: ReadonlyArray<ObjectRef>
}

export interface Waived {
  readonly findings: ReadonlyArray<Finding>
  readonly warnings: ReadonlyArray<Warning>
  readonly facts: ReadonlyArray<Fact>
}

/** One file may have the waivers of `check -f` too. */
const ownWaivers = ({ waivers }: Waiving): ReadonlyArray<Waiver> =>
  waivers.filter(({ property }) => /^(operator|controller|client)\./.test(property))

/** Throws BadInput. */
export const checkWaivers = (input: Waiving): void => {
  const ids = Object.keys(operatorSentences)
  const unknown = ownWaivers(input).find(({ property }) => property.startsWith("operator.") && !ids.includes(property))
  if (unknown === undefined) return
  const { property, source } = unknown
  const hint = nearestHint("property", property, ids)
  throw new BadInput({ message: `${sourceText(source)}: there is no property ${property}${hint}` })
}

/** A waiver names an object of the finding. One on the controller's Deployment covers every object. */
export const waiverFor = (input: Waiving, { id, objects }: Concerning): Waiver | undefined => {
  const subjects = [...objects.map(refText), "the cluster", input.shipped && subjectOf(input.shipped.workload)]
  return ownWaivers(input).find(({ object, property }) => property === id && subjects.includes(object))
}

export const applyWaivers = (
  input: ControllerInput,
  found: { readonly findings: ReadonlyArray<Finding>; readonly warnings: ReadonlyArray<Warning & Partial<Concerning>> },
  failsOn: (warning: Warning) => boolean
): Waived => {
  const used = new Set<Waiver>()
  const reasonFor = (id: string, objects: ReadonlyArray<ObjectRef> = []): string | undefined => {
    const waiver = waiverFor(input, { id, objects })
    if (waiver !== undefined) used.add(waiver)
    return waiver?.reason
  }
  const findings = found.findings.map((finding) => ({
    ...finding,
    waiver: reasonFor(finding.property, finding.objects)
  }))
  const warnings: Array<Warning> = []
  const add = ({ objects, ...warning }: Warning & Partial<Concerning>): void => {
    const waiver = reasonFor(warning.id, objects)
    if (waiver === undefined && !failsOn(warning)) warnings.push(warning)
    else findings.push({ ...warningFinding(warning), objects: objects ?? [], waiver })
  }
  for (const warning of found.warnings) add(warning)
  const all = ownWaivers(input)
  // A campaign that has found something may not have come to the waived violation.
  const stale = findings.some(({ waiver }) => waiver === undefined) ? [] : all.filter((waiver) => !used.has(waiver))
  for (const waiver of stale) add(staleWarning(waiver, input))
  const counts = `${used.size} of ${plural(all.length, "waiver")} applied, ${stale.length} stale`
  return { findings, warnings, facts: listed("Waivers", all.length === 0 ? [] : [counts]) }
}
