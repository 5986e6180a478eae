/** Finds the overloads of CEL's functions, by static types for the checker and by values for an evaluation. */
import { commonType, dyn, type Type } from "#model/objects/cel/static-types.ts"
import { type List, noOverload, typeNameOf } from "#model/objects/cel/values.ts"

type Implementation = (...args: ReadonlyArray<never>) => unknown
/**
 * By signature, such as "size(list|map): int". A method's name begins with a dot, and its receiver is the first
 * parameter. A last parameter with "?" may be left out. In the result, `first` is the type of the first argument, and
 * `item` that of its items.
 */
export type Functions = Readonly<Record<string, Implementation>>

interface Overload {
  readonly parameters: ReadonlyArray<ReadonlyArray<string>>
  readonly result: string
  readonly run: Implementation
}

const accepts = ({ parameters }: Overload, types: ReadonlyArray<string>): boolean =>
  parameters.length === types.length &&
  types.every((type, i) => type === "dyn" || parameters[i]![0] === "dyn" || parameters[i]!.includes(type))

const resultOf = (text: string, first: Type = dyn): Type => {
  if (text === "first") return first
  if (text === "item") return first.item ?? dyn
  const [, name, item] = /^(\w+)<(.+)>$/.exec(text) ?? []
  return name === undefined ? { name: text } : { name, item: resultOf(item!, first) }
}

const overloadsIn = (tables: ReadonlyArray<Functions>): ReadonlyMap<string, ReadonlyArray<Overload>> => {
  const byName = new Map<string, Array<Overload>>()
  for (const [signature, run] of tables.flatMap((table) => Object.entries(table))) {
    const [, name = "", list = "", result = ""] = /^(.+)\((.*)\): (.+)$/.exec(signature)!
    const parameters = (list.match(/[\w|]+/g) ?? []).map((parameter) => parameter.split("|"))
    const overloads = [...(byName.get(name) ?? []), { parameters, result, run }]
    if (list.endsWith("?")) overloads.push({ parameters: parameters.slice(0, -1), result, run })
    byName.set(name, overloads)
  }
  return byName
}

export class Library {
  readonly #tables: ReadonlyArray<Functions>
  /** Built on first use, since most runs evaluate no expression. */
  #overloads: ReturnType<typeof overloadsIn> | undefined

  constructor(tables: ReadonlyArray<Functions>) {
    this.#tables = tables
  }

  #named(name: string): ReadonlyArray<Overload> {
    this.#overloads ??= overloadsIn(this.#tables)
    return this.#overloads.get(name) ?? []
  }

  has(name: string): boolean {
    return this.#named(name).length > 0
  }

  /** Undefined if no overload accepts the types. */
  resultType(name: string, types: ReadonlyArray<Type>): Type | undefined {
    const names = types.map((type) => type.name)
    const results = this.#named(name)
      .filter((overload) => accepts(overload, names))
      .map(({ result }) => resultOf(result, types[0]))
    return results.length === 0 ? undefined : results.reduce((a, b) => commonType(a, b) ?? dyn)
  }

  call(name: string, args: List): unknown {
    const names = args.map(typeNameOf)
    const overload = this.#named(name).find((candidate) => accepts(candidate, names))
    if (overload === undefined) return noOverload(`${name}(${names.join(", ")})`)
    return overload.run(...(args as ReadonlyArray<never>))
  }
}
