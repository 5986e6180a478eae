/**
 * Compiles a CEL expression of a CustomResourceDefinition.
 *
 * The library's functions and operators cannot be replaced, and some differ from Kubernetes': `==` on sets, `has`,
 * `matches`. The parsed expression is therefore written out again with calls of our functions in their place.
 * Deviates: CEL rules are not type-checked against the schema and have no cost limit. A rule that uses a function that
 * Plimsoll lacks, such as `semver`, is not evaluated, and writes of the custom objects get a warning.
 * Source: apiserver pkg/cel/{environment/base,escaping}.go, v1.36.
 */
import type * as Cel from "@marcbachmann/cel-js"
import { functions } from "#impl/api-server/cel/functions.ts"
import { kubernetesFunctions } from "#impl/api-server/cel/kubernetes-types.ts"
import { library } from "#impl/api-server/cel/library.ts"
import { type Functions, type List, noOverload, Opaque } from "#impl/api-server/cel/values.ts"

export type Compiled =
  /** `run` throws an Error with Kubernetes' message. */
  | { readonly type: "program"; readonly usesOldSelf: boolean
      readonly run: (self: unknown, oldSelf: unknown) => unknown }
  /** Kubernetes rejects the expression too. */
  | { readonly type: "invalid"; readonly reason: string }
  | { readonly type: "unsupported"; readonly reason: string }
type Scope = ReadonlySet<string>
type Nodes = ReadonlyArray<Cel.ASTNode>

const ours: Functions = { ...functions, ...kubernetesFunctions }
const arguments_max = 4
const namespaces: Scope = new Set(["format", "ip", "lists", "optional", "sets", "strings"])
const typeNames: Scope =
  new Set(["bool", "bytes", "double", "int", "list", "map", "null_type", "string", "type", "uint"])
const oneVariable: Scope = new Set(["all/2", "exists/2", "exists_one/2", "filter/2", "map/2", "map/3", "sortBy/2",
  "optMap/2", "optFlatMap/2"])
const twoVariables = /^((all|exists|exists_one|existsOne)\/3|transform(List|Map|MapEntry)\/[34])$/
/** Optional items in literals and quoted field names, which the library cannot parse. */
const newerSyntax = /([{,]|(^|[^\w)\]])\[)\s*\?|\.`/

let shared: Cel.Environment | undefined
const environment = (): Cel.Environment => {
  if (shared !== undefined) return shared
  shared = new (library().Environment)(
    { enableOptionalTypes: true, homogeneousAggregateLiterals: false, limits: { maxDepth: 1000 } })
    .registerType("Opaque", Opaque).registerVariable("self", "dyn").registerVariable("oldSelf", "dyn")
  for (let count = 0; count <= arguments_max; count += 1) {
    shared.registerFunction(`ours(string${", dyn".repeat(count)}): dyn`,
      (name: string, ...args: List) => ours[name]!(...args.slice(0, count)))
  }
  return shared
}

const call = (name: string, ...args: ReadonlyArray<string>): string =>
  `ours(${[`"${name}/${args.length}"`, ...args].join(", ")})`
const bind = (name: string, value: string, body: string): string => `cel.bind(${name}, dyn(${value}), ${body})`

const escapes: Readonly<Record<string, string>> = { underscores: "__", dot: ".", dash: "-", slash: "/" }
/** `a__dash__b` is the property "a-b", and `__namespace__` is "namespace". */
const propertyOf = (name: string): string => JSON.stringify(name.replace(
  /__(underscores|dot|dash|slash)__|^__([a-z]+)__$/g,
  (_, escape: string | undefined, word: string) => escape === undefined ? word : escapes[escape]!))

class Invalid extends Error {}

class Translation {
  usesOldSelf = false
  readonly #source: string

  constructor(source: string) {
    this.#source = source
  }

  of(node: Cel.ASTNode, scope: Scope): string {
    const of = (one: Cel.ASTNode): string => this.of(one, scope)
    const text = this.#source.slice(node.start, node.end)
    if (/^google\.protobuf\.\w+$/.test(text)) return text
    switch (node.op) {
      case "value": return text
      case "id":
        if (node.args === "oldSelf") this.usesOldSelf = true
        if (scope.has(node.args) || typeNames.has(node.args)) return node.args
        throw new Invalid(`undeclared reference to '${node.args}' (in container '')`)
      case ".": return call("@select", of(node.args[0]), propertyOf(node.args[1]))
      case ".?": return call("@selectOptional", of(node.args[0]), propertyOf(node.args[1]))
      case "[]": return call("@select", ...node.args.map(of))
      case "[?]": return call("@selectOptional", ...node.args.map(of))
      case "list": return `[${node.args.map((one) => `dyn(${of(one)})`).join(", ")}]`
      case "map": return call("@map", `[${node.args.map((entry) => `[${entry.map(of).join(", ")}]`).join(", ")}]`)
      case "?:": return `(${of(node.args[0])} ? dyn(${of(node.args[1])}) : dyn(${of(node.args[2])}))`
      case "!_":
      case "-_": return `(${node.op[0]}${of(node.args)})`
      case "!=": return `(!${call("@==", ...node.args.map(of))})`
      case "==":
      case "+":
      case "in": return call(`@${node.op}`, ...node.args.map(of))
      case "call": return this.#function(node.args[0], node.args[1], scope)
      case "rcall": return this.#method(node.args[0], node.args[1], node.args[2], scope)
      default: return `(${node.args.map(of).join(` ${node.op} `)})`
    }
  }

  #function(name: string, nodes: Nodes, scope: Scope): string {
    const [first] = nodes
    if (name === "has") {
      if (first?.op !== "." || nodes.length > 1) throw new Invalid("invalid argument to has() macro")
      return call("@has", this.of(first.args[0], scope), propertyOf(first.args[1]))
    }
    const args = nodes.map((one) => this.of(one, scope))
    if (Object.hasOwn(ours, `${name}/${args.length}`)) return call(name, ...args)
    if (name.includes(".") || name === "ours") throw new Error(`unknown function ${name}`)
    return `${name}(${args.join(", ")})`
  }

  #method(name: string, receiver: Cel.ASTNode, nodes: Nodes, scope: Scope): string {
    if (receiver.op === "id" && !scope.has(receiver.args) && namespaces.has(receiver.args)) {
      return this.#function(`${receiver.args}.${name}`, nodes, scope)
    }
    const [target, signature] = [this.of(receiver, scope), `${name}/${nodes.length}`]
    const count = twoVariables.test(signature) ? 2 : oneVariable.has(signature) ? 1 : 0
    const variables = nodes.slice(0, count).map((one) => {
      if (one.op !== "id") throw new Invalid("argument must be a simple name")
      return one.args
    })
    const args = nodes.slice(count).map((one) => this.of(one, new Set([...scope, ...variables])))
    if (count > 0) return (count === 1 ? macro : macroOverEntries)(name, target, variables, args)
    if (signature === "or/1") return ifPresent(target, "_optional", args[0]!)
    if (signature === "orValue/1") return ifPresent(target, call("value", "_optional"), args[0]!)
    return Object.hasOwn(ours, `${name}/${args.length + 1}`) ? call(name, target, ...args)
      : `dyn(${target}).${name}(${args.join(", ")})`
  }
}

type Macro = (name: string, target: string, variables: ReadonlyArray<string>, args: ReadonlyArray<string>) => string

/** Only one of the two branches is evaluated. */
const ifPresent = (optional: string, present: string, absent: string): string =>
  bind("_optional", optional, `${call("hasValue", "_optional")} ? dyn(${present}) : dyn(${absent})`)

const macro: Macro = (name, target, [variable = ""], args) => {
  if (name === "sortBy") return call("@sortByKey", `${target}.map(${variable}, [${args[0]}, ${variable}])`)
  if (!name.startsWith("opt")) return `${call("@keys", target)}.${name}(${variable}, ${args.join(", ")})`
  const mapped = bind(variable, call("value", "_optional"), args[0]!)
  return ifPresent(target, name === "optMap" ? call("optional.of", mapped) : mapped, "_optional")
}

/** The two variables are an index or a key, and its value. */
const macroOverEntries: Macro = (name, target, [key = "", value = ""], args) => {
  const over = (method: string, bodies: ReadonlyArray<string>): string =>
    `${call("@entries", target)}.${method}(_entry, ${
      bodies.map((body) => bind(key, "_entry[0]", bind(value, "_entry[1]", body))).join(", ")})`
  switch (name) {
    case "transformList": return over("map", args)
    case "transformMap": return call("@map", over("map", args.with(-1, `[${key}, ${args.at(-1)}]`)))
    case "transformMapEntry": return call("@merge", over("map", args))
    default: return over(name === "existsOne" ? "exists_one" : name, args)
  }
}

const firstLine = (error: unknown): string => (error as Error).message.split("\n")[0]!

/** `expected` is the type of the result. */
export const compile = (source: string, expected: "bool" | "string"): Compiled => {
  const translation = new Translation(source)
  let program: Cel.ParseResult
  let ast: Cel.ASTNode
  try {
    ast = environment().parse(source).ast
  } catch (error) {
    return newerSyntax.test(source) ? { type: "unsupported", reason: firstLine(error) }
      : { type: "invalid", reason: `compilation failed: Syntax error: ${firstLine(error)}` }
  }
  try {
    program = environment().parse(translation.of(ast, new Set(["self", "oldSelf"])))
    const { error, type } = program.check()
    if (error !== undefined) throw error
    if (type !== expected && type !== "dyn") {
      return { type: "invalid", reason: `cel expression must evaluate to a ${expected}` }
    }
  } catch (error) {
    return error instanceof Invalid ? { type: "invalid", reason: `compilation failed: ${error.message}` }
      : { type: "unsupported", reason: firstLine(error) }
  }
  return { type: "program", usesOldSelf: translation.usesOldSelf, run: (self, oldSelf): unknown => {
    try {
      return program({ self, oldSelf })
    } catch (error) {
      throw /no (such|matching) overload/i.test(firstLine(error)) ? new Error(noOverload) : new Error(firstLine(error))
    }
  } }
}
