/**
 * Compiles and evaluates the expressions of one admission policy or webhook.
 *
 * Source: apiserver admission/plugin/cel/{compile,composition}.go, webhook/matchconditions, v1.36.
 */
import { attempt } from "#impl/api-server/cel/attempt.ts"
import { authorizerFunctions } from "#impl/api-server/cel/authorizer.ts"
import { compile, libraryWith, type Program } from "#model/objects/cel.ts"
import { bool, dyn, listOf, mapOf, objectOf, string, type Type } from "#model/objects/cel/static-types.ts"
import { fail } from "#model/objects/cel/values.ts"

export interface Named {
  readonly name: string
  readonly expression: string
}
/** A webhook, or the spec of a policy. */
export interface Owner {
  readonly matchConditions?: ReadonlyArray<Named>
  readonly variables?: ReadonlyArray<Named>
  readonly paramKind?: object
  readonly mutations?: unknown
}
export type Inputs = Readonly<Record<string, unknown>>
/** Returns the value of an expression, or an Error. */
export type Evaluate = (expression: string) => unknown

const library = libraryWith({
  ...authorizerFunctions,
  "jsonpatch.escapeKey(string): string": (key: string) => key.replaceAll("~", "~0").replaceAll("/", "~1")
})

const texts = (...names: ReadonlyArray<string>): Readonly<Record<string, Type>> =>
  Object.fromEntries(names.map((name) => [name, string]))
const kind = objectOf(texts("group", "version", "kind"))
const resource = objectOf(texts("group", "version", "resource"))
const inputTypes = {
  object: dyn,
  oldObject: dyn,
  namespaceObject: dyn,
  authorizer: { name: "authorizer" },
  "authorizer.requestResource": { name: "resourceCheck" },
  request: objectOf({
    ...texts("name", "namespace", "operation", "subResource", "requestSubResource"),
    kind,
    resource,
    requestKind: kind,
    requestResource: resource,
    dryRun: bool,
    options: dyn,
    userInfo: objectOf({ ...texts("username", "uid"), groups: listOf(string), extra: mapOf(string, listOf(string)) })
  })
}

/** A variable is evaluated when an expression first reads it. */
class LazyVariables extends Map<string, unknown> {
  readonly #evaluate: (name: string) => unknown

  constructor(evaluate: (name: string) => unknown) {
    super()
    this.#evaluate = evaluate
  }

  override get(name: string): unknown {
    if (!this.has(name)) {
      this.set(name, new Error("it refers to itself"))
      this.set(name, this.#evaluate(name))
    }
    const value = super.get(name)
    return value instanceof Error ? fail(`composited variable "${name}" fails to evaluate: ${value.message}`) : value
  }
}

const byOwner = new WeakMap<Owner, Expressions>()

export class Expressions {
  readonly #owner: Owner
  readonly #programs = new Map<string, Program | string>()
  readonly #variableTypes = new Map<string, Type>()

  static of(owner: Owner): Expressions {
    if (!byOwner.has(owner)) byOwner.set(owner, new Expressions(owner))
    return byOwner.get(owner)!
  }

  /** A variable may use those before it. */
  constructor(owner: Owner) {
    this.#owner = owner
    for (const { expression, name } of owner.variables ?? []) {
      const program = this.program(expression)
      this.#variableTypes.set(name, typeof program === "string" || program.type.name === "object" ? dyn : program.type)
    }
  }

  /** Returns the reason if the expression is invalid. */
  program(expression: string): Program | string {
    const { mutations, paramKind } = this.#owner
    if (!this.#programs.has(expression)) {
      const own = objectOf(Object.fromEntries(this.#variableTypes))
      const variables = { ...inputTypes, variables: own, ...(paramKind && { params: dyn }) }
      this.#programs.set(
        expression,
        compile(expression, { library, variables, ...(mutations !== undefined && { extension: "objects" }) })
      )
    }
    return this.#programs.get(expression)!
  }

  evaluator(inputs: Inputs): Evaluate {
    const run: Evaluate = (expression) => {
      const program = this.program(expression)
      return typeof program === "string" ? new Error(program) : attempt(() => program.run({ ...inputs, variables }))
    }
    const variables = new LazyVariables((name) => {
      const variable = this.#owner.variables?.find((candidate) => candidate.name === name)
      return variable && run(variable.expression)
    })
    return (expression) => {
      const value = run(expression)
      return value instanceof Error
        ? new Error(`expression '${expression}' resulted in error: ${value.message}`)
        : value
    }
  }

  /** One false condition decides, even if others are errors. */
  matches(inputs: Inputs): boolean | Error {
    const evaluate = this.evaluator({ ...inputs, namespaceObject: null })
    const results = (this.#owner.matchConditions ?? []).map(({ expression }) => evaluate(expression))
    return !results.includes(false) && (results.find((result) => result instanceof Error) ?? true)
  }
}
