/** The conditions that the user has waived, so that an unfinished implementation is still held to the others. */
import type { Part } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"

/** "endpoint-slice.slices-match-cache/hasZones". */
export const conditionId = (property: string, condition: string): string => `${property}/${condition}`

const exemptions = new Map<string, Exemption>()

/** Returns the same object for the same condition, because work is compared by the identity of its obstacle. */
export const waiverExemption = (condition: string): Exemption => {
  if (!exemptions.has(condition)) exemptions.set(condition, { name: `waived-${condition}` })
  return exemptions.get(condition)!
}

export class WaivedConditions implements Part {
  readonly hears = []
  /** Results of `conditionId`. Set them before the first event. */
  ids: ReadonlySet<string> = new Set()

  onEvent(): void {}

  has(property: string, condition: string | undefined): boolean {
    return this.ids.size > 0 && condition !== undefined && this.ids.has(conditionId(property, condition))
  }

  /** What is waived of any of these properties. */
  of(properties: ReadonlyArray<string>): ReadonlyArray<string> {
    const parts = Array.from(this.ids, (id) => id.split("/"))
    return parts.filter(([property]) => properties.includes(property!)).map(([, condition]) => condition!)
  }

  /** One for each of the conditions, if all are waived. Otherwise none. */
  exemptionsOf(property: string, mismatches: ReadonlyArray<Mismatch> = []): ReadonlyArray<Exemption> {
    if (!mismatches.every(({ condition }) => this.has(property, condition))) return []
    return mismatches.map(({ condition }) => waiverExemption(condition!))
  }
}
