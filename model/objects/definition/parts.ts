/** Traverses the schema of a CustomResourceDefinition. */
import { type Causes, invalidValue, required } from "#model/objects/causes.ts"
import type { CustomSchema } from "#model/objects/custom-schema.ts"
import { isRecord } from "#model/objects/record.ts"

/** A schema, and its path in the definition. */
export interface Part {
  readonly schema: CustomSchema
  readonly field: string
}

const below = ({ field }: Part, step: string, schema: unknown): ReadonlyArray<Part> =>
  isRecord(schema) ? [{ schema, field: `${field}.${step}` }] : []

/** The schemas of a value's fields and items. */
export const partsOf = (part: Part): ReadonlyArray<Part> => [
  ...Object.entries(part.schema.properties ?? {}).flatMap(([name, schema]) =>
    below(part, `properties[${name}]`, schema)
  ),
  ...below(part, "items", part.schema.items),
  ...below(part, "additionalProperties", part.schema.additionalProperties)
]

/** The further schemas of the same value. */
export const constraintsOf = (part: Part): ReadonlyArray<Part> => [
  ...(["allOf", "anyOf", "oneOf"] as const).flatMap((junctor) =>
    (part.schema[junctor] ?? []).flatMap((schema, i) => below(part, `${junctor}[${i}]`, schema))
  ),
  ...below(part, "not", part.schema.not)
]

/** The schema and all below it. */
export const allParts = (part: Part): ReadonlyArray<Part> => [
  part,
  ...[...partsOf(part), ...constraintsOf(part)].flatMap(allParts)
]

/** The decoder has dropped empty strings, lists and maps. */
export const isSet = (schema: CustomSchema, keyword: string): boolean =>
  Object.hasOwn(schema, keyword) && (schema[keyword as keyof CustomSchema] !== false || keyword === "default")

export const mustBe = (field: string, value: string | undefined, expected: string, condition: string): Causes => {
  if (value === expected) return []
  const detail = `must be ${expected} if ${condition}`
  return [value === undefined ? required(field, detail) : invalidValue(field, value, detail)]
}
