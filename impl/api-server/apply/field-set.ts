/**
 * Sets of field paths, kept in the form in which `managedFields` stores them (FieldsV1).
 *
 * A key is one path element: `f:name` for a field, `k:{"name":"a"}` for an item of a map list, `v:"a"` for an item of a
 * set, `i:0` for an index. A node is a member if it is empty or has the key ".". Operations share unchanged nodes.
 * Source: structured-merge-diff v6 fieldpath/{set,serialize,element}.go.
 */
import { isRecord } from "#model/objects/record.ts"

export interface FieldNode { readonly [element: string]: FieldNode }
/** The empty set is undefined. */
export type FieldSet = FieldNode | undefined
type Children = ReadonlyArray<readonly [element: string, set: FieldSet]>

export const leaf: FieldNode = {}
export const fieldElement = (name: string): string => `f:${name}`
export const compareText = (a: string, b: string): number => a < b ? -1 : a > b ? 1 : 0

/** JSON with the keys of every object in order, as Go writes a map. */
export const sortedJson = (value: unknown): string => Array.isArray(value) ? `[${value.map(sortedJson).join(",")}]`
  : !isRecord(value) ? JSON.stringify(value)
  : `{${Object.keys(value).sort().map((key) => `${JSON.stringify(key)}:${sortedJson(value[key])}`).join(",")}}`

export const childrenOf = (set: FieldSet): ReadonlyArray<readonly [string, FieldNode]> =>
  Object.entries(set ?? leaf).filter(([element]) => element !== ".")
export const isMember = (set: FieldSet): boolean => set !== undefined && ("." in set || Object.keys(set).length === 0)

export const nodeOf = (member: boolean, children: Children): FieldSet => {
  const present = children.filter(([, set]) => set !== undefined).sort(([a], [b]) => compareText(a, b))
  if (present.length === 0) return member ? leaf : undefined
  return Object.fromEntries(member ? [[".", leaf], ...present] : present) as FieldNode
}
/** The set with one path of field names. */
export const pathSet = (names: ReadonlyArray<string>): FieldNode =>
  names.reduceRight<FieldNode>((set, name) => ({ [fieldElement(name)]: set }), leaf)

const mapped = (set: FieldNode, member: boolean, map: (child: FieldNode, element: string) => FieldSet): FieldSet => {
  const children = childrenOf(set).map(([element, child]) => [element, map(child, element)] as const)
  return member === isMember(set) && children.every(([element, child]) => child === set[element]) ? set
    : nodeOf(member, children)
}

export const union = (a: FieldSet, b: FieldSet): FieldSet => a === undefined || b === undefined || a === b ? a ?? b
  : nodeOf(isMember(a) || isMember(b), childrenOf({ ...a, ...b }).map(([key]) => [key, union(a[key], b[key])]))

export const difference = (a: FieldSet, b: FieldSet): FieldSet => a === undefined || b === undefined ? a
  : mapped(a, isMember(a) && !isMember(b), (child, element) => difference(child, b[element]))

export const intersection = (a: FieldSet, b: FieldSet): FieldSet => a === undefined || b === undefined ? undefined
  : mapped(a, isMember(a) && isMember(b), (child, element) => intersection(child, b[element]))

/** Removes the members of `b` and everything below them. */
export const withoutSubtrees = (a: FieldSet, b: FieldSet): FieldSet => a === undefined || b === undefined ? a
  : isMember(b) ? undefined : mapped(a, isMember(a), (child, element) => withoutSubtrees(child, b[element]))

/** The element as it appears in messages: `.name`, `[name="a"]`, `[="a"]` or `[0]`. */
export const elementText = (element: string): string => {
  const rest = element.slice(2)
  if (element.startsWith("f:")) return `.${rest}`
  if (!element.startsWith("k:")) return element.startsWith("v:") ? `[=${rest}]` : `[${rest}]`
  return `[${Object.entries(JSON.parse(rest) as object).map(([key, one]) => `${key}=${sortedJson(one)}`).join(",")}]`
}

/** The members as text, those of each level before the deeper ones. */
export const pathsOf = (set: FieldSet, prefix = ""): ReadonlyArray<string> => [
  ...childrenOf(set).filter(([, child]) => isMember(child)).map(([element]) => prefix + elementText(element)),
  ...childrenOf(set).flatMap(([element, child]) => pathsOf(child, prefix + elementText(element)))
]

const canonicalElement = (element: string): string => {
  if (element.startsWith("f:") || /^i:\d+$/.test(element)) return element
  const value: unknown = JSON.parse(element.slice(2))
  if (element.startsWith("v:") || (element.startsWith("k:") && isRecord(value))) {
    return element.slice(0, 2) + sortedJson(value)
  }
  throw new SyntaxError(`${element} is not a path element`)
}

/** Reads a node that a client wrote. Throws SyntaxError. */
export const parseNode = (given: unknown): FieldNode => {
  if (!isRecord(given)) throw new SyntaxError("a set of fields must be an object")
  const node = given as FieldNode
  return nodeOf(isMember(node), childrenOf(node).map(([key, child]) => [canonicalElement(key), parseNode(child)]))!
}
