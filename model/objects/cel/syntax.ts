/** The syntax tree of a CEL expression. */

export interface Entry {
  /** Absent in a list. */
  readonly key?: Node
  readonly value: Node
  /** Written with "?": the value is optional, and the entry is left out if it is none. */
  readonly isOptional: boolean
}

export type Node =
  | { readonly type: "literal"; readonly value: unknown }
  | { readonly type: "name"; readonly name: string }
  /** `a.b`, `a.?b` or `has(a.b)`. */
  | {
      readonly type: "select"
      readonly target: Node
      readonly field: string
      readonly mode: "value" | "optional" | "has"
    }
  | { readonly type: "index"; readonly target: Node; readonly key: Node; readonly isOptional: boolean }
  /** A function ("size"), a method with its receiver first (".size"), or an operator ("_+_"). */
  | { readonly type: "call"; readonly name: string; readonly args: ReadonlyArray<Node> }
  | { readonly type: "list"; readonly entries: ReadonlyArray<Entry> }
  /** With `typeName`, an object such as `Object.spec{replicas: 1}`. */
  | { readonly type: "map"; readonly entries: ReadonlyArray<Entry>; readonly typeName?: string }
  /** `target.name(variables…, filter, body)`, or `cel.bind(variable, target, body)`. */
  | {
      readonly type: "macro"
      readonly name: string
      readonly target: Node
      readonly variables: ReadonlyArray<string>
      readonly filter: Node | undefined
      readonly body: Node
    }

export type NodeOf<T extends Node["type"]> = Extract<Node, { readonly type: T }>

export const literalText = (node: Node | undefined): string | undefined =>
  node?.type === "literal" && typeof node.value === "string" ? node.value : undefined

const escapes: Readonly<Record<string, string>> = { underscores: "__", dot: ".", dash: "-", slash: "/" }
/** `a__dash__b` is the property "a-b", and `__namespace__` is "namespace". Source: apiserver pkg/cel/escaping.go. */
export const unescaped = (field: string): string =>
  field.replace(/__(underscores|dot|dash|slash)__|^__([a-z]+)__$/g, (_, escape: string | undefined, word: string) =>
    escape === undefined ? word : escapes[escape]!
  )
