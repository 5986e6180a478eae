/** The conditions that --waive names, and how often the program did not meet them. */
import type { Property } from "#properties/framework/property.ts"
import { conditionId, waiverExemption } from "#properties/framework/specification/waived-conditions.ts"
import type { CaseCounts } from "#properties/harness/engine/check/cases.ts"
import { whyNoCondition } from "#properties/harness/engine/check/causes.ts"
import { plural } from "#properties/harness/engine/counts.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import { type Finding, findingOf, type Warning } from "#properties/harness/engine/report/report.ts"

export interface WaivedCondition {
  readonly property: string
  readonly condition: string
  /** The writes that failed it, and no condition of the property that is not waived. */
  readonly writes: number
}

/** Throws BadInput. */
export const checkWaivers = (ids: ReadonlyArray<string>, properties: ReadonlyArray<Property>): void => {
  for (const id of ids) {
    const [, property, condition] = /^([^/]+)\/([^/]+)$/.exec(id) ?? []
    const problem =
      property === undefined
        ? "expected PROPERTY/CONDITION, such as endpoint-slice.slices-match-cache/hasZones"
        : whyNoCondition(properties, property, condition!)
    if (problem !== undefined) throw new BadInput({ message: `--waive ${id}: ${problem}` })
  }
}

export const waivedConditions = (ids: ReadonlyArray<string>, cases: CaseCounts): ReadonlyArray<WaivedCondition> =>
  Array.from(new Set(ids), (id) => {
    const [property = "", condition = ""] = id.split("/")
    return { property, condition, writes: cases[property]?.exempted[waiverExemption(condition).name] ?? 0 }
  })

export const waivedFinding = ({ condition, writes }: WaivedCondition, { id, invariants, says }: Property): Finding => {
  const message = `${plural(writes, "write")} did not meet the condition ${condition}`
  return {
    ...findingOf({ id, kind: "safety", says, invariants, message, objects: [], expected: says, found: message }),
    waiver: `${message}, which --waive accepts`
  }
}

export const unusedWaiver = ({ condition, property }: WaivedCondition): Warning => ({
  id: "component.unused-waiver",
  message: `--waive ${conditionId(property, condition)} has exempted no write`
})
