/** The conditions, fields and kinds of work that --waive names, and how often the program did not meet them. */
import type { Property } from "#properties/framework/property.ts"
import { conditionId, waiverExemption } from "#properties/framework/specification/waived-conditions.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { whyNoCondition } from "#harness/checks/causes.ts"
import { plural, sumOf } from "#harness/counts.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Finding, findingOf, type Warning } from "#harness/report/report.ts"

export interface WaivedCondition {
  readonly property: string
  readonly condition: string
  /** True for a field or a kind of work of a liveness property. */
  readonly isOfWork: boolean
  /** The writes that failed it and no other condition of the property, or the times that such work was left undone. */
  readonly writes: number
}

/** True for the checks `prompt` and `settled` of a specification. */
const checksWork = (property: Property | undefined): property is Property =>
  property?.specified !== undefined && (property.work !== undefined || property.kind === "eventually")

/** The properties that check the work of the same component. */
const siblingsOf = ({ specified }: Property, all: ReadonlyArray<Property>): ReadonlyArray<Property> =>
  all.filter((other) => checksWork(other) && other.specified === specified)

/** The schemas do not say which fields a rule compares. A path that names none of them gets a warning at the end. */
const fieldPath = /^(metadata|spec|status|endpoints|ports)($|[.[])/

const whyNotWaivable = (all: ReadonlyArray<Property>, id: string, name: string): string | undefined => {
  const property = all.find((candidate) => candidate.id === id)
  if (!checksWork(property)) return whyNoCondition(all, id, name)
  const work = siblingsOf(property, all).flatMap((sibling) => sibling.work ?? [])
  if (work.includes(name) || fieldPath.test(name)) return undefined
  return `expected the path of a field, such as status.observedGeneration, or one of the work ${work.join(", ")}`
}

/** Throws BadInput. */
export const checkWaivers = (ids: ReadonlyArray<string>, properties: ReadonlyArray<Property>): void => {
  for (const id of ids) {
    const [, property, condition] = /^([^/]+)\/([^/]+)$/.exec(id) ?? []
    const problem =
      property === undefined
        ? "expected PROPERTY/CONDITION, such as endpoint-slice.slices-match-cache/hasZones"
        : whyNotWaivable(properties, property, condition!)
    if (problem !== undefined) throw new BadInput({ message: `--waive ${id}: ${problem}` })
  }
}

export const waivedConditions = (
  ids: ReadonlyArray<string>,
  properties: ReadonlyArray<Property>,
  cases: CaseCounts
): ReadonlyArray<WaivedCondition> =>
  Array.from(new Set(ids), (id) => {
    const [property = "", condition = ""] = id.split("/")
    const declared = properties.find((candidate) => candidate.id === property)
    const counting = checksWork(declared) ? siblingsOf(declared, properties).map((sibling) => sibling.id) : [property]
    const writes = sumOf(counting, (counted) => cases[counted]?.exempted[waiverExemption(condition).name] ?? 0)
    return { property, condition, isOfWork: checksWork(declared), writes }
  })

export const unmetText = ({ condition, isOfWork, writes }: WaivedCondition): string =>
  isOfWork
    ? `work on ${condition} was left undone ${plural(writes, "time")}`
    : `${plural(writes, "write")} did not meet the condition ${condition}`

export const waivedFinding = (waiver: WaivedCondition, { id, invariants, says }: Property): Finding => {
  const message = unmetText(waiver)
  const kind = waiver.isOfWork ? "liveness" : "safety"
  return {
    ...findingOf({ id, kind, says, invariants, message, objects: [], expected: says, found: message }),
    waiver: `${message}, which --waive accepts`
  }
}

export const unusedWaiver = ({ condition, property }: WaivedCondition): Warning => ({
  id: "component.unused-waiver",
  message: `--waive ${conditionId(property, condition)} has exempted nothing`
})
