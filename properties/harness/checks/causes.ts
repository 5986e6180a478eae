/** Distinguishes the violations of one property by their causes. */
import { conditionsOf } from "#model/specification.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Mismatch } from "#properties/framework/property/violation.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"
import type { Broken } from "#harness/checks/violation.ts"

/** "describesPods (endpoints[].hostname)". */
export const causeOfMismatch = ({ condition, field, work }: Mismatch): string => {
  const name = condition ?? `the work "${work}"`
  return field === undefined ? name : `${name} (${field.replaceAll(/\[\d+\]/g, "[]")})`
}

/** Empty if the violation names no condition, work or field. */
export const causeOf = ({ field = "", mismatches }: Pick<Broken, "field" | "mismatches">): string =>
  mismatches?.map(causeOfMismatch).join(", ") ?? field

const conditionNames = ({ conditions = {}, specified }: Property): ReadonlyArray<string> => {
  const names = Object.entries(conditions).flatMap(([type, own = []]) => {
    if (own !== "all") return own
    const { chart } = (specified as AnyComponent).specification
    return [...(conditionsOf(chart!).get(type) ?? [])]
  })
  return [...new Set(names)]
}

/** Undefined if a waiver may name this condition of this property. */
export const whyNoCondition = (
  properties: ReadonlyArray<Property>,
  id: string,
  condition: string
): string | undefined => {
  const property = properties.find((candidate) => candidate.id === id)
  if (property === undefined) {
    const ids = properties.map((candidate) => candidate.id)
    return `this command checks no property ${id}${nearestHint("property", id, ids)}`
  }
  const names = conditionNames(property)
  if (names.includes(condition)) return undefined
  if (names.length === 0) return `${id} has no conditions; --skip leaves it out`
  return `${id} has no condition ${condition}; its conditions are ${names.join(", ")}`
}
