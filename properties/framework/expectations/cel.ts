/** Compiles the CEL expression of an expectation, which reads either `object` or `objects`. */
import { withZeroCounts } from "#model/objects/omitted-counts.ts"
import { compile, type Environment, libraryWith } from "#model/objects/cel.ts"
import { fromJson } from "#model/objects/cel/json.ts"
import type { Node } from "#model/objects/cel/syntax.ts"
import { dyn, listOf, mapOf, mayBe, string } from "#model/objects/cel/static-types.ts"
import { CelError, NoOverload, NoSuchField, typeNameOf } from "#model/objects/cel/values.ts"
import { expectationFunctions } from "#properties/framework/expectations/functions.ts"
import { isSecret } from "#properties/framework/expectations/secrets.ts"

export interface Expression {
  /** True if it reads `objects`, the list of all selected objects. */
  readonly isOverSet: boolean
  /** True if it says only that no object is selected. */
  readonly claimsAbsence: boolean
  readonly ast: Node
  readonly test: (subject: object) => boolean
}

const environment: Environment = {
  variables: { object: mapOf(string, dyn), objects: listOf(dyn) },
  library: libraryWith(expectationFunctions),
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
  const test = (subject: object): boolean => {
    try {
      const read = Array.isArray(subject) ? subject.map(withZeroCounts) : withZeroCounts(subject)
      const result = run({ [isOverSet ? "objects" : "object"]: fromJson(read) })
      if (typeof result === "boolean") return result
      throw new Error(`the expression gives a value of type ${typeNameOf(result)}, expected true or false`)
    } catch (error) {
      throw error instanceof CelError ? new Error(messageOf(error, subject)) : error
    }
  }
  return { isOverSet, claimsAbsence: absenceClaims.has(source.replace(/\s/g, "")), ast, test }
}
