/**
 * Infers the type of a CEL expression, and rejects unknown names and fields, and calls that no overload accepts.
 *
 * Source: CEL's language definition, "Gradual Type Checking"; cel-go cel/validator.go.
 * Deviates: The CEL type checker treats all object types as compatible, and does not check the item types of the
 * lists that functions receive. (row lenient-validation)
 */
import type { Library } from "#model/objects/cel/library.ts"
import { type Entry, literalText, type Node, type NodeOf, unescaped } from "#model/objects/cel/syntax.ts"
import { bool, commonType, dyn, listOf, mapOf, mayBe, optionalOf, type Type } from "#model/objects/cel/static-types.ts"
import { fail, typeNameOf, typeValues } from "#model/objects/cel/values.ts"
import { ownValue } from "#model/objects/own.ts"

type Locals = ReadonlyMap<string, Type>
type Types = ReadonlyArray<Type>

const int: Type = { name: "int" }
const plainName = (name: string): string => name.replace(/^\./, "")
const undeclared = (name: string): never => fail(`undeclared reference to '${plainName(name)}' (in container '')`)
const mismatch = (name: string, types: Types): never =>
  fail(
    `found no matching overload for '${plainName(name)}' applied to '(${types.map((type) => type.name).join(", ")})'`
  )
const unexpected = (expected: string, found: Type): never =>
  fail(`expected type '${expected}' but found '${found.name}'`)
const itemOf = (type: Type): Type => type.item ?? dyn
const keyTypeOf = (type: Type): Type => (type.name === "list" ? int : (type.key ?? dyn))
/** What `in` and a macro with one variable range over. */
const memberOf = (type: Type): Type => (type.name === "map" ? keyTypeOf(type) : itemOf(type))
const isCollection = (type: Type): boolean => mayBe(type, "list") || type.name === "map"
const unwrapped = (type: Type): Type =>
  mayBe(type, "optional_type") ? itemOf(type) : unexpected("optional_type", type)
const homogeneous = (types: Types): Type =>
  types.reduce((a, b) => commonType(a, b) ?? unexpected(a.name, b), types[0] ?? dyn)

const fieldType = (target: Type, field: string): Type => {
  if (mayBe(target, "map")) return itemOf(target)
  if (target.field === undefined) return fail(`type '${target.name}' does not support field selection`)
  return target.field(field) ?? target.field(unescaped(field)) ?? fail(`undefined field '${field}'`)
}

/** A selection from an optional value is optional too. */
const chained = (target: Type, isOptional: boolean, select: (inner: Type) => Type): Type => {
  if (target.name === "optional_type") return optionalOf(select(itemOf(target)))
  return isOptional ? optionalOf(select(target)) : select(target)
}

type Rule = (a: Type, b: Type, c: Type) => Type | false | undefined
const logical: Rule = (a, b) => mayBe(a, "bool") && mayBe(b, "bool") && bool
const equality: Rule = (a, b) => commonType(a, b) && bool
/** The calls whose types no signature can state, by name and number of arguments. */
const genericCalls: Readonly<Record<string, Rule>> = {
  "_&&_/2": logical,
  "_||_/2": logical,
  "_==_/2": equality,
  "_!=_/2": equality,
  "_in_/2": (a, b) => isCollection(b) && commonType(a, memberOf(b)) && bool,
  "_?_:_/3": (a, b, c) => mayBe(a, "bool") && commonType(b, c),
  ".or/2": (a, b) => mayBe(a, "optional_type") && commonType(a, b),
  ".orValue/2": (a, b) => mayBe(a, "optional_type") && commonType(itemOf(a), b)
}

export class Checker {
  readonly reads = new Set<string>()
  readonly #library: Library
  readonly #variables: Readonly<Record<string, Type>>
  readonly #extension: string | undefined
  /** The number of enclosing calls of `format`, whose lists may mix types. */
  #formats = 0

  constructor(library: Library, variables: Readonly<Record<string, Type>>, extension: string | undefined) {
    this.#library = library
    this.#variables = variables
    this.#extension = extension
  }

  typeOf(node: Node, locals: Locals): Type {
    switch (node.type) {
      case "literal":
        return { name: typeNameOf(node.value) }
      case "name":
        return locals.get(node.name) ?? this.#global(node.name)
      case "select": {
        const target = this.typeOf(node.target, locals)
        const type = chained(target, node.mode === "optional", (inner) => fieldType(inner, node.field))
        return node.mode === "has" ? bool : type
      }
      case "index": {
        const key = this.typeOf(node.key, locals)
        return chained(this.typeOf(node.target, locals), node.isOptional, (inner) =>
          isCollection(inner) && commonType(keyTypeOf(inner), key) ? itemOf(inner) : mismatch("_[_]", [inner, key])
        )
      }
      case "call":
        return this.#call(node, locals)
      case "list":
        return listOf(this.#common(this.#values(node.entries, locals)))
      case "map":
        return this.#map(node, locals)
      case "macro":
        return this.#macro(node, locals)
    }
  }

  #global(name: string): Type {
    if (typeValues.has(name)) return { name: "type" }
    this.reads.add(name)
    return ownValue(this.#variables, name) ?? undeclared(name)
  }

  #common(types: Types): Type {
    return this.#formats > 0 ? dyn : homogeneous(types)
  }

  #values(entries: ReadonlyArray<Entry>, locals: Locals): Types {
    return entries.map(({ isOptional, value }) => {
      const type = this.typeOf(value, locals)
      return isOptional ? unwrapped(type) : type
    })
  }

  #map({ entries, typeName }: NodeOf<"map">, locals: Locals): Type {
    const keys = entries.map(({ key }) => this.typeOf(key!, locals))
    const values = this.#values(entries, locals)
    if (typeName === undefined) return mapOf(this.#common(keys), this.#common(values))
    if (this.#extension !== "objects" || !/^(JSONPatch$|Object\b)/.test(typeName)) return undeclared(typeName)
    if (typeName === "JSONPatch") {
      const unknown = entries.map(({ key }) => literalText(key)!).find((name) => !/^(op|from|path|value)$/.test(name))
      if (unknown !== undefined) fail(`undefined field '${unknown}'`)
    }
    return { name: "object", field: () => dyn }
  }

  #call({ args, name }: NodeOf<"call">, locals: Locals): Type {
    if (name === ".format") this.#formats += 1
    const types = args.map((arg) => this.typeOf(arg, locals))
    if (name === ".format") this.#formats -= 1
    const rule = genericCalls[`${name}/${args.length}`]
    if (rule !== undefined) return rule(types[0]!, types[1]!, types[2]!) || mismatch(name, types)
    if (!this.#library.has(name)) return undeclared(name)
    const result = this.#library.resultType(name, types) ?? mismatch(name, types)
    this.#checkLiteral(name, args)
    return name === "_+_" && result.name === "list" ? (commonType(types[0], types[1]) ?? mismatch(name, types)) : result
  }

  /** A constant pattern, duration or timestamp must be valid. */
  #checkLiteral(name: string, args: ReadonlyArray<Node>): void {
    const [first, second] = args.map(literalText)
    if (/^(duration|timestamp)$/.test(name) && first !== undefined) this.#library.call(name, [first])
    if (/^\.?(matches|find|findAll)$/.test(name) && second !== undefined) this.#library.call(name, ["", second])
  }

  #variableTypes({ name, variables }: NodeOf<"macro">, target: Type): Types {
    if (name === "bind") return this.#extension === "bind" ? [target] : undeclared("cel")
    if (name === "optMap" || name === "optFlatMap") return [unwrapped(target)]
    if (!isCollection(target)) fail(`expression of type '${target.name}' cannot be range of a comprehension`)
    return variables.length === 1 ? [memberOf(target)] : [keyTypeOf(target), itemOf(target)]
  }

  #macro(node: NodeOf<"macro">, outer: Locals): Type {
    const target = this.typeOf(node.target, outer)
    const types = this.#variableTypes(node, target)
    const locals = new Map([...outer, ...node.variables.map((name, i) => [name, types[i]!] as const)])
    const filter = node.filter === undefined ? bool : this.typeOf(node.filter, locals)
    if (!mayBe(filter, "bool")) return unexpected("bool", filter)
    const body = this.typeOf(node.body, locals)
    switch (node.name) {
      case "bind":
      case "optFlatMap":
      case "transformMapEntry":
        return body
      case "optMap":
        return optionalOf(body)
      case "map":
      case "transformList":
        return listOf(body)
      case "transformMap":
        return mapOf(types[0]!, body)
      case "sortBy":
        return target
      default:
        if (!mayBe(body, "bool")) return unexpected("bool", body)
        return node.name === "filter" ? listOf(types[0]!) : bool
    }
  }
}
