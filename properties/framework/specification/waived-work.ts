/** Exempts the work that a waiver names, and the work that would only correct a waived field. */
import { overlooking } from "#model/difference/overlooked-fields.ts"
import type { Work } from "#model/specification.ts"
import type { Owed } from "#properties/framework/specification/deadlines.ts"
import { waiverExemption } from "#properties/framework/specification/waived-conditions.ts"

/** "status.conditions" covers "status.conditions[Ready].reason", and "endpoints[].hints" that of any endpoint. */
const covers = (waived: string, field: string): boolean => {
  const path = field.replaceAll(/\[\d+\]/g, "[]")
  return path === waived || path.startsWith(`${waived}.`) || path.startsWith(`${waived}[`)
}

/** `waived` has names of work, and paths of fields. `due` returns the work of one subject. */
export const withWaivers = (waived: ReadonlyArray<string>, due: () => Iterable<Work>): ReadonlyArray<Owed> => {
  const applied = new Set<string>()
  const isWaived = (field: string): boolean => {
    const waiver = waived.find((path) => covers(path, field))
    if (waiver !== undefined) applied.add(waiver)
    return waiver !== undefined
  }
  const remaining = overlooking(isWaived, () => [...due()]).map((work): Owed => {
    const field = work.difference?.field ?? work.field ?? ""
    const waiver = waived.find((name) => name === work.name || covers(name, field))
    return waiver === undefined ? work : { ...work, obstacle: waiverExemption(waiver) }
  })
  if (applied.size === 0) return remaining
  // The work stays listed, so that the report can count how often each waiver was needed.
  const overlooked = [...due()].filter(({ name }) => !remaining.some((work) => work.name === name))
  const exempt = overlooked.flatMap((work) =>
    Array.from(applied, (waiver): Owed => ({ ...work, obstacle: waiverExemption(waiver) }))
  )
  return [...remaining, ...exempt]
}
