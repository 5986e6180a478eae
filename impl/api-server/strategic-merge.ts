/**
 * Strategic merge patch, which merges lists by the keys that the published schemas name. Spec: model/api-server.ts.
 *
 * Source: apimachinery util/strategicpatch/patch.go mergeMap, mergeSliceHandler (directives $patch, $retainKeys,
 * $deleteFromPrimitiveList, $setElementOrder), v1.36.
 */
import { schemaAt, type SchemaNode } from "#impl/api-server/schema-tree.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue, setOwn } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"

type Fields = Readonly<Record<string, unknown>>

/** The patch is malformed: it has an unknown directive, or a list element without its merge key. */
export class BadPatch extends Error {}

const directive = "$patch"
const retainKeys = "$retainKeys"
const deletion = "$deleteFromPrimitiveList/"
const order = "$setElementOrder/"

const withoutDirectives = ({ [directive]: _directive, [retainKeys]: _keys, ...rest }: Fields): Fields => rest

type List = ReadonlyArray<unknown>
type KeyOf = (item: unknown) => unknown

/**
 * Orders a merged list. The elements that the patch names keep the patch's order, and the others the server's. When the
 * two sequences are merged, a server-only element goes first if it preceded the other in the server's list.
 */
const inOrder = (merged: List, named: List, original: List, keyOf: KeyOf): List => {
  const indexIn = (list: List, item: unknown): number => list.findIndex((one) => equal(keyOf(one), keyOf(item)))
  const sorted = (items: List, by: List): List => items.toSorted((a, b) => indexIn(by, a) - indexIn(by, b))
  const patchItems = sorted(merged.filter((item) => indexIn(named, item) >= 0), named)
  const rest = sorted(merged.filter((item) => indexIn(named, item) < 0), original)
  const result: Array<unknown> = []
  let next = 0
  for (const item of patchItems) {
    const at = indexIn(original, item)
    while (next < rest.length && at >= 0) {
      const other = indexIn(original, rest[next])
      if (other < 0 || other >= at) break
      result.push(rest[next++])
    }
    result.push(item)
  }
  return [...result, ...rest.slice(next)]
}

const mergeObjects = (target: List, patch: List, key: string, item: SchemaNode): List => {
  const mergeKeyOf = (one: unknown): unknown => {
    const value = isRecord(one) ? one[key] : undefined
    if (value === undefined)
      throw new BadPatch(`map: ${JSON.stringify(one)} does not contain declared merge key: ${key}`)
    return value
  }
  if (patch.some((one) => isRecord(one) && one[directive] === "replace" && Object.keys(one).length === 1)) {
    return patch.filter((one) => isRecord(one) && one[directive] === undefined)
  }
  // A deletion comes first, and removes every element with its key.
  const isDeletion = (one: unknown): boolean => isRecord(one) && one[directive] === "delete"
  const deleted = patch.filter(isDeletion).map(mergeKeyOf)
  const result = target.filter((other) => !isRecord(other) || !deleted.some((value) => equal(other[key], value)))
  for (const one of patch.filter((other) => !isDeletion(other)) as ReadonlyArray<Fields>) {
    const mergeKeyValue = mergeKeyOf(one)
    const at = result.findIndex((other) => isRecord(other) && equal(other[key], mergeKeyValue))
    if (at < 0) result.push(mergeMaps({}, one, item))
    else result[at] = one[directive] === "replace" ? withoutDirectives(one) : mergeMaps(result[at] as Fields, one, item)
  }
  return inOrder(result, patch, target, (one) => isRecord(one) ? one[key] : one)
}

const mergeScalars = (target: List, patch: List): List =>
  inOrder([...target, ...patch.filter((one) => !target.some((other) => equal(one, other)))],
    patch, target, (one) => one)

const mergeLists = (target: unknown, patch: List, schema: SchemaNode): unknown => {
  if (!schema.mergesList) return patch
  const before = Array.isArray(target) ? target as List : []
  return schema.mergeKey !== undefined ? mergeObjects(before, patch, schema.mergeKey, schema.items)
    : mergeScalars(before, patch)
}

const merged = (target: unknown, value: unknown, schema: SchemaNode): unknown => {
  if (Array.isArray(value)) return mergeLists(target, value, schema)
  if (!isRecord(value)) return value
  return schema.replaces && value[directive] === undefined ? value
    : mergeMaps(isRecord(target) ? target : {}, value, schema)
}

/** Applies the directives that accompany a list. */
const applyDirectives = (
  result: Record<string, unknown>, target: Fields, patch: Fields, schema: SchemaNode
): void => {
  for (const key of Object.keys(patch)) {
    const value = patch[key]
    if (key.startsWith(deletion) && Array.isArray(value)) {
      const name = key.slice(deletion.length)
      const list = result[name]
      if (Array.isArray(list)) result[name] = list.filter((one) => !value.some((other) => equal(one, other)))
    } else if (key.startsWith(order) && Array.isArray(value)) {
      const name = key.slice(order.length)
      const { mergeKey } = schema.field(name)
      const keyOf = (item: unknown): unknown => mergeKey !== undefined && isRecord(item) ? item[mergeKey] : item
      const before = Array.isArray(target[name]) ? target[name] as List : []
      if (Array.isArray(result[name])) result[name] = inOrder(result[name] as List, value, before, keyOf)
    }
  }
}

const mergeMaps = (target: Fields, patch: Fields, schema: SchemaNode): Fields => {
  const patchDirective = patch[directive]
  if (patchDirective === "replace") return withoutDirectives(patch)
  if (patchDirective === "delete") return {}
  if (patchDirective !== undefined
    && patchDirective !== "merge") throw new BadPatch(`Unknown patch type found: ${String(patchDirective)}`)
  const result: Record<string, unknown> = { ...target }
  const retained = patch[retainKeys]
  if (Array.isArray(retained)) {
    for (const key of Object.keys(result)) if (!retained.includes(key)) delete result[key]
  }
  for (const key of Object.keys(patch)) {
    if (key === directive || key === retainKeys || key.startsWith(deletion) || key.startsWith(order)) continue
    const value = patch[key]
    if (value === null) delete result[key]
    else setOwn(result, key, merged(ownValue(result, key), value, schema.field(key)))
  }
  applyDirectives(result, target, patch, schema)
  return result
}

/** The target with the patch applied, by the schema of that name. Neither argument is changed. */
export const strategicMerge = (schema: string, target: Fields, patch: Fields): Fields =>
  mergeMaps(target, patch, schemaAt(schema))
