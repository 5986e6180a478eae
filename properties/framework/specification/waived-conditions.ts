/** The conditions that the user has waived, so that an unfinished implementation is still held to the others. */
import type { Part } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"

/** "endpoint-slice.slices-match-cache/hasZones". */
export const conditionId = (property: string, condition: string): string => `${property}/${condition}`

export const waiverExemption = (condition: string): Exemption => ({ name: `waived-${condition}` })

export class WaivedConditions implements Part {
  readonly hears = []
  /** Results of `conditionId`. Set them before the first event. */
  ids: ReadonlySet<string> = new Set()

  onEvent(): void {}

  has(property: string, condition: string | undefined): boolean {
    return this.ids.size > 0 && condition !== undefined && this.ids.has(conditionId(property, condition))
  }

  /** One for each of the conditions, if all are waived. Otherwise none. */
  exemptionsOf(property: string, mismatches: ReadonlyArray<Mismatch> = []): ReadonlyArray<Exemption> {
    if (!mismatches.every(({ condition }) => this.has(property, condition))) return []
    return mismatches.map(({ condition }) => waiverExemption(condition!))
  }
}
