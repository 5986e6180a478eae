/** The fields that the outcome of a case demands. */
import { isRecord } from "#model/objects/record.ts"
import type { Situation } from "#properties/cases/case.ts"

export interface Demand {
  /** The resource, and then the keys down to the field. The items of a list have the path of the list. */
  readonly path: ReadonlyArray<string>
  readonly value?: unknown
}

const demandsIn = (pattern: unknown, path: ReadonlyArray<string>): ReadonlyArray<Demand> => {
  if (Array.isArray(pattern)) return [{ path }, ...pattern.flatMap((item) => demandsIn(item, path))]
  if (!isRecord(pattern)) return [{ path, value: pattern }]
  const below = Object.entries(pattern).flatMap(([key, value]) => {
    const isOperator = key.startsWith("$")
    return demandsIn(value, isOperator ? path : [...path, key])
  })
  return [{ path }, ...below]
}

export const demandsOf = ({ ends = [], timeline = [] }: Situation): ReadonlyArray<Demand> =>
  [...ends, ...timeline.flatMap(({ counts }) => counts)].flatMap(({ having, items, resource }) => [
    ...demandsIn(having, [resource]),
    ...(items === undefined ? [] : demandsIn(items.having, [resource, ...items.field.split(".")]))
  ])
