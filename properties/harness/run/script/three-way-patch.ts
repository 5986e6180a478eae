/**
 * The patch of a client-side `kubectl apply`: it sets what the manifest has, and removes what only the previous
 * manifest had. Source: CreateThreeWayMergePatch in apimachinery util/strategicpatch/patch.go, v1.36.
 */
import type { SchemaNode } from "#impl/api-server/schema-tree.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"

const listOf = (value: unknown): ReadonlyArray<unknown> => Array.isArray(value) ? value : []

/**
 * The patches for the elements with one key. A TCP and a UDP port may share theirs. kubectl sorts such elements into
 * reverse order, compares them in pairs, and sends those that differ.
 */
const changesOf = (
  last: ReadonlyArray<unknown>, next: ReadonlyArray<unknown>, schema: SchemaNode
): ReadonlyArray<unknown> => {
  const isRepeated = last.length > 1 || next.length > 1
  return next.toReversed().flatMap((item, index) => {
    const partner = last.at(-1 - index)
    return isRepeated && equal(partner, item) ? [] : [threeWayPatch(partner, item, schema)]
  })
}

const listPatch = (last: unknown, next: ReadonlyArray<unknown>, schema: SchemaNode): ReadonlyArray<unknown> => {
  const key = schema.mergesList ? schema.mergeKey : undefined
  if (key === undefined) return next
  const keyOf = (item: unknown): unknown => isRecord(item) ? item[key] : undefined
  const [before, after] = [Map.groupBy(listOf(last), keyOf), Map.groupBy(next, keyOf)]
  const changes = [...after].flatMap(([value, items]) => changesOf(before.get(value) ?? [], items, schema.items))
  const removed = [...before].filter(([value, items]) => items.length > (after.get(value)?.length ?? 0))
  return [...changes, ...removed.map(([value]) => ({ [key]: value, $patch: "delete" }))]
}

/**
 * An unchanged null removes nothing. An unchanged list with a repeated key, such as a TCP and a UDP port, cannot merge.
 */
const isLeftOut = (last: unknown, next: unknown, { mergeKey = "" }: SchemaNode): boolean => {
  const keys = mergeKey === "" ? [] : listOf(next).map((item) => isRecord(item) ? item[mergeKey] : undefined)
  return (next === null || new Set(keys).size < keys.length) && equal(last, next)
}

/** With a schema that knows no field, the result is a JSON merge patch. */
export const threeWayPatch = (last: unknown, next: unknown, schema: SchemaNode): unknown => {
  if (Array.isArray(next)) return listPatch(last, next, schema)
  if (!isRecord(next) || schema.replaces) return next
  const before = isRecord(last) ? last : {}
  return Object.fromEntries([
    ...Object.keys(before).filter((key) => !Object.hasOwn(next, key)).map((key) => [key, null]),
    ...Object.entries(next).flatMap(([key, value]) => isLeftOut(ownValue(before, key), value, schema.field(key)) ? []
      : [[key, threeWayPatch(ownValue(before, key), value, schema.field(key))]]),
    ...schema.retainsKeys && !equal(before, next) ? [["$retainKeys", Object.keys(next)]] : []
  ])
}
