/**
 * The values of CEL: an int is a bigint, a double a number, a list an array, and an object or a map a Map.
 *
 * Source: CEL's language definition, "Values"; apiserver pkg/cel/common/values.go, v1.36.
 */
export type List = ReadonlyArray<unknown>
export type Fields = ReadonlyMap<unknown, unknown>

/** A mistake in an expression, or the error value of an evaluation. */
export class CelError extends Error {}
/** The expression reads a field, a key or an item that is absent. */
export class Absent extends CelError {}
/** A field that the expression names is absent. */
export class NoSuchField extends Absent {
  readonly field: string
  constructor(field: string) {
    super(`no such key: ${field}`)
    this.field = field
  }
}
export class NoOverload extends CelError {
  /** The function and the types of its arguments, or "". */
  readonly call: string
  constructor(call: string) {
    super("no such overload")
    this.call = call
  }
}

export const fail = (message: string): never => {
  throw new CelError(message)
}
export const noOverload = (call = ""): never => {
  throw new NoOverload(call)
}

export const int = (value: bigint): bigint => (BigInt.asIntN(64, value) === value ? value : fail("integer overflow"))

/** A value of a type that JavaScript lacks. */
export class Typed<Value = unknown> {
  readonly type: string
  readonly value: Value
  /** Equal values of one type have equal identities. */
  readonly identity: unknown
  constructor(type: string, value: Value, identity: unknown = value) {
    this.type = type
    this.value = value
    this.identity = identity
  }
}

export class Uint extends Typed<bigint> {
  constructor(value: bigint) {
    super("uint", BigInt.asUintN(64, value) === value ? value : fail("unsigned integer overflow"))
  }
}

/** Its value is undefined for `optional.none()`. */
export class Optional extends Typed {
  constructor(value: unknown) {
    super("optional_type", value)
  }
}

export const typeNameOf = (value: unknown): string => {
  if (typeof value === "string") return "string"
  if (typeof value === "bigint") return "int"
  if (typeof value === "boolean") return "bool"
  if (typeof value === "number") return "double"
  if (value instanceof Typed) return value.type
  if (value instanceof Map) return "map"
  if (value instanceof Uint8Array) return "bytes"
  return Array.isArray(value) ? "list" : "null_type"
}

/** The types that an expression can name, as in `type(self) == string`. */
export const typeValues: ReadonlyMap<string, Typed<string>> = new Map([
  ...["bool", "bytes", "double", "int", "list", "map", "null_type", "optional_type", "string", "type", "uint"].map(
    (name) => [name, new Typed("type", name)] as const
  ),
  ["google.protobuf.Duration", new Typed("type", "duration")],
  ["google.protobuf.Timestamp", new Typed("type", "timestamp")]
])

/** Equal numbers of different types are one key. */
export const keyOf = (value: unknown): unknown => {
  if (value instanceof Uint) return value.value
  return Number.isInteger(value) ? BigInt(value as number) : value
}

/** The lists whose order does not count, with the keys of their items. A set has no keys. */
export const unordered = new WeakMap<List, ReadonlyArray<string>>()

export const contains = (list: List, value: unknown): boolean => list.some((item) => equals(item, value))
export const containsAll = (list: List, values: List): boolean => values.every((value) => contains(list, value))

export const equals = (a: unknown, b: unknown): boolean => {
  if (keyOf(a) === keyOf(b)) return true
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false
    return a.every((item, i) => equals(item, b[i])) || (unordered.has(a) && containsAll(a, b) && containsAll(b, a))
  }
  if (a instanceof Map) {
    return b instanceof Map && a.size === b.size && [...a].every(([key, value]) => equals(value, b.get(key)))
  }
  if (a instanceof Uint8Array) return b instanceof Uint8Array && compare(a, b) === 0
  return a instanceof Typed && b instanceof Typed && a.type === b.type && equals(a.identity, b.identity)
}

const numberTypes = ["int", "uint", "double"]
export const orderedTypes = [...numberTypes, "bool", "string", "bytes", "duration", "timestamp"]

/** Returns -1, 0 or 1. Strings are ordered by code point. */
export const compare = (a: unknown, b: unknown): number => {
  if (typeof a === "string" && typeof b === "string") return compare(utf8(a), utf8(b))
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    const place = a.findIndex((byte, i) => byte !== b[i])
    return Math.sign(place < 0 ? a.length - b.length : a[place]! - (b[place] ?? -1))
  }
  const types = [typeNameOf(a), typeNameOf(b)]
  const allowed = types[0] === types[1] ? orderedTypes : numberTypes
  if (!types.every((type) => allowed.includes(type))) return noOverload()
  if (Number.isNaN(a) || Number.isNaN(b)) return fail("NaN values cannot be ordered")
  const left = (a instanceof Typed ? a.value : a) as number
  const right = (b instanceof Typed ? b.value : b) as number
  return Number(left > right) - Number(left < right)
}

export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)
