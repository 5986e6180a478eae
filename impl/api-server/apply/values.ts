/**
 * Compares, merges and prunes values by their shape.
 *
 * Source: structured-merge-diff v6 typed/{tofieldset,compare,merge,remove}.go, merge/update.go prune.
 */
import {
  childrenOf, difference, fieldElement, type FieldSet, intersection, isMember, leaf, nodeOf, union
} from "#impl/api-server/apply/field-set.ts"
import type { Shape } from "#impl/api-server/apply/shape.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"

type Fields = Readonly<Record<string, unknown>>
type Items = ReadonlyArray<unknown>

const isGranularMap = (shape: Shape, value: unknown): value is Fields =>
  shape.isGranular && shape.type !== "array" && isRecord(value)
const isGranularList = (shape: Shape, value: unknown): value is Items =>
  shape.isGranular && shape.type === "array" && Array.isArray(value)
const childShape = (shape: Shape, element: string): Shape =>
  element.startsWith("f:") ? shape.field(element.slice(2)) : shape.item

/** The parts of a value by path element. An update may store several items with the same key. */
const partsOf = (shape: Shape, value: unknown): ReadonlyMap<string, Items> => {
  const parts = new Map<string, Array<unknown>>()
  if (isGranularMap(shape, value)) {
    for (const [name, one] of Object.entries(value)) if (one !== undefined) parts.set(fieldElement(name), [one])
  } else if (isGranularList(shape, value)) {
    for (const item of value) {
      const element = shape.elementOf(item)
      if (parts.get(element)?.push(item) === undefined) parts.set(element, [item])
    }
  }
  return parts
}

/** The fields that a configuration sets. A declared field that has parts is not a member itself. */
export const fieldsOf = (shape: Shape, value: unknown, member = false): FieldSet => {
  if (isGranularList(shape, value) || (isGranularMap(shape, value) && Object.keys(value).length > 0)) {
    return nodeOf(member, [...partsOf(shape, value)].map(([element, parts]) => [element, parts.length > 1 ? leaf
      : fieldsOf(childShape(shape, element), parts[0], Array.isArray(value) || !shape.declares(element.slice(2)))]))
  }
  return leaf
}

export interface Comparison {
  /** Added or modified. */
  readonly changed: FieldSet
  readonly removed: FieldSet
}
const same: Comparison = { changed: undefined, removed: undefined }

const compareParts = (shape: Shape, before: Items = [], after: Items = []): Comparison => {
  if (before.length <= 1 && after.length <= 1) return compare(shape, before[0], after[0])
  if (before.length > 1 && after.length > 1) return equal(before, after) ? same : { ...same, changed: leaf }
  return before.length > 1 ? { ...compare(shape, undefined, after[0]), removed: leaf }
    : { ...compare(shape, before[0], undefined), changed: leaf }
}

export const compare = (shape: Shape, before: unknown, after: unknown): Comparison => {
  if (equal(before, after)) return same
  const [old, current] = [partsOf(shape, before), partsOf(shape, after)]
  const children = [...new Set([...old.keys(), ...current.keys()])].map((element) =>
    [element, compareParts(childShape(shape, element), old.get(element), current.get(element))] as const)
  const isReplaced = children.length === 0
    || (after !== null && !isGranularMap(shape, after) && !isGranularList(shape, after))
  return {
    changed: nodeOf(after !== undefined && (before === undefined || isReplaced),
      children.map(([element, { changed }]) => [element, changed])),
    removed: nodeOf(after === undefined, children.map(([element, { removed }]) => [element, removed]))
  }
}

/** The applied items take the order of the configuration, and the others keep their places among them. */
const mergeItems = (shape: Shape, live: Items, applied: Items): Items => {
  const [liveElements, appliedElements] = [live, applied].map((items) => items.map((item) => shape.elementOf(item))) as
    [Array<string>, Array<string>]
  const [liveParts, isApplied] = [partsOf(shape, live), new Set(appliedElements)]
  const shared = appliedElements.filter((element) => liveParts.has(element))
  const merged: Array<unknown> = []
  let [nextApplied, nextShared] = [0, 0]
  const takeApplied = (): string => {
    const element = appliedElements[nextApplied]!
    const parts = liveParts.get(element)
    merged.push(merge(shape.item, parts?.length === 1 ? parts[0] : undefined, applied[nextApplied++]))
    return element
  }
  for (const [i, element] of liveElements.entries()) {
    if (!isApplied.has(element)) merged.push(live[i])
    else if (element === shared[nextShared]) {
      while (takeApplied() !== element) continue
      nextShared += 1
    }
  }
  while (nextApplied < applied.length) takeApplied()
  return merged
}

/** `applied` must fit the shape. */
export const merge = (shape: Shape, live: unknown, applied: unknown): unknown => {
  if (isGranularList(shape, live) && live.length > 0) return mergeItems(shape, live, (applied ?? []) as Items)
  if (!isGranularMap(shape, live) || Object.keys(live).length === 0 || !isRecord(applied ?? {})) return applied
  return { ...live, ...Object.fromEntries(Object.entries(applied ?? {}).map(([name, one]) =>
    [name, merge(shape.field(name), ownValue(live, name), one)])) }
}

const without = (shape: Shape, value: unknown, set: FieldSet): unknown => {
  if (set === undefined) return value
  if (isGranularList(shape, value)) {
    return value.flatMap((item) => {
      const below = set[shape.elementOf(item)]
      return isMember(below) ? [] : [without(shape.item, item, below)]
    })
  }
  return !isGranularMap(shape, value) ? value : Object.fromEntries(Object.entries(value).flatMap(([name, one]) => {
    const below = set[fieldElement(name)]
    return isMember(below) ? [] : [[name, without(shape.field(name), one, below)]]
  }))
}

/** Makes each declared field on the way to a member a member too. */
const withParents = (shape: Shape, set: FieldSet, member = false): FieldSet =>
  nodeOf(member || isMember(set), childrenOf(set).map(([element, child]) => [element,
    withParents(childShape(shape, element), child, element.startsWith("f:") && shape.declares(element.slice(2)))]))

/** Removes what a manager applied last time (`last`), unless some manager owns it now (`owned`). */
export const prune = (shape: Shape, merged: unknown, last: FieldSet, owned: FieldSet): unknown => {
  if (last === undefined) return merged
  const presentIn = (value: unknown): FieldSet => withParents(shape, fieldsOf(shape, value))
  const [all, previous] = [presentIn(merged), withParents(shape, last)]
  const kept = union(presentIn(without(shape, merged, previous)), withParents(shape, owned))
  const lost = difference(all, presentIn(without(shape, merged, difference(all, kept))))
  // Fields that never had an owner, such as the uid, stay.
  return without(shape, merged, intersection(lost, previous))
}
