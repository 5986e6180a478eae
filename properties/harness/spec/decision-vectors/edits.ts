/**
 * The single edits of a sample. An edit takes a field or a word from the same place in another sample, so the edited
 * objects keep a shape that Kubernetes has.
 */
import { strategyOf } from "#impl/api-server/registry.ts"
import { resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { isList, isObject } from "#harness/spec/decision-vectors/json-form.ts"
import type { Json } from "#harness/spec/shape.ts"

export type Path = ReadonlyArray<string | number>

export interface Edit {
  readonly path: Path
  /** The path with "*" for each index. */
  readonly place: string
  /** Undefined removes the field or the item. */
  readonly value: Json | undefined
  /** Present for a number or a time: the values from the old one to the new one, as integers. */
  readonly range?: { readonly from: number; readonly to: number; readonly valueOf: (integer: number) => Json }
}

const valuesPerPlace_max = 8
const fixed: ReadonlySet<string | number | undefined> = new Set(["apiVersion", "kind", "resourceVersion"])
const isTime = (text: string): boolean => /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(text)
const timeOf = (seconds: number): string => new Date(1_000 * seconds).toISOString().replace(".000", "")

export const edited = (json: Json | undefined, path: Path, value: Json | undefined): Json | undefined => {
  if (path.length === 0) return value
  const [key, ...rest] = path
  if (isList(json)) {
    const item = edited(json[key as number], rest, value)
    return json.toSpliced(key as number, 1, ...(item === undefined ? [] : [item]))
  }
  const fields: Record<string, Json | undefined> = { ...(json as object) }
  fields[key!] = edited(fields[key!], rest, value)
  if (fields[key!] === undefined) delete fields[key!]
  return fields as Json
}

/** An API object has the same places wherever it is. */
const originOf = (json: Json, origin: string): string =>
  isObject(json) && typeof json["kind"] === "string" && "metadata" in json ? json["kind"] : origin

/** The values that the samples have at each place. */
export class Vocabulary {
  readonly #values = new Map<string, Map<string, Json>>()
  readonly #objects = new Map<string, { count: number; readonly keys: Map<string, number> }>()

  add(json: Json, at = ""): void {
    const values = this.#values.get(at) ?? new Map<string, Json>()
    if (values.size < valuesPerPlace_max) this.#values.set(at, values.set(JSON.stringify(json), json))
    const origin = originOf(json, at)
    if (isList(json)) for (const item of json) this.add(item, `${origin}.*`)
    if (!isObject(json)) return
    const seen = this.#objects.get(origin) ?? { count: 0, keys: new Map<string, number>() }
    this.#objects.set(origin, seen)
    seen.count++
    for (const [key, field] of Object.entries(json)) {
      seen.keys.set(key, (seen.keys.get(key) ?? 0) + 1)
      this.add(field, `${origin}.${key}`)
    }
  }

  #valuesAt(origin: string): ReadonlyArray<Json> {
    return [...(this.#values.get(origin)?.values() ?? [])]
  }

  /** It enters only the parts that `isRead` accepts. */
  *edits(json: Json, isRead: (path: Path) => boolean, path: Path = [], place = "", at = ""): Generator<Edit> {
    if (fixed.has(path.at(-1)) || place === ".write.type" || (path.length > 0 && !isRead(path))) return
    const origin = originOf(json, at)
    if (isObject(json) && typeof json["surely"] === "number") {
      // The two bounds of a count are equal for the component itself.
      const both = (count: number): Json => ({ surely: count, possibly: count })
      for (const change of moves(json["surely"], 600, both)) yield { path, place, ...change }
    } else if (isList(json)) {
      const names = new Set(json.map(identityOf))
      for (const [index, item] of json.entries()) {
        yield { path: [...path, index], place: `${place}.*`, value: undefined }
        yield* this.edits(item, isRead, [...path, index], `${place}.*`, `${origin}.*`)
      }
      for (const value of this.#valuesAt(`${origin}.*`).filter((item) => !names.has(identityOf(item)))) {
        yield { path: [...path, json.length], place: `${place}.+`, value }
      }
    } else if (isObject(json)) {
      const { count = 0, keys = new Map<string, number>() } = this.#objects.get(origin) ?? {}
      for (const [key, times] of keys) {
        const field = { path: [...path, key], place: `${place}.${key}` }
        if (!isRead(field.path)) continue
        if (path.length > 0 && json[key] === undefined) {
          for (const value of this.#valuesAt(`${origin}.${key}`).slice(0, 2)) yield { ...field, value }
        } else if (path.length > 0 && (times < count || /\.(labels|annotations)$/.test(place))) {
          yield { ...field, value: undefined }
        }
        if (json[key] !== undefined) yield* this.edits(json[key], isRead, field.path, field.place, `${origin}.${key}`)
      }
    } else for (const change of this.#changes(json, origin)) yield { path, place, ...change }
  }

  *#changes(json: Json, origin: string): Generator<Pick<Edit, "range" | "value">> {
    if (typeof json === "boolean") yield { value: !json }
    else if (typeof json === "number") yield* moves(json, Math.abs(json) > 1_000 ? 4_000_000 : 600, (value) => value)
    else if (typeof json === "string" && isTime(json)) yield* moves(Date.parse(json) / 1_000, 4_000, timeOf)
    else for (const value of this.#valuesAt(origin).filter((other) => other !== json)) yield { value }
  }
}

/** A list has at most one item with each name or type. */
const identityOf = (item: Json): string => {
  if (!isObject(item)) return JSON.stringify(item)
  const { metadata, name, type } = item
  return JSON.stringify((isObject(metadata) ? metadata["name"] : undefined) ?? name ?? ("status" in item ? type : item))
}

const causesOf = (json: Json | undefined): number => {
  if (isList(json)) return json.length - new Set(json.map(identityOf)).size
  if (!isObject(json) || !("metadata" in json)) return 0
  const resource = resourceOfKind(json["apiVersion"] as string, json["kind"] as string)
  if (resource === undefined) return 0
  const { defaulted = (object) => object, validate } = strategyOf(resource)
  const complete = defaulted(json as never)
  // A stored object lacks no default.
  return validate(complete as never).length + Number(!equal(complete, json))
}

/** False if the edit has made an object invalid for the API server, or has repeated an item of a list. */
export const staysValid = (before: Json | undefined, after: Json | undefined, path: Path): boolean => {
  if (path.length === 0) return true
  if (causesOf(after) > causesOf(before)) return false
  const childOf = (json: Json | undefined): Json | undefined => (json as Record<string | number, Json>)[path[0]!]
  return staysValid(childOf(before), childOf(after), path.slice(1))
}

function* moves(
  from: number,
  far: number,
  valueOf: (integer: number) => Json
): Generator<Pick<Edit, "range" | "value">> {
  for (const to of [from + far, from < 0 ? from - far : Math.max(0, from - far)]) {
    if (to !== from) yield { value: valueOf(to), range: { from, to, valueOf } }
  }
}
