/** Converts views and writes to the plain JSON of a vector, and back. */
import type { Json, JsonObject } from "#harness/spec/shape.ts"

/** By path, with "*" for each index and each key of a map: the places at which a list or an object is a collection. */
export type Collections = Record<string, "map" | "numberMap" | "set">

/** The server's bookkeeping, which no rule reads. */
const omitted: ReadonlySet<string> = new Set(["managedFields"])

export const isList = (json: Json | undefined): json is ReadonlyArray<Json> => Array.isArray(json)
export const isObject = (json: Json | undefined): json is JsonObject =>
  typeof json === "object" && json !== null && !isList(json)

/** Adds the collections that it meets to `collections`. */
export const toJson = (value: unknown, collections: Collections, path = ""): Json => {
  if (typeof value === "number") return Number.isFinite(value) ? Math.floor(value) : String(value)
  if (typeof value === "function") throw new TypeError(`the field ${path} needs a plain form in plain-views.ts`)
  if (typeof value !== "object" || value === null) return (value ?? null) as Json
  if (value instanceof Set) collections[path] = "set"
  if (value instanceof Set || Array.isArray(value)) {
    return Array.from(value as Iterable<unknown>, (item) => toJson(item, collections, `${path}.*`))
  }
  if (value instanceof Map) {
    const entries = [...(value as Map<string | number, unknown>)]
    if (collections[path] !== "numberMap") collections[path] = typeof entries[0]?.[0] === "number" ? "numberMap" : "map"
    return Object.fromEntries(entries.map(([key, item]) => [key, toJson(item, collections, `${path}.*`)]))
  }
  const fields = Object.entries(value).filter(([key, field]) => field !== undefined && !omitted.has(key))
  return Object.fromEntries(fields.map(([key, field]) => [key, toJson(field, collections, `${path}.${key}`)]))
}

/** Returns a function that converts each shared part once, since an edit changes only one path of a vector. */
export const readerOf = (collections: Collections): ((json: Json) => unknown) => {
  const known = new WeakMap<object, Map<string, unknown>>()
  const convert = (json: ReadonlyArray<Json> | JsonObject, path: string): unknown => {
    const kind = collections[path]
    if (isList(json)) {
      const items = json.map((item) => read(item, `${path}.*`))
      return kind === "set" ? new Set(items) : items
    }
    const entries = Object.entries(json)
    if (kind === undefined)
      return Object.fromEntries(entries.map(([key, field]) => [key, read(field, `${path}.${key}`)]))
    return new Map(entries.map(([key, item]) => [kind === "map" ? key : Number(key), read(item, `${path}.*`)]))
  }
  const read = (json: Json, path: string): unknown => {
    if (json === "Infinity" || json === "-Infinity") return Number(json)
    if (typeof json !== "object" || json === null) return json ?? undefined
    const byPath = known.get(json) ?? new Map<string, unknown>()
    if (!byPath.has(path)) known.set(json, byPath.set(path, convert(json, path)))
    return byPath.get(path)
  }
  return (json) => read(json, "")
}
