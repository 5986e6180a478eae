/** One evaluation of a checked CEL expression. Source: CEL's language definition, "Evaluation". */
import { callCost, celCost_max, CostExceeded, errorCost, traversalCost } from "#model/objects/cel/cost.ts"
import { hiddenField, readHiddenFields } from "#model/objects/cel/json.ts"
import type { Library } from "#model/objects/cel/library.ts"
import { type Entry, type Node, type NodeOf, unescaped } from "#model/objects/cel/syntax.ts"
import {
  Absent,
  CelError,
  compare,
  fail,
  keyOf,
  noOverload,
  NoSuchField,
  Optional,
  typeValues
} from "#model/objects/cel/values.ts"

/** The innermost variable of a macro, and those around it. */
type Scope = { readonly name: string; readonly value: unknown; readonly outer: Scope } | undefined
type Pair = readonly [key: unknown, value: unknown]

const asBool = (value: unknown): boolean => (typeof value === "boolean" ? value : noOverload())
const unwrapped = (value: unknown): unknown => (value instanceof Optional ? value.value : noOverload())

/** A list's keys are its indexes. */
const pairsOf = (value: unknown): ReadonlyArray<Pair> => {
  readHiddenFields(value)
  if (value instanceof Map) return [...value]
  return Array.isArray(value) ? value.map((item, i) => [BigInt(i), item]) : noOverload()
}

/** Undefined if there is no such key or index. */
const lookUp = (container: unknown, key: unknown): unknown => {
  if (container instanceof Optional) return lookUp(container.value, key)
  if (container instanceof Map) return container.get(key)
  if (!Array.isArray(container)) return undefined
  return typeof key === "bigint" ? container[Number(key)] : noOverload()
}

const select = (target: unknown, { field, mode }: NodeOf<"select">): unknown => {
  let found = lookUp(target, field)
  if (found === undefined) found = lookUp(target, unescaped(field))
  // As in protobuf, a field that is not set may have a value.
  const hidden =
    found === undefined ? hiddenField(target instanceof Optional ? target.value : target, field) : undefined
  if (mode === "has") return found !== undefined
  if (mode === "optional" || target instanceof Optional) return new Optional(found)
  if (found !== undefined) return found
  if (hidden === undefined) throw new NoSuchField(field)
  return hidden
}

const index = (target: unknown, key: unknown, isOptional: boolean): unknown => {
  const found = lookUp(target, key)
  const hidden =
    found === undefined ? hiddenField(target instanceof Optional ? target.value : target, String(key)) : undefined
  if (isOptional || target instanceof Optional) return new Optional(found)
  if (found !== undefined) return found
  if (hidden !== undefined) return hidden
  throw new Absent(`${Array.isArray(target) ? "index out of bounds" : "no such key"}: ${String(key)}`)
}

const withUniqueKeys = (pairs: ReadonlyArray<Pair>): unknown => {
  const map = new Map(pairs)
  return map.size === pairs.length ? map : fail("insert failed: key already exists")
}

export class Evaluation {
  readonly #library: Library
  readonly #variables: Readonly<Record<string, unknown>>
  #cost = 0

  constructor(library: Library, variables: Readonly<Record<string, unknown>>) {
    this.#library = library
    this.#variables = variables
  }

  run(root: Node): unknown {
    const result = this.#value(root, undefined)
    this.#charge(traversalCost(result))
    return result
  }

  #charge(cost: number): void {
    this.#cost += cost
    if (this.#cost > celCost_max) throw new CostExceeded()
  }

  #value(node: Node, scope: Scope): unknown {
    this.#charge(1)
    switch (node.type) {
      case "literal":
        return node.value
      case "name":
        return this.#variable(node.name, scope)
      case "select":
        return select(this.#value(node.target, scope), node)
      case "index":
        return index(this.#value(node.target, scope), keyOf(this.#value(node.key, scope)), node.isOptional)
      case "call":
        return this.#call(node, scope)
      case "list":
        return this.#entries(node.entries, scope).map(([, value]) => value)
      case "map":
        return new Map(this.#entries(node.entries, scope))
      case "macro":
        return this.#macro(node, scope)
    }
  }

  #variable(name: string, scope: Scope): unknown {
    if (scope !== undefined) return scope.name === name ? scope.value : this.#variable(name, scope.outer)
    const value = typeValues.get(name) ?? this.#variables[name]
    return value === undefined ? fail(`no such attribute(s): ${name}`) : value
  }

  #entries(entries: ReadonlyArray<Entry>, scope: Scope): ReadonlyArray<Pair> {
    return entries.flatMap((entry): ReadonlyArray<Pair> => {
      const key = entry.key && keyOf(this.#value(entry.key, scope))
      const given = this.#value(entry.value, scope)
      const value = entry.isOptional ? unwrapped(given) : given
      return value === undefined ? [] : [[key, value]]
    })
  }

  /** One operand with the deciding value gives the result, even if others are errors. */
  #decide<Operand>(
    deciding: boolean,
    operands: ReadonlyArray<Operand>,
    valueOf: (operand: Operand) => unknown
  ): boolean {
    let failure: CelError | undefined
    for (const operand of operands) {
      try {
        if (asBool(valueOf(operand)) === deciding) return deciding
      } catch (error) {
        if (!(error instanceof CelError)) throw error
        this.#charge(errorCost)
        failure ??= error
      }
    }
    if (failure !== undefined) throw failure
    return !deciding
  }

  #call({ args, name }: NodeOf<"call">, scope: Scope): unknown {
    const valueOf = (arg: Node): unknown => this.#value(arg, scope)
    if (name === "_&&_" || name === "_||_") return this.#decide(name === "_||_", args, valueOf)
    if (name === "_?_:_") return valueOf(args[asBool(valueOf(args[0]!)) ? 1 : 2]!)
    if (name === ".or" || name === ".orValue") {
      const present = unwrapped(valueOf(args[0]!))
      if (present === undefined) return valueOf(args[1]!)
      return name === ".or" ? new Optional(present) : present
    }
    const values = args.map(valueOf)
    if (name === "_in_") hiddenField(values[1], String(values[0]))
    else if (name === "size" || name === ".size") readHiddenFields(values[0])
    this.#charge(callCost(name, values))
    return this.#library.call(name, values)
  }

  #macro(node: NodeOf<"macro">, outer: Scope): unknown {
    const target = this.#value(node.target, outer)
    const bodyWith = (value: unknown): unknown => this.#value(node.body, { name: node.variables[0]!, value, outer })
    if (node.name === "bind") return bodyWith(target)
    if (node.name !== "optMap" && node.name !== "optFlatMap") return this.#loop(node, target, outer)
    const present = unwrapped(target)
    if (present === undefined) return target
    return node.name === "optMap" ? new Optional(bodyWith(present)) : bodyWith(present)
  }

  #loop({ body, filter, name, variables }: NodeOf<"macro">, target: unknown, outer: Scope): unknown {
    const [first = "", second] = variables
    const memberOf = ([key, value]: Pair): unknown => (target instanceof Map ? key : value)
    const scopeOf = (pair: Pair): Scope =>
      second === undefined
        ? { name: first, value: memberOf(pair), outer }
        : { name: second, value: pair[1], outer: { name: first, value: pair[0], outer } }
    const resultOf = (pair: Pair): unknown => this.#value(body, scopeOf(pair))
    const holds = (pair: Pair): boolean => asBool(resultOf(pair))
    const pairs = pairsOf(target).filter((pair) => filter === undefined || asBool(this.#value(filter, scopeOf(pair))))
    this.#charge(pairs.length)
    switch (name) {
      case "all":
      case "exists":
        return this.#decide(name === "exists", pairs, resultOf)
      case "exists_one":
      case "existsOne":
        return pairs.filter(holds).length === 1
      case "filter":
        return pairs.filter(holds).map(memberOf)
      case "transformMap":
        return new Map(pairs.map((pair) => [pair[0], resultOf(pair)]))
      case "transformMapEntry":
        return withUniqueKeys(pairs.map(resultOf).flatMap(pairsOf))
      case "sortBy":
        return pairs
          .map((pair) => ({ key: resultOf(pair), member: memberOf(pair) }))
          .toSorted((a, b) => compare(a.key, b.key))
          .map(({ member }) => member)
      default:
        return pairs.map(resultOf)
    }
  }
}
