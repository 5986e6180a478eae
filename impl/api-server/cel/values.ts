/**
 * The values of CEL rules: an int is a bigint, a double a number, and an object or a map a Map.
 *
 * Source: apiserver pkg/cel/common/values.go, v1.36.
 */
import type * as Cel from "@marcbachmann/cel-js"
import { builtIn, library } from "#impl/api-server/cel/library.ts"
import { type CustomSchema, fieldOf, isRecord } from "#model/objects/custom-schema.ts"
import { ownValue } from "#model/objects/own.ts"
import { dateOf, millisOf } from "#model/objects/time.ts"

export type List = ReadonlyArray<unknown>
/** By name and number of arguments, such as "find/2". A method's receiver is its first argument. */
export type Functions = Readonly<Record<string, (...args: List) => unknown>>

/** A value of one of Kubernetes' own types. Equal values have the same text, except quantities. */
export class Opaque {
  readonly type: "quantity" | "url" | "ip" | "cidr" | "format"
  readonly text: string
  readonly #identity: string
  constructor(type: Opaque["type"], text: string, identity = text) {
    this.type = type
    this.text = text
    this.#identity = identity
  }
  equals(other: Opaque): boolean {
    return this.type === other.type && this.#identity === other.#identity
  }
}

export const fail = (message: string): never => {
  throw new Error(message)
}
export const noOverload = "no such overload"
export const asText = (value: unknown): string => typeof value === "string" ? value : fail(noOverload)
export const asInt = (value: unknown): number => typeof value === "bigint" ? Number(value) : fail(noOverload)
export const asList = (value: unknown): List => Array.isArray(value) ? value : fail(noOverload)
export const isOptional = (value: unknown): value is Cel.Optional => value instanceof library().Optional

/** The lists whose order does not count, with the keys of their items. A set has no keys. */
const unordered = new WeakMap<List, ReadonlyArray<string>>()

/** Go accepts "0" without a unit. */
export const toDuration = (text: unknown): unknown => builtIn("duration(a)", text === "0" ? "0s" : text)

const formatted: Readonly<Record<string, (text: string) => unknown>> = {
  duration: toDuration,
  date: (text) => dateOf(millisOf(`${text}T00:00:00Z`)),
  "date-time": (text) => dateOf(millisOf(text.toUpperCase())),
  byte: (text) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
}
/** A string that does not have its format stays a string, so that only the rules that use it fail. */
const fromText = (format: string, text: string): unknown => {
  try {
    return ownValue(formatted, format)?.(text) ?? text
  } catch {
    return text
  }
}

/** A declared field that is null counts as absent. */
export const toCel = (schema: CustomSchema, value: unknown): unknown => {
  if (typeof value === "string") return fromText(schema.format ?? "", value)
  if (typeof value === "number") return schema.type !== "number" && Number.isInteger(value) ? BigInt(value) : value
  if (Array.isArray(value)) {
    const items = value.map((one) => toCel(schema.items ?? {}, one))
    const type = schema["x-kubernetes-list-type"]
    if (type === "set" || type === "map") unordered.set(items, schema["x-kubernetes-list-map-keys"] ?? [])
    return items
  }
  return !isRecord(value) ? value : new Map(Object.entries(value)
    .filter(([key, one]) => one !== undefined && (one !== null || ownValue(schema.properties, key) === undefined))
    .map(([key, one]) => [key, toCel(fieldOf(schema, key) ?? {}, one)]))
}

export const contains = (list: List, value: unknown): boolean => list.some((one) => equals(one, value))

export const equals = (a: unknown, b: unknown): boolean => {
  if (a === b) return true
  if (typeof a === "string" || typeof b === "string" || a === null || b === null) return false
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && (a.every((one, i) => equals(one, b[i]))
      || (unordered.has(a) && a.every((one) => contains(b, one)) && b.every((one) => contains(a, one))))
  }
  if (a instanceof Map) {
    return b instanceof Map && a.size === b.size && [...a].every(([key, one]) => b.has(key) && equals(one, b.get(key)))
  }
  if (a instanceof Opaque || b instanceof Opaque) return a instanceof Opaque && b instanceof Opaque && a.equals(b)
  if (isOptional(a) || isOptional(b)) {
    return isOptional(a) && isOptional(b) && a.hasValue() === b.hasValue()
      && (!a.hasValue() || equals(a.value(), b.value()))
  }
  return builtIn("a == b", a, b) === true
}

/** Adding to a set is a union, and adding to a map list replaces the items that have the same keys. */
export const concatenated = (a: List, b: List): List => {
  const keys = unordered.get(a)
  if (keys === undefined) return [...a, ...b]
  const keyOf = (item: unknown): unknown =>
    keys.length > 0 && item instanceof Map ? keys.map((key): unknown => item.get(key) ?? null) : item
  const result = [...a]
  for (const item of b) {
    const place = result.findIndex((one) => equals(keyOf(one), keyOf(item)))
    result[place < 0 ? result.length : place] = item
  }
  unordered.set(result, keys)
  return result
}
