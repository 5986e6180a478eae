/** Compiles the CEL expression of an expectation, which reads either `object` or `objects`. */
import { compile, type Environment, libraryWith } from "#model/objects/cel.ts"
import { Evaluation } from "#model/objects/cel/evaluation.ts"
import { fromJson } from "#model/objects/cel/json.ts"
import type { Node } from "#model/objects/cel/syntax.ts"
import { dyn, listOf, mapOf, mayBe, string } from "#model/objects/cel/static-types.ts"
import { Absent, CelError, equals, NoOverload, NoSuchField, typeNameOf } from "#model/objects/cel/values.ts"
import { expectationFunctions } from "#properties/framework/expectations/functions.ts"
import { withImpliedValues } from "#properties/framework/expectations/implied-values.ts"
import { isSecret } from "#properties/framework/expectations/secrets.ts"

export interface Expression {
  /** True if it reads `objects`, the list of all selected objects. */
  readonly isOverSet: boolean
  /** True if it says only that no object is selected. */
  readonly claimsAbsence: boolean
  readonly ast: Node
  readonly test: (subject: object) => boolean
}

/** The error of an expression that reads an absent field, key or item. */
export class AbsentValue extends Error {}

const library = libraryWith(expectationFunctions)
const environment: Environment = {
  variables: { object: mapOf(string, dyn), objects: listOf(dyn) },
  library,
  extension: "bind"
}

const absenceClaims: ReadonlySet<string> = new Set([
  "objects==[]",
  ...["size(objects)", "objects.size()"].flatMap((size) => [`${size}==0`, `0==${size}`, `${size}<1`, `${size}<=0`])
])

const messageOf = (error: CelError, subject: object): string => {
  if (error instanceof NoSuchField) {
    return `No such key: ${error.field}; if it may be absent, write .?${error.field}.orValue(DEFAULT)`
  }
  if (error instanceof NoOverload) return `${error.message}${error.call && `: ${error.call}`}`
  // The other messages may quote operands.
  return [subject].flat().some(isSecret) ? "invalid value (details about a Secret are hidden)" : error.message
}

/** Throws an Error for a mistake in the expression, and so does `test`. */
export const compileCel = (source: string): Expression => {
  const program = compile(source, environment)
  if (typeof program === "string") throw new Error(program)
  const { ast, reads, run, type } = program
  if (reads.size > 1) throw new Error("the expression reads both object and objects, expected one of them")
  if (!mayBe(type, "bool")) throw new Error(`the expression has the type ${type.name}, expected bool`)
  const isOverSet = reads.has("objects")
  const runOn = (subject: object): unknown => run({ [isOverSet ? "objects" : "object"]: fromJson(subject) })
  // Most evaluations read no absent field, and so need no copy.
  const resultFor = (subject: object): unknown => {
    try {
      return runOn(subject)
    } catch (error) {
      if (!(error instanceof CelError)) throw error
      return runOn(Array.isArray(subject) ? subject.map(withImpliedValues) : withImpliedValues(subject))
    }
  }
  const test = (subject: object): boolean => {
    try {
      const result = resultFor(subject)
      if (typeof result === "boolean") return result
      throw new Error(`the expression gives a value of type ${typeNameOf(result)}, expected true or false`)
    } catch (error) {
      if (!(error instanceof CelError)) throw error
      throw new (error instanceof Absent ? AbsentValue : Error)(messageOf(error, subject))
    }
  }
  return { isOverSet, claimsAbsence: absenceClaims.has(source.replace(/\s/g, "")), ast, test }
}

const operandsOf = (node: Node): ReadonlyArray<Node | undefined> => {
  switch (node.type) {
    case "select":
      return [node.target]
    case "index":
      return [node.target, node.key]
    case "call":
      return node.args
    case "macro":
      return [node.target, node.filter, node.body]
    case "list":
    case "map":
      return node.entries.flatMap(({ key, value }) => [key, value])
    default:
      return []
  }
}

const isSet = (node: Node): boolean => node.type === "name" && node.name === "objects"

/** True if selecting these objects as well cannot change the claim: it is true of each, or its loops pass over them. */
export const ignores = ({ ast, isOverSet }: Expression, objects: ReadonlyArray<object>): boolean => {
  const valueOf = (node: Node, variables: Readonly<Record<string, unknown>>): unknown =>
    new Evaluation(library, variables).run(node)
  const passesOver = (node: Node | undefined, object: unknown): boolean => {
    if (node === undefined) return true
    if (node.type !== "macro" || !isSet(node.target)) {
      return !isSet(node) && operandsOf(node).every((operand) => passesOver(operand, object))
    }
    return equals(valueOf(node, { objects: [object] }), valueOf(node, { objects: [] }))
  }
  try {
    return objects
      .map((object) => fromJson(object))
      .every((object) => (isOverSet ? passesOver(ast, object) : valueOf(ast, { object }) === true))
  } catch (error) {
    if (error instanceof CelError) return false
    throw error
  }
}
