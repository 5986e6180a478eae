/** Converts between JSON and the values of CEL. Source: apiserver pkg/cel/common/values.go, v1.36. */
import { durationOf, parseTimestamp } from "#model/objects/cel/times.ts"
import { fail, Typed, Uint, unordered } from "#model/objects/cel/values.ts"
import { type CustomSchema, fieldOf } from "#model/objects/custom-schema.ts"
import { parseSchemaDuration } from "#model/objects/duration.ts"
import { approximated, bigintOf, integerValue, isLargeInteger } from "#model/objects/large-integers.ts"
import { ownValue } from "#model/objects/own.ts"

const formats: Readonly<Record<string, (text: string) => unknown>> = {
  duration: (text) => durationOf(parseSchemaDuration(text) ?? fail("invalid duration")),
  date: (text) => parseTimestamp(`${text}T00:00:00Z`),
  "date-time": (text) => parseTimestamp(text.toUpperCase()),
  byte: (text) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
}

/** A string that does not have its format stays a string, so that only the rules that use it fail. */
const fromText = (text: string, format = ""): unknown => {
  try {
    return ownValue(formats, format)?.(text) ?? text
  } catch {
    return text
  }
}

/** A declared field that is null counts as absent. */
const fromContainer = (value: object, schema: CustomSchema = {}): unknown => {
  if (!Array.isArray(value)) {
    return new Map(
      Object.entries(value)
        .filter(([key, field]) => field !== undefined && (field !== null || !ownValue(schema.properties, key)))
        .map(([key, field]) => [key, fromJson(field, fieldOf(schema, key))])
    )
  }
  const items = value.map((item) => fromJson(item, schema.items))
  const type = schema["x-kubernetes-list-type"]
  if (type === "set" || type === "map") unordered.set(items, schema["x-kubernetes-list-map-keys"] ?? [])
  return items
}

/** Objects are immutable, and their versions share most of their parts. */
const converted = new WeakMap<object, unknown>()
const sources = new WeakMap<object, object>()

export const fromJson = (value: unknown, schema?: CustomSchema): unknown => {
  if (isLargeInteger(value)) return schema?.type === "number" ? approximated(value) : bigintOf(value)
  if (typeof value === "string") return fromText(value, schema?.format)
  if (typeof value === "number") return schema?.type !== "number" && Number.isInteger(value) ? BigInt(value) : value
  if (typeof value !== "object" || value === null) return value
  if (schema !== undefined) return fromContainer(value, schema)
  if (!converted.has(value)) {
    const container = fromContainer(value)
    converted.set(value, container)
    if (container instanceof Map) sources.set(container, value)
  }
  return converted.get(value)
}

/** The value of a field that is absent from the map, because the object that it came from does not enumerate it. */
export const hiddenField = (map: unknown, name: string): unknown => {
  const source = map instanceof Map ? sources.get(map) : undefined
  return source !== undefined && Object.hasOwn(source, name) ? fromJson(Reflect.get(source, name)) : undefined
}

/** Reads each such field, for an operation that depends on all keys of the map. */
export const readHiddenFields = (map: unknown): void => {
  const source = map instanceof Map ? sources.get(map) : undefined
  for (const name of source === undefined ? [] : Object.getOwnPropertyNames(source)) Reflect.get(source!, name)
}

export const base64Of = (bytes: Uint8Array): string =>
  btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))

export const toJson = (value: unknown): unknown => {
  if (typeof value === "bigint") return integerValue(value)
  if (value instanceof Uint) return toJson(value.value)
  if (value instanceof Uint8Array) return base64Of(value)
  if (Array.isArray(value)) return value.map(toJson)
  if (value instanceof Map) return Object.fromEntries([...value].map(([key, field]) => [key, toJson(field)]))
  return value instanceof Typed ? fail(`a value of type ${value.type} has no JSON form`) : value
}
