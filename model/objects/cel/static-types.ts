/** The static types of CEL, and those of a schema. Source: apiserver pkg/cel/common/schemas.go, v1.36. */
import type { CustomSchema } from "#model/objects/custom-schema.ts"
import { ownValue } from "#model/objects/own.ts"

export interface Type {
  /** As `typeNameOf` returns it, or "dyn" for any type, or "object". */
  readonly name: string
  /** Of a map's keys. */
  readonly key?: Type
  /** Of a list's items, a map's values, or an optional value. */
  readonly item?: Type
  /** Of an object's field; undefined if it has no such field. */
  readonly field?: (name: string) => Type | undefined
}

export const dyn: Type = { name: "dyn" }
export const bool: Type = { name: "bool" }
export const string: Type = { name: "string" }
export const listOf = (item: Type): Type => ({ name: "list", item })
export const mapOf = (key: Type, item: Type): Type => ({ name: "map", key, item })
export const optionalOf = (item: Type): Type => ({ name: "optional_type", item })
export const objectOf = (fields: Readonly<Record<string, Type>>): Type => ({
  name: "object",
  field: (name) => ownValue(fields, name)
})

export const mayBe = (type: Type, name: string): boolean => type.name === "dyn" || type.name === name

const notNullable = ["bool", "bytes", "double", "int", "list", "map", "string", "uint"]

/** The type of a value that has either type; undefined if they are incompatible. */
export const commonType = (a: Type = dyn, b: Type = dyn): Type | undefined => {
  const names = [a.name, b.name]
  if (names.includes("dyn")) return dyn
  if (names.includes("null_type")) return names.some((name) => notNullable.includes(name)) ? undefined : dyn
  if (a.name !== b.name) return undefined
  if (a.item === undefined) return a
  const key = commonType(a.key, b.key)
  const item = commonType(a.item, b.item)
  return key && item && { name: a.name, key, item }
}

const scalars = { boolean: "bool", integer: "int", number: "double" }
const formats = { byte: "bytes", date: "timestamp", "date-time": "timestamp", duration: "duration" }
const identity = objectOf({
  apiVersion: string,
  kind: string,
  metadata: objectOf({ name: string, generateName: string })
})

/** `isRoot` says that the schema is that of a whole object. */
export const typeOfSchema = (schema: CustomSchema = {}, isRoot = false): Type => {
  const { additionalProperties, format = "", items, properties, type = "" } = schema
  if (schema["x-kubernetes-int-or-string"] === true) return dyn
  if (type === "string") return { name: ownValue(formats, format) ?? "string" }
  if (type === "array") return listOf(typeOfSchema(items))
  if (type !== "object") return { name: ownValue(scalars, type) ?? "dyn" }
  if (typeof additionalProperties === "object") return mapOf(string, typeOfSchema(additionalProperties))
  const declared: Type = {
    name: "object",
    field: (name) => {
      const property = ownValue(properties, name)
      return property && typeOfSchema(property)
    }
  }
  if (!isRoot && schema["x-kubernetes-embedded-resource"] !== true) return declared
  const declaresIdentity = properties?.["kind"] && properties["metadata"]?.properties?.["generateName"]
  return declaresIdentity
    ? declared
    : { name: "object", field: (name) => identity.field!(name) ?? declared.field!(name) }
}
