/** The published schemas in the form that a strategic merge patch traverses. Spec: model/api-server.ts. */
import { ownValue } from "#model/objects/own.ts"
import schemas from "#model/objects/schemas.json" with { type: "json" }

interface Schema {
  readonly $ref?: string
  readonly allOf?: ReadonlyArray<Schema>
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema
  readonly items?: Schema
  readonly "x-kubernetes-patch-strategy"?: string
  readonly "x-kubernetes-patch-merge-key"?: string
}
const published = schemas as unknown as Readonly<Record<string, Schema>>
const prefix = "#/components/schemas/"

/** A position in a schema. A field without a schema is patched as plain JSON. */
export interface SchemaNode {
  readonly field: (name: string) => SchemaNode
  readonly items: SchemaNode
  /** Whether a patch merges into this list instead of replacing it. */
  readonly mergesList: boolean
  /** The field that identifies the elements of a list of objects. */
  readonly mergeKey: string | undefined
  /** Whether a patch replaces this struct as a whole. */
  readonly replaces: boolean
  /** Whether kubectl clears the fields of this struct that a manifest does not name. */
  readonly retainsKeys: boolean
}

const resolve = (schema: Schema): Schema => {
  const ref = schema.$ref ?? schema.allOf?.[0]?.$ref
  return ref === undefined ? schema : published[ref.slice(prefix.length)] ?? {}
}
const nodes = new WeakMap<Schema, SchemaNode>()
const emptySchema: Schema = {}

const nodeOf = (schema: Schema): SchemaNode => {
  const cached = nodes.get(schema)
  if (cached !== undefined) return cached
  const strategies = (schema["x-kubernetes-patch-strategy"] ?? "").split(",")
  const { additionalProperties, items, properties } = resolve(schema)
  const node: SchemaNode = {
    field: (name) => nodeOf(ownValue(properties, name) ?? additionalProperties ?? emptySchema),
    get items() { return nodeOf(items ?? emptySchema) },
    mergesList: strategies.includes("merge"), mergeKey: schema["x-kubernetes-patch-merge-key"],
    replaces: strategies.includes("replace"), retainsKeys: strategies.includes("retainKeys")
  }
  nodes.set(schema, node)
  return node
}

export const schemaAt = (name: string): SchemaNode => nodeOf(published[name] ?? emptySchema)
