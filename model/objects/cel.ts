/**
 * Compiles an expression in Kubernetes' dialect of CEL, for CRD rules, admission policies and expectations.
 *
 * Source: CEL's language definition; apiserver pkg/cel/environment/base.go, v1.36.
 * Deviates: The cost of a CEL expression is not estimated in advance, so Plimsoll accepts a rule on an unbounded list
 * that Kubernetes rejects as too expensive. One evaluation may take 3,000,000 operations. (row lenient-validation)
 *
 * The dialect needs object literals, optional entries, types from a schema, nanoseconds and a cost limit, which
 * @marcbachmann/cel-js lacks. An integration test compares traces/fixtures/api/cel.tsv with kube-apiserver.
 */
import { Checker } from "#model/objects/cel/checker.ts"
import { collections } from "#model/objects/cel/collections.ts"
import { Evaluation } from "#model/objects/cel/evaluation.ts"
import { type Functions, Library } from "#model/objects/cel/library.ts"
import { network } from "#model/objects/cel/network.ts"
import { operators } from "#model/objects/cel/operators.ts"
import { Parser } from "#model/objects/cel/parser.ts"
import { quantities } from "#model/objects/cel/quantities.ts"
import { semvers } from "#model/objects/cel/semvers.ts"
import { strings } from "#model/objects/cel/strings.ts"
import type { Node } from "#model/objects/cel/syntax.ts"
import { times } from "#model/objects/cel/times.ts"
import type { Type } from "#model/objects/cel/static-types.ts"
import { CelError, typeValues } from "#model/objects/cel/values.ts"

/** Kubernetes' functions and these, which take precedence. */
export const libraryWith = (functions: Functions): Library =>
  new Library([functions, operators, strings, collections, times, quantities, network, semvers])

const standard = libraryWith({})

export interface Environment {
  readonly variables: Readonly<Record<string, Type>>
  readonly library?: Library
  /** Syntax that only some uses allow: `cel.bind`, or the objects `Object{…}` and `JSONPatch{…}`. */
  readonly extension?: "bind" | "objects"
}

export interface Program {
  readonly ast: Node
  readonly type: Type
  /** The variables of the environment that the expression reads. */
  readonly reads: ReadonlySet<string>
  /** Throws a CelError or CostExceeded. */
  readonly run: (variables: Readonly<Record<string, unknown>>) => unknown
}

/** Returns the reason if the expression is invalid. */
export const compile = (
  source: string,
  { extension, library = standard, variables }: Environment
): Program | string => {
  try {
    const isDeclared = (name: string, isCalled: boolean): boolean =>
      isCalled ? library.has(name) : typeValues.has(name) || name in variables
    const ast = new Parser(source, isDeclared).parse()
    const checker = new Checker(library, variables, extension)
    const type = checker.typeOf(ast, new Map())
    return { ast, type, reads: checker.reads, run: (values) => new Evaluation(library, values).run(ast) }
  } catch (error) {
    if (error instanceof CelError) return error.message
    throw error
  }
}
