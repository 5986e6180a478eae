/** An edit of the manifests as data, its effect on the objects, and its diff. */
import { isDeepStrictEqual } from "node:util"
import { stringify } from "yaml"
import type { ScriptObject } from "#model/events/steps.ts"
import { isRecord } from "#model/objects/record.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

/** Sets one field, or removes it if `value` is undefined. An empty path adds the object. */
export interface Change {
  readonly subject: string
  readonly path: ReadonlyArray<string>
  readonly value: unknown
}
export type Edit = ReadonlyArray<Change>

/** `path` has a dot before each key and index. */
export const change = (object: ScriptObject, path: string, value: unknown): Change => ({
  subject: subjectOf(object),
  path: path === "" ? [] : path.split("."),
  value
})

/** A mapping that loses its last key is removed too. */
const withValue = (target: unknown, [key, ...rest]: ReadonlyArray<string>, value: unknown): unknown => {
  if (key === undefined) return value
  if (Array.isArray(target)) {
    const item = withValue(target[Number(key)], rest, value)
    return item === undefined ? target.toSpliced(Number(key), 1) : target.toSpliced(Number(key), 1, item)
  }
  const mapping: Record<string, unknown> = isRecord(target) ? { ...target } : {}
  const inner = withValue(mapping[key], rest, value)
  if (inner !== undefined) return { ...mapping, [key]: inner }
  if (!(key in mapping)) return target
  delete mapping[key]
  return Object.keys(mapping).length === 0 ? undefined : mapping
}

/** Each object keeps its index, and added ones come last. */
export const edited = (objects: ReadonlyArray<ScriptObject>, edit: Edit): ReadonlyArray<ScriptObject> => {
  const result = [...objects]
  for (const { path, subject, value } of edit) {
    const index = result.findLastIndex((object) => subjectOf(object) === subject)
    if (index < 0) result.push(value as ScriptObject)
    else result[index] = withValue(result[index], path, value) as ScriptObject
  }
  return result
}

/** True if one edit changes a field that the other changes too. */
export const overlap = (a: Edit, b: Edit): boolean =>
  a.some(({ path, subject }) =>
    b.some((other) => other.subject === subject && path.every((key, index) => (other.path[index] ?? key) === key))
  )

const marked = (mark: string, indent: string, value: object): ReadonlyArray<string> => {
  const text = stringify(value, { lineWidth: 0, aliasDuplicateObjects: false, compat: "yaml-1.1" }).trimEnd()
  return text === "{}" ? [] : text.split("\n").map((line) => `${mark} ${indent}${line}`)
}

type Mapping = Readonly<Record<string, unknown>>

/** An item of a list is introduced by its name, or else by its first field that is unchanged. */
const itemLines = (before: Mapping, after: Mapping, indent: string): ReadonlyArray<string> => {
  if (isDeepStrictEqual(before, after)) return []
  const key = ["name", "topologyKey", ...Object.keys(before)].find(
    (name) => name in before && before[name] === after[name]
  )!
  return [...marked(" ", indent, [{ [key]: before[key] }]), ...mappingLines(before, after, `${indent}  `)]
}

const mappingLines = (before: Mapping, after: Mapping, indent: string): ReadonlyArray<string> =>
  Object.keys({ ...before, ...after }).flatMap((key) => {
    const [old, current] = [before[key], after[key]]
    const heading = `  ${indent}${key}:`
    if (isDeepStrictEqual(old, current)) return []
    if (isRecord(old) && isRecord(current)) return [heading, ...mappingLines(old, current, `${indent}  `)]
    if (Array.isArray(old) && Array.isArray(current) && old.length === current.length && old.every(isRecord)) {
      return [heading, ...old.flatMap((item, index) => itemLines(item, current[index], `${indent}  `))]
    }
    return [...marked("-", indent, { [key]: old }), ...marked("+", indent, { [key]: current })]
  })

export interface ObjectDiff {
  readonly subject: string
  /** The changed fields as YAML, below their parents. Each line begins with "+", "-" or a space. */
  readonly lines: ReadonlyArray<string>
}

export const diffOf = (objects: ReadonlyArray<ScriptObject>, edit: Edit): ReadonlyArray<ObjectDiff> =>
  edited(objects, edit).flatMap((object, index) => {
    const lines = object === objects[index] ? [] : mappingLines(objects[index] ?? {}, object, "")
    return lines.length === 0 ? [] : { subject: subjectOf(object), lines }
  })

/** The number of added and removed lines. */
export const sizeOf = (objects: ReadonlyArray<ScriptObject>, edit: Edit): number =>
  diffOf(objects, edit).flatMap(({ lines }) => lines.filter((line) => !line.startsWith(" "))).length
