/**
 * The CEL rules in the schema of a custom resource (`x-kubernetes-validations`): checks them when the definition is
 * written, and evaluates them on its objects.
 *
 * Deviates: An unchanged value that fails a CEL rule is accepted without Kubernetes' warning. No property sees this,
 * because a trace has no warnings.
 * Source: apiextensions-apiserver pkg/apiserver/schema/cel/validation.go, pkg/apis/apiextensions/validation, v1.36.
 */
import { asMessage, attempt } from "#impl/api-server/cel/attempt.ts"
import { compile, type Program } from "#model/objects/cel.ts"
import { fromJson } from "#model/objects/cel/json.ts"
import { mayBe, optionalOf, typeOfSchema } from "#model/objects/cel/static-types.ts"
import { NoOverload, Optional } from "#model/objects/cel/values.ts"
import { type Part, partsOf } from "#model/objects/definition/parts.ts"
import { defaultedParts } from "#model/objects/definition/schema.ts"
import {
  type Cause,
  type Causes,
  duplicate,
  forbidden,
  invalidValue,
  oneOf,
  required,
  unfit
} from "#model/objects/causes.ts"
import { type CustomSchema, fieldOf, oldItems, pathOf, type Rule } from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"

const reasons = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"]

/** A string is the reason why the expression is invalid. */
interface Compiled {
  readonly rule: Rule
  readonly test: Program | string
  readonly message: Program | string | undefined
}

const compileRule = (schema: CustomSchema, isRoot: boolean, rule: Rule): Compiled => {
  const self = typeOfSchema(schema, isRoot)
  const variables = { self, oldSelf: rule.optionalOldSelf === true ? optionalOf(self) : self }
  const programOf = (source: string, type: string): Program | string => {
    const program = compile(source, { variables })
    if (typeof program === "string") return `compilation failed: ${program}`
    return mayBe(program.type, type) ? program : `cel expression must evaluate to a ${type}`
  }
  const message = rule.messageExpression ? programOf(rule.messageExpression, "string") : undefined
  return { rule, test: programOf(rule.rule, "bool"), message }
}

const compiledRules = new WeakMap<CustomSchema, ReadonlyArray<Compiled>>()
const rulesOf = (schema: CustomSchema, isRoot: boolean): ReadonlyArray<Compiled> => {
  if (!compiledRules.has(schema)) {
    compiledRules.set(
      schema,
      (schema["x-kubernetes-validations"] ?? []).map((rule) => compileRule(schema, isRoot, rule))
    )
  }
  return compiledRules.get(schema)!
}

const ruledSchemas = new WeakMap<CustomSchema, boolean>()
/** Whether the schema or one below it has a rule. */
const hasRules = (schema: CustomSchema): boolean => {
  if (schema["x-kubernetes-validations"] !== undefined) return true
  if (!ruledSchemas.has(schema))
    ruledSchemas.set(
      schema,
      partsOf({ schema, field: "" }).some((part) => hasRules(part.schema))
    )
  return ruledSchemas.get(schema)!
}

/** A rule's fieldPath as a field below `path`. Undefined if the schema has no such field. */
const fieldAt = (schema: CustomSchema, fieldPath: string, path: string): string | undefined => {
  if (fieldPath === "") return path
  const [step, plain, quoted] = /^(?:\.([^.[\]]+)|\['((?:[^'\\]|\\.)*)'\])/.exec(fieldPath) ?? []
  const key = plain ?? quoted?.replace(/\\(.)/g, "$1") ?? ""
  const below = fieldOf(schema, key)
  return step === undefined || below === undefined
    ? undefined
    : fieldAt(below, fieldPath.slice(step.length), pathOf(schema, path, key))
}

const checkRule = (
  schema: CustomSchema,
  compiled: Compiled,
  field: string,
  uncorrelated: string | undefined
): Causes => {
  const { fieldPath = "", message = "", messageExpression, optionalOldSelf, reason, rule: source } = compiled.rule
  if (source.trim() === "") return [required(`${field}.rule`, "rule is not specified")]
  const { message: messageProgram, test } = compiled
  const usesOldSelf = typeof test === "string" ? undefined : test.reads.has("oldSelf")
  if (source.trim().includes("\n") && message === "") {
    return [required(`${field}.message`, "message must be specified if rule contains line breaks")]
  }
  const unless = (isValid: boolean, name: string, value: unknown, detail: string): Causes =>
    isValid ? [] : [invalidValue(`${field}.${name}`, value, detail)]
  return [
    ...unless(message === "" || message.trim() !== "", "message", message, "must be non-empty if specified"),
    ...unless(!message.trim().includes("\n"), "message", message, "must not contain line breaks"),
    ...oneOf(`${field}.reason`, reason, reasons),
    ...unless(fieldAt(schema, fieldPath, "") !== undefined, "fieldPath", fieldPath, "must be a valid path"),
    ...(typeof test === "string" ? [invalidValue(`${field}.rule`, source, test)] : []),
    ...(typeof messageProgram !== "string"
      ? []
      : [invalidValue(`${field}.messageExpression`, messageExpression, `messageExpression ${messageProgram}`)]),
    ...unless(
      usesOldSelf !== true || uncorrelated === undefined,
      "rule",
      source,
      `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelated}`
    ),
    ...unless(
      usesOldSelf !== false || optionalOldSelf === undefined,
      "optionalOldSelf",
      optionalOldSelf,
      "may not be set if oldSelf is not used in rule"
    )
  ]
}

/** `uncorrelated` is the list above the schema that has no keys. */
const checkPart = ({ field, schema }: Part, isRoot: boolean, uncorrelated?: string): Causes => {
  if (!hasRules(schema)) return []
  const hasNoKeys = schema.items !== undefined && schema["x-kubernetes-list-type"] !== "map"
  return [
    ...rulesOf(schema, isRoot).flatMap((rule, i) =>
      checkRule(schema, rule, `${field}.x-kubernetes-validations[${i}]`, uncorrelated)
    ),
    ...partsOf({ field, schema }).flatMap((part) =>
      checkPart(part, false, uncorrelated ?? (hasNoKeys ? field : undefined))
    )
  ]
}

/** Validates the rules of a schema that is otherwise valid, and its defaults by them. */
export const checkRules = (root: Part): Causes => [
  ...checkPart(root, true),
  ...defaultedParts(root).flatMap(({ field, schema }) =>
    visit({ schema, path: `${field}.default`, value: schema.default, old: schema.default, isUnchanged: false })
  )
]

interface Place {
  readonly schema: CustomSchema
  readonly path: string
  readonly value: unknown
  /** The corresponding value of the stored object, if there is one. */
  readonly old: unknown
  /** Whether the update keeps this value or, if it has no corresponding value, the one that contains it. */
  readonly isUnchanged: boolean
}

const failureOf = ({ fieldPath = "", reason }: Rule, { path, schema, value }: Place, message: string): Cause => {
  const field = fieldAt(schema, fieldPath, path) || "<nil>"
  const isQuoted = schema.type !== "object" && schema.type !== "array"
  switch (reason) {
    case "FieldValueForbidden":
      return forbidden(field, message)
    case "FieldValueRequired":
      return required(field, message)
    case "FieldValueDuplicate":
      return isQuoted ? duplicate(field, value) : { reason, field, message: "Duplicate value" }
    default:
      return isQuoted ? invalidValue(field, value, message) : unfit(field, message)
  }
}

const errorOf = (rule: Rule, { path, schema }: Place, error: Error): Cause => {
  const what =
    error instanceof NoOverload
      ? `'${error.message}': call arguments did not match a supported operator, function or macro signature for rule`
      : `${error.message} evaluating rule`
  return invalidValue(path || "<nil>", schema.type ?? "", `${what}: ${(rule.message || rule.rule).trim()}`)
}

const evaluate = (place: Place): Causes => {
  const { isUnchanged, old, path, schema, value } = place
  const rules = rulesOf(schema, path === "")
  if (rules.length === 0) return []
  const self = fromJson(value, schema)
  const before = fromJson(old ?? undefined, schema)
  return rules.flatMap(({ message, rule, test }) => {
    const oldSelf = rule.optionalOldSelf === true ? new Optional(before) : before
    if (typeof test === "string" || (test.reads.has("oldSelf") && oldSelf === undefined)) return []
    const result = attempt(() => test.run({ self, oldSelf }))
    if (result instanceof Error) return [errorOf(rule, place, result)]
    if (result === true || (isUnchanged && !test.reads.has("oldSelf"))) return []
    const computed = typeof message === "object" ? asMessage(attempt(() => message.run({ self, oldSelf }))) : undefined
    return [failureOf(rule, place, computed ?? (rule.message?.trim() || `failed rule: ${rule.rule.trim()}`))]
  })
}

const visit = (place: Place): Causes => {
  const { old, path, schema, value } = place
  if (value === null || value === undefined || !hasRules(schema)) return []
  const below = (part: CustomSchema | undefined, partPath: string, inner: unknown, oldInner: unknown): Causes =>
    part === undefined || !hasRules(part)
      ? []
      : visit({
          schema: part,
          path: partPath,
          value: inner,
          old: oldInner,
          isUnchanged: place.isUnchanged || equal(inner, oldInner)
        })
  const oldItem = oldItems(schema, old)
  return [
    ...evaluate(place),
    ...(Array.isArray(value)
      ? value.flatMap((item, i) => below(schema.items, `${path}[${i}]`, item, oldItem(item)))
      : Object.entries(isRecord(value) ? value : {}).flatMap(([key, field]) =>
          below(fieldOf(schema, key), pathOf(schema, path, key), field, isRecord(old) ? ownValue(old, key) : undefined)
        ))
  ]
}

const isBlocking = ({ reason }: Cause): boolean =>
  [
    "FieldValueTypeInvalid",
    "FieldValueNotSupported",
    "FieldValueRequired",
    "FieldValueTooLong",
    "FieldValueTooMany"
  ].includes(reason)

/** Adds the failed rules to `causes`, the object's other errors. `existing` is undefined for a new object. */
export const withRuleFailures = (
  schema: CustomSchema,
  causes: Causes,
  object: object,
  existing: object | undefined
): Causes => {
  if (!hasRules(schema)) return causes
  return [
    ...causes,
    ...(causes.some(isBlocking)
      ? [
          invalidValue(
            "<nil>",
            null,
            "some validation rules were not checked " +
              "because the object was invalid; correct the existing errors to complete validation"
          )
        ]
      : visit({ schema, path: "", value: object, old: existing, isUnchanged: equal(object, existing) }))
  ]
}
