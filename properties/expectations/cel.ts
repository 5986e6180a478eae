/** Compiles the CEL expression of an expectation, which reads either `object` or `objects`. */
import { createRequire } from "node:module"
import type * as Cel from "@marcbachmann/cel-js"
import type * as Re2 from "re2js"
import { quantity } from "#model/objects/quantity.ts"
import { CostExceeded, CostMeter } from "#properties/expectations/cost.ts"
import { isSecret, stringLiteral as strings } from "#properties/expectations/secrets.ts"

/** Every run imports this file, and few compile an expression, so the libraries are loaded on first use. */
const load = createRequire(import.meta.url)

interface WithStatus {
  readonly metadata?: { readonly deletionTimestamp?: unknown }
  readonly status?: { readonly conditions?: ReadonlyArray<{ readonly type?: string; readonly status?: string }> }
}

const hasCondition = ({ status }: WithStatus, type: string): boolean =>
  status?.conditions?.some((one) => one.type === type && one.status === "True") === true

export const isReady = (object: WithStatus): boolean => object.metadata?.deletionTimestamp === undefined &&
  (hasCondition(object, "Ready") || hasCondition(object, "Available"))

const patterns = new Map<string, Re2.RE2JS>()
const patterns_max = 100

const matches = (text: string, pattern: string): boolean => {
  if (patterns.size > patterns_max) patterns.clear()
  if (!patterns.has(pattern)) patterns.set(pattern, (load("re2js") as typeof Re2).RE2JS.compile(pattern))
  return patterns.get(pattern)!.matcher(text).find()
}

const environment = (variable: string, type: string): Cel.Environment =>
  new (load("@marcbachmann/cel-js") as typeof Cel).Environment({ enableOptionalTypes: true })
    .registerVariable(variable, type)
    .registerFunction("ready(map): bool", isReady)
    .registerFunction("condition(map, string): bool", hasCondition)
    .registerFunction("quantity(dyn): double", (text: unknown) => quantity(String(text)))
    .registerFunction("string.re2Matches(string): bool", matches)

const converted = new WeakMap<object, unknown>()
/** CEL's integers are bigints. */
const toCel = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return Number.isInteger(value) ? BigInt(value as number) : value
  if (!converted.has(value)) {
    converted.set(value, Array.isArray(value) ? value.map(toCel) : Object.fromEntries(
      Object.entries(value).filter(([, inner]) => inner !== undefined).map(([key, inner]) => [key, toCel(inner)])))
  }
  return converted.get(value)
}

export interface Expression {
  /** True if it reads `objects`, the list of all selected objects. */
  readonly isOverSet: boolean
  /** True if it says only that no object is selected. */
  readonly claimsAbsence: boolean
  readonly ast: Cel.ASTNode
  readonly test: (subject: object) => boolean
}

const absenceClaims: ReadonlySet<string> = new Set(["objects==[]", ...["size(objects)", "objects.size()"]
  .flatMap((size) => [`${size}==0`, `0==${size}`, `${size}<1`, `${size}<=0`])])

const failure = (error: unknown): Error => {
  const first = (error as Error).message.split("\n")[0]!.replaceAll("re2Matches", "matches")
  const key = /^No such key: (\w+)/.exec(first)?.[1]
  return new Error(key === undefined ? first : `${first}; if it may be absent, write .?${key}.orValue(DEFAULT)`)
}

/** The library's messages quote operands. Only a field name from the expression itself is safe to print. */
const failureOnSecret = (error: unknown): Error => {
  const { code, node } = error as Partial<Cel.EvaluationError>
  if (code === "no_such_key" && node?.op === ".") return failure(error)
  return new Error(`${code?.replaceAll("_", " ") ?? "invalid value"} (details about a Secret are hidden)`)
}

/** Throws an Error for a mistake in the expression, and so does `test`. */
export const compileCel = (source: string): Expression => {
  const isOverSet = /(?<![.\w])objects\b/.test(source.replace(new RegExp(strings, "g"), ""))
  const variable = isOverSet ? "objects" : "object"
  // The library's own `matches` uses JavaScript's syntax and cannot be replaced.
  const text = source.replace(new RegExp(String.raw`${strings}|\.matches(?=\s*\()`, "g"),
    (token) => token === ".matches" ? ".re2Matches" : token)
  const cel = environment(variable, isOverSet ? "list" : "map")
  const { error, type, valid } = cel.check(text)
  if (!valid) throw failure(error)
  if (type !== "bool" && type !== "dyn") throw new Error(`the expression has the type ${type}, expected bool`)
  const evaluate = cel.parse(text)
  const meter = new CostMeter(evaluate.ast)
  const claimsAbsence = absenceClaims.has(source.replace(/\s/g, ""))
  return { isOverSet, claimsAbsence, ast: evaluate.ast, test: (subject) => {
    try {
      const result = meter.run(() => evaluate({ [variable]: toCel(subject) }))
      if (typeof result === "boolean") return result
      throw new Error(`the expression gives ${String(result)}, expected true or false`)
    } catch (error) {
      if (error instanceof CostExceeded) throw error
      throw [subject].flat().some(isSecret) ? failureOnSecret(error) : failure(error)
    }
  } }
}
