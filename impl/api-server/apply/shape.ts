/**
 * How server-side apply sees a schema, published or custom: which values are atomic, and what identifies an item.
 *
 * Source: kube-openapi pkg/schemaconv/{openapi,smd}.go; structured-merge-diff v6 typed/{helpers,validate}.go.
 */
import { elementText, sortedJson } from "#impl/api-server/apply/field-set.ts"
import type { Form } from "#impl/api-server/body.ts"
import type { CustomSchema } from "#model/objects/custom-schema.ts"
import { approximated } from "#model/objects/large-integers.ts"
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"
import schemas from "#model/objects/schemas.json" with { type: "json" }

interface Schema extends CustomSchema {
  readonly $ref?: string
  readonly "x-kubernetes-map-type"?: string
  readonly "x-kubernetes-patch-strategy"?: string
  readonly "x-kubernetes-patch-merge-key"?: string
}
const published = schemas as unknown as Readonly<Record<string, Schema>>
const prefix = "#/components/schemas/"
const identity: Readonly<Record<string, Schema>> = { apiVersion: { type: "string" }, kind: { type: "string" },
  metadata: { $ref: `${prefix}io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta` } }
const untyped: Schema = {}

/** A field may override the map type of the schema to which it refers. */
const resolve = (schema: Schema): Schema => {
  const name = (schema.$ref ?? (schema.allOf?.[0] as Schema | undefined)?.$ref)?.slice(prefix.length)
  if (name === undefined) return schema
  return name.endsWith(".RawExtension") ? { "x-kubernetes-map-type": "atomic" }
    : { ...ownValue(published, name), ...schema }
}

export class Shape {
  /** Undefined if any value is allowed. */
  readonly type: string | undefined
  /** Whether the fields of a map, or the items of a list, have owners of their own. */
  readonly isGranular: boolean
  /** The fields that identify an item. Empty for a set. */
  readonly keys: ReadonlyArray<string>
  readonly #schema: Schema
  readonly #properties: Readonly<Record<string, Schema>>
  readonly #keepsUnknown: boolean
  readonly #children = new Map<Schema, Shape>()

  constructor(given: Schema, isResource = false, keepsUnknown = false) {
    const schema = this.#schema = resolve(given)
    const { "x-kubernetes-list-type": listType, "x-kubernetes-patch-merge-key": mergeKey } = schema
    this.type = schema.format === "int-or-string" ? undefined : schema.type
    this.isGranular = schema.type !== "array" ? schema["x-kubernetes-map-type"] !== "atomic"
      : listType !== undefined ? listType !== "atomic"
      : String(schema["x-kubernetes-patch-strategy"]).includes("merge")
    this.keys = schema["x-kubernetes-list-map-keys"] ?? (mergeKey === undefined || listType === "set" ? [] : [mergeKey])
    this.#properties = isResource || schema["x-kubernetes-embedded-resource"] === true
      ? { ...schema.properties, ...identity } : schema.properties ?? {}
    this.#keepsUnknown = keepsUnknown || schema["x-kubernetes-preserve-unknown-fields"] === true
  }

  #child(schema: Schema): Shape {
    if (!this.#children.has(schema)) {
      this.#children.set(schema, new Shape(schema, false, this.#keepsUnknown && schema !== identity["metadata"]))
    }
    return this.#children.get(schema)!
  }

  /** Whether the schema names the field, in contrast to a key of a map. */
  declares(name: string): boolean {
    return Object.hasOwn(this.#properties, name)
  }
  allows(name: string): boolean {
    return this.declares(name) || this.#keepsUnknown || Boolean(this.#schema.additionalProperties)
      || Object.keys(this.#properties).length === 0
  }
  field(name: string): Shape {
    const rest = this.#schema.additionalProperties
    return this.#child(ownValue(this.#properties, name) ?? (typeof rest === "object" ? rest : untyped))
  }
  get item(): Shape {
    return this.#child(this.#schema.items ?? untyped)
  }

  /** The path element of an item of this list. A key that the item omits has its default. */
  elementOf(item: unknown): string {
    if (this.keys.length === 0 || !isRecord(item)) return `v:${sortedJson(item)}`
    const fields = this.keys.map((key) => [key, ownValue(item, key) ?? this.item.#properties[key]?.default] as const)
    return `k:${sortedJson(Object.fromEntries(fields.filter(([, value]) => value !== undefined)))}`
  }
}

const roots = new WeakMap<Schema, Shape>()
export const shapeOf = ({ customSchema, schema }: Form): Shape => {
  const root = customSchema ?? published[schema]!
  if (!roots.has(root)) roots.set(root, new Shape(root, customSchema !== undefined))
  return roots.get(root)!
}

const itemError = (shape: Shape, item: unknown): string | undefined => {
  if (shape.keys.length === 0) {
    return item === null ? "associative list without keys has an element that's an explicit null" : undefined
  }
  if (!isRecord(item)) {
    return `associative list with keys may not have ${item === null ? "a null element" : "non-map elements"}`
  }
  return shape.elementOf(item) !== "k:{}" ? undefined : "associative list with keys has an element that omits all key "
    + `fields [${shape.keys.map((key) => `"${key}"`).join(" ")}] (and doesn't have default values for any key fields)`
}

const listErrors = (shape: Shape, items: ReadonlyArray<unknown>, path: string): ReadonlyArray<string> => {
  const seen = new Set<string>()
  return items.flatMap((item, i) => {
    if (!shape.isGranular) return shapeErrors(shape.item, item, `${path}[${i}]`)
    const error = itemError(shape, item)
    if (error !== undefined) return [`${path}: element ${i}: ${error}`]
    const element = elementText(shape.elementOf(item))
    const duplicates = seen.has(element) ? [`${path}: duplicate entries for key ${element}`] : []
    seen.add(element)
    return [...duplicates, ...shapeErrors(shape.item, item, path + element)]
  })
}

/** Why an applied configuration does not fit the shape. Null fits everywhere. */
export const shapeErrors = (shape: Shape, value: unknown, path = ""): ReadonlyArray<string> => {
  const expected = (what: string): ReadonlyArray<string> => [`${path}: expected ${what}, got ${JSON.stringify(value)}`]
  if (value === null || shape.type === undefined) return []
  switch (shape.type) {
    case "array": return Array.isArray(value) ? listErrors(shape, value, path) : expected("list")
    case "object": return !isRecord(value) ? expected("map") : Object.entries(value).flatMap(([name, one]) =>
      shape.allows(name) ? shapeErrors(shape.field(name), one, `${path}.${name}`)
        : [`${path}.${name}: field not declared in schema`])
    case "integer":
    case "number": return typeof approximated(value) === "number" ? [] : expected("numeric (int or float)")
    default: return typeof value === shape.type ? [] : expected(shape.type)
  }
}
