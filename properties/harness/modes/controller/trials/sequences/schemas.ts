/** The schema of a sample object: that of its definition, the published one, or one inferred from its values. */
import type { ScriptObject } from "#model/events/steps.ts"
import { builtInKind, builtInResourceOf, isDefinition } from "#model/kinds/catalogue.ts"
import type { CustomSchema } from "#model/objects/custom-schema.ts"
import { isRecord } from "#model/objects/record.ts"
import { resolved, type Schema } from "#model/objects/zero-values.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import { fieldOf } from "#harness/objects/demand.ts"

export interface FieldSchema extends Omit<CustomSchema, "additionalProperties" | "items" | "properties"> {
  readonly description?: string
  readonly properties?: Readonly<Record<string, FieldSchema>>
  readonly additionalProperties?: FieldSchema | boolean
  readonly items?: FieldSchema
}

export const inferred = (value: unknown): FieldSchema => {
  if (Array.isArray(value)) return { type: "array", items: inferred(value[0] ?? "") }
  if (!isRecord(value)) return { type: Number.isInteger(value) ? "integer" : typeof value }
  const fields = Object.entries(value).filter(([, item]) => item !== null)
  return { type: "object", properties: Object.fromEntries(fields.map(([key, item]) => [key, inferred(item)])) }
}

/** Follows a reference, and takes the fields of a free-form object from its value. */
export const schemaWith = (given: FieldSchema, value: unknown): FieldSchema => {
  const schema = resolved(given as Schema) as FieldSchema
  const isFreeForm = schema["x-kubernetes-preserve-unknown-fields"] === true && schema.properties === undefined
  return isFreeForm && value !== undefined && value !== null ? inferred(value) : schema
}

export const definitionOf = (object: ScriptObject, all: ReadonlyArray<ScriptObject>): ScriptObject | undefined =>
  all.find(
    (one) =>
      isDefinition(one) &&
      fieldOf(one, "spec.names.kind") === object.kind &&
      object.apiVersion.startsWith(`${String(fieldOf(one, "spec.group"))}/`)
  )

export const schemaOfObject = (object: ScriptObject, all: ReadonlyArray<ScriptObject>): FieldSchema => {
  const published = builtInKind(builtInResourceOf(object.apiVersion, object.kind) ?? "")?.schema
  if (published !== undefined) return schemaWith({ $ref: published } as FieldSchema, object)
  const version = valuesAt(definitionOf(object, all), "spec.versions").find(({ value }) =>
    object.apiVersion.endsWith(`/${String(fieldOf(value, "name"))}`)
  )
  const schema = fieldOf(version?.value, "schema.openAPIV3Schema") as FieldSchema | undefined
  return schema === undefined ? inferred(object) : schemaWith(schema, object)
}

/** The schema of the values of a map. */
export const entrySchemaOf = ({ additionalProperties }: FieldSchema): FieldSchema | undefined =>
  typeof additionalProperties === "object" ? additionalProperties : undefined
