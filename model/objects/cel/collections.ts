/**
 * CEL's functions on lists, sets, maps and optional values.
 *
 * Source: apiserver pkg/cel/library/lists.go, v1.36; cel-go ext/{lists,sets}.go, cel/library.go.
 */
import { type Functions, Library } from "#model/objects/cel/library.ts"
import { operators } from "#model/objects/cel/operators.ts"
import { times } from "#model/objects/cel/times.ts"
import {
  compare,
  contains,
  containsAll,
  equals,
  fail,
  type Fields,
  keyOf,
  type List,
  noOverload,
  Optional,
  Typed,
  unordered
} from "#model/objects/cel/values.ts"

/** Adding to a set is a union, and adding to a map list replaces the items that have the same keys. */
const concatenated = (a: List, b: List): List => {
  const keys = unordered.get(a)
  if (keys === undefined) return a.concat(b)
  const identityOf = (item: unknown): unknown =>
    keys.length > 0 && item instanceof Map ? keys.map((key): unknown => item.get(key)) : item
  const result = [...a]
  for (const item of b) {
    const place = result.findIndex((present) => equals(identityOf(present), identityOf(item)))
    result[place < 0 ? result.length : place] = item
  }
  unordered.set(result, keys)
  return result
}

const sizeOf = (value: List | Fields | Uint8Array): bigint => BigInt("size" in value ? value.size : value.length)

const arithmetic = new Library([operators, times])
const sum = (list: List): unknown => (list.length === 0 ? 0n : list.reduce((a, b) => arithmetic.call("_+_", [a, b])))

const extreme =
  (name: string, sign: number) =>
  (list: List): unknown => {
    if (list.length === 0) return fail(`${name} called on empty list`)
    return list.reduce((best, item) => (compare(item, best) === sign ? item : best))
  }

const slice = (list: List, start: bigint, end: bigint): List =>
  start >= 0 && start <= end && end <= list.length
    ? list.slice(Number(start), Number(end))
    : fail(`cannot slice(${start}, ${end})`)

const isZero = (value: unknown): boolean => {
  if (value instanceof Typed) return value.value === 0n
  return typeof value === "object" && value !== null ? sizeOf(value as List) === 0n : !value
}

const presentValues = (list: List): List =>
  list.map((item) => (item instanceof Optional ? item.value : noOverload())).filter((value) => value !== undefined)

export const collections: Functions = {
  "_+_(list, list): list": concatenated,
  "_in_(dyn, list): bool": (value, list) => contains(list, value),
  "_in_(dyn, map): bool": (key, map: Fields) => map.has(keyOf(key)),
  "size(list|map|bytes): int": sizeOf,
  ".size(list|map|bytes): int": sizeOf,
  ".indexOf(list, dyn): int": (list: List, value) => BigInt(list.findIndex((item) => equals(item, value))),
  ".lastIndexOf(list, dyn): int": (list: List, value) => BigInt(list.findLastIndex((item) => equals(item, value))),
  ".isSorted(list): bool": (list: List) => list.every((item, i) => i === 0 || compare(list[i - 1], item) <= 0),
  ".sum(list): item": sum,
  ".min(list): item": extreme("min", -1),
  ".max(list): item": extreme("max", 1),
  ".first(list): optional_type<item>": (list: List) => new Optional(list[0]),
  ".last(list): optional_type<item>": (list: List) => new Optional(list.at(-1)),
  ".sort(list): first": (list: List) => list.toSorted(compare),
  ".reverse(list): first": (list: List) => list.toReversed(),
  ".distinct(list): first": (list: List) => list.filter((item, i) => !contains(list.slice(0, i), item)),
  ".flatten(list, int?): list": (list: List, depth: bigint = 1n) =>
    depth < 0 ? fail("level must be non-negative") : list.flat(Number(depth)),
  ".slice(list, int, int): first": slice,
  "lists.range(int): list<int>": (length: bigint) => Array.from({ length: Number(length) }, (_, i) => BigInt(i)),

  "sets.contains(list, list): bool": containsAll,
  "sets.equivalent(list, list): bool": (a, b) => containsAll(a, b) && containsAll(b, a),
  "sets.intersects(list, list): bool": (a, b: List) => b.some((item) => contains(a, item)),

  "optional.of(dyn): optional_type<first>": (value) => new Optional(value),
  "optional.ofNonZeroValue(dyn): optional_type<first>": (value) => new Optional(isZero(value) ? undefined : value),
  "optional.none(): optional_type": () => new Optional(undefined),
  "optional.unwrap(list): list": presentValues,
  ".unwrapOpt(list): list": presentValues,
  ".hasValue(optional_type): bool": ({ value }: Optional) => value !== undefined,
  ".value(optional_type): item": ({ value }: Optional) =>
    value === undefined ? fail("optional.none() dereference") : value
}
