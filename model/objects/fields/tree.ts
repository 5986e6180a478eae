/** Joins the table of fields with the published schemas. */
import { fields } from "#model/objects/fields.ts"
import { annotations, labels } from "#model/objects/fields/annotations.ts"
import type { Row, Rows } from "#model/objects/fields/row.ts"
import { resolved, type Schema } from "#model/objects/zero-values.ts"

export interface Field {
  readonly name: string
  readonly schema: Schema
  /** Undefined for a `spec`, and for a field that the table lacks. */
  readonly row: Row | undefined
  /** The type of the value or of its items. Undefined if the row covers it. */
  readonly inner: Struct | undefined
}

export interface Struct {
  readonly type: string
  readonly fields: ReadonlyArray<Field>
  readonly annotations: Rows
  readonly labels: Rows
}

const outsideSpec: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata", "status"])

const typeOf = (reference: string): string => reference.slice(reference.lastIndexOf(".") + 1)
const propertiesOf = (reference: string): Readonly<Record<string, Schema>> =>
  resolved({ $ref: reference }).properties ?? {}
/** True for a kind, and for the template of one. */
const hasMetadata = (reference: string): boolean => "metadata" in propertiesOf(reference)

const innerOf = (name: string, schema: Schema, row: Row | undefined): Struct | undefined => {
  const item = schema.items ?? schema
  const reference = item.$ref ?? item.allOf?.[0]?.$ref
  if (reference === undefined) return undefined
  if (name === "spec") return structOf(reference)
  if (row?.support !== "modelled") return undefined
  return typeOf(reference) in fields || hasMetadata(reference) ? structOf(reference) : undefined
}

/** `reference` is the name of a published schema. */
export const structOf = (reference: string): Struct => {
  const type = typeOf(reference)
  const kind = type.replace(/Template(?:Spec)?$/, "")
  const own = Object.entries(propertiesOf(reference)).filter(
    ([name]) => !hasMetadata(reference) || !outsideSpec.has(name)
  )
  return {
    type,
    fields: own.map(([name, schema]) => {
      const row = fields[type]?.[name]
      return { name, schema, row, inner: innerOf(name, schema, row) }
    }),
    annotations: annotations[kind] ?? {},
    labels: labels[kind] ?? {}
  }
}
