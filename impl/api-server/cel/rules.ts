/**
 * The CEL rules in the schema of a custom resource (`x-kubernetes-validations`): checks them when the definition is
 * written, and evaluates them on its objects.
 *
 * Deviates: An unchanged value that fails a CEL rule is accepted without Kubernetes' warning.
 * Source: apiextensions-apiserver pkg/apiserver/schema/cel/validation.go, pkg/apis/apiextensions/validation, v1.36.
 */
import { compile, type Compiled } from "#impl/api-server/cel/compile.ts"
import { library } from "#impl/api-server/cel/library.ts"
import { noOverload, toCel } from "#impl/api-server/cel/values.ts"
import { type Cause, type Causes, duplicate, forbidden, invalidValue, oneOf, required, unfit }
  from "#model/objects/causes.ts"
import { child, type CustomSchema, fieldOf, isRecord, type Rule } from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"

const reasons = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"]
/** MaxEvaluatedMessageExpressionSizeBytes. */
const message_max = 5 * 1024

const remembered = <K extends object, V>(make: (key: K) => V): (key: K) => V => {
  const values = new WeakMap<K, V>()
  return (key) => values.get(key) ?? values.set(key, make(key)).get(key)!
}
const programsOf = remembered(({ messageExpression, rule }: Rule): { rule: Compiled; message: Compiled | undefined } =>
  ({ rule: compile(rule, "bool"), message: messageExpression ? compile(messageExpression, "string") : undefined }))

const rulesOf = (schema: CustomSchema): ReadonlyArray<Rule> => schema["x-kubernetes-validations"] ?? []
/** The schemas directly below, each with its place in the definition. */
const partsOf = (schema: CustomSchema): ReadonlyArray<readonly [string, CustomSchema]> => [
  ...Object.entries(schema.properties ?? {}).map(([key, one]) => [`properties[${key}]`, one] as const),
  ...(schema.allOf ?? []).map((one, i) => [`allOf[${i}]`, one] as const),
  ...schema.items === undefined ? [] : [["items", schema.items] as const],
  ...isRecord(schema.additionalProperties) ? [["additionalProperties", schema.additionalProperties] as const] : []
]
/** The rules of the schema and of all below it. */
const allRules: (schema: CustomSchema) => ReadonlyArray<Rule> =
  remembered((schema: CustomSchema) => [...rulesOf(schema), ...partsOf(schema).flatMap(([, one]) => allRules(one))])

/** One sentence for each rule that Plimsoll cannot evaluate. */
export const unevaluatedRules = (schema: CustomSchema): ReadonlyArray<string> =>
  [...new Set(allRules(schema).flatMap((one) => {
    const { rule } = programsOf(one)
    return rule.type !== "unsupported" ? []
      : [`Plimsoll does not evaluate the rule ${JSON.stringify(one.rule.trim())}: ${rule.reason}`]
  }))]

/** A rule's fieldPath as a field below `path`. Undefined if the schema has no such field. */
const fieldAt = (schema: CustomSchema, fieldPath: string, path: string): string | undefined => {
  if (fieldPath === "") return path
  const [step, plain, quoted] = /^(?:\.([^.[\]]+)|\['((?:[^'\\]|\\.)*)'\])/.exec(fieldPath) ?? []
  const key = plain ?? quoted?.replace(/\\(.)/g, "$1") ?? ""
  const below = fieldOf(schema, key)
  return step === undefined || below === undefined ? undefined
    : fieldAt(below, fieldPath.slice(step.length), pathOf(schema, path, key))
}
const pathOf = ({ properties }: CustomSchema, path: string, key: string): string =>
  ownValue(properties, key) === undefined ? `${path}[${key}]` : child(path, key)

const checkRule = (schema: CustomSchema, given: Rule, field: string, uncorrelated: string | undefined): Causes => {
  const { fieldPath = "", message = "", messageExpression, optionalOldSelf, reason, rule: source } = given
  if (source.trim() === "") return [required(`${field}.rule`, "rule is not specified")]
  const { message: messageProgram, rule } = programsOf(given)
  const usesOldSelf = rule.type === "program" ? rule.usesOldSelf : undefined
  const unless = (isValid: boolean, name: string, value: unknown, detail: string): Causes =>
    isValid ? [] : [invalidValue(`${field}.${name}`, value, detail)]
  return [
    ...unless(message === "" || message.trim() !== "", "message", message, "must be non-empty if specified"),
    ...unless(!message.trim().includes("\n"), "message", message, "must not contain line breaks"),
    ...oneOf(`${field}.reason`, reason, reasons),
    ...unless(fieldAt(schema, fieldPath, "") !== undefined, "fieldPath", fieldPath, "must be a valid path"),
    ...rule.type === "invalid" ? [invalidValue(`${field}.rule`, source, rule.reason)] : [],
    ...messageProgram?.type !== "invalid" ? []
      : [invalidValue(`${field}.messageExpression`, messageExpression, `messageExpression ${messageProgram.reason}`)],
    ...unless(usesOldSelf !== true || uncorrelated === undefined, "rule", source,
      `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelated}`),
    ...unless(usesOldSelf !== false || optionalOldSelf === undefined, "optionalOldSelf", optionalOldSelf,
      "may not be set if oldSelf is not used in rule")
  ]
}

/** Validates the rules of a schema that is otherwise valid. `uncorrelated`: the list above it that has no keys. */
export const checkRules = (schema: CustomSchema, field: string, uncorrelated?: string): Causes =>
  allRules(schema).length === 0 ? [] : [
    ...rulesOf(schema).flatMap((rule, i) =>
      checkRule(schema, rule, `${field}.x-kubernetes-validations[${i}]`, uncorrelated)),
    ...partsOf(schema).flatMap(([place, one]) => checkRules(one, `${field}.${place}`,
      uncorrelated ?? (place === "items" && schema["x-kubernetes-list-type"] !== "map" ? field : undefined)))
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

/** A messageExpression that fails, or gives no single line, is ignored. */
const messageOf = (rule: Rule, self: unknown, oldSelf: unknown): string => {
  const { message } = programsOf(rule)
  const fallback = rule.message?.trim() || `failed rule: ${rule.rule.trim()}`
  try {
    const result = message?.type === "program" ? message.run(self, oldSelf) : ""
    const text = typeof result === "string" ? result.trim() : ""
    return text === "" || text.includes("\n") || text.length > message_max ? fallback : text
  } catch {
    return fallback
  }
}

const failureOf = ({ fieldPath = "", reason }: Rule, { path, schema, value }: Place, message: string): Cause => {
  const field = fieldAt(schema, fieldPath, path) || "<nil>"
  const isQuoted = schema.type !== "object" && schema.type !== "array"
  switch (reason) {
    case "FieldValueForbidden": return forbidden(field, message)
    case "FieldValueRequired": return required(field, message)
    case "FieldValueDuplicate":
      return isQuoted ? duplicate(field, value) : { reason, field, message: "Duplicate value" }
    default: return isQuoted ? invalidValue(field, value, message) : unfit(field, message)
  }
}

const evaluate = (place: Place): Causes => {
  const { isUnchanged, old, path, schema, value } = place
  if (rulesOf(schema).length === 0) return []
  const [self, before] = [toCel(schema, value), toCel(schema, old ?? undefined)]
  return rulesOf(schema).flatMap((rule) => {
    const { rule: program } = programsOf(rule)
    const isOptional = rule.optionalOldSelf === true
    if (program.type !== "program" || (program.usesOldSelf && before === undefined && !isOptional)) return []
    try {
      const holds = program.run(self, isOptional ? library().Optional.of(before) : before) === true
      return holds || (isUnchanged && !program.usesOldSelf) ? []
        : [failureOf(rule, place, messageOf(rule, self, before))]
    } catch (error) {
      const { message } = error as Error
      const what = message !== noOverload ? `${message} evaluating rule`
        : `'${message}': call arguments did not match a supported operator, function or macro signature for rule`
      return [invalidValue(path || "<nil>", schema.type ?? "", `${what}: ${(rule.message || rule.rule).trim()}`)]
    }
  })
}

/** The old item with the same keys. Only the items of a map list correspond to each other. */
const oldItems = ({ old, schema }: Place): (item: unknown) => unknown => {
  if (schema["x-kubernetes-list-type"] !== "map" || !Array.isArray(old)) return () => undefined
  const keyOf = (item: unknown): string => JSON.stringify(
    (schema["x-kubernetes-list-map-keys"] ?? []).map((key) => isRecord(item) ? ownValue(item, key) : null))
  const items = new Map(old.map((item: unknown) => [keyOf(item), item]))
  return (item) => items.get(keyOf(item))
}

const visit = (place: Place): Causes => {
  const { old, path, schema, value } = place
  if (value === null || value === undefined || allRules(schema).length === 0) return []
  const below = (part: CustomSchema | undefined, partPath: string, one: unknown, oldOne: unknown): Causes =>
    part === undefined || allRules(part).length === 0 ? [] : visit({ schema: part, path: partPath, value: one,
      old: oldOne, isUnchanged: place.isUnchanged || equal(one, oldOne) })
  const oldItem = oldItems(place)
  return [
    ...evaluate(place),
    ...(schema.allOf ?? []).flatMap((one) => visit({ ...place, schema: { type: schema.type ?? "", ...one } })),
    ...Array.isArray(value) ? value.flatMap((one, i) => below(schema.items, `${path}[${i}]`, one, oldItem(one)))
      : Object.entries(isRecord(value) ? value : {}).flatMap(([key, one]) =>
        below(fieldOf(schema, key), pathOf(schema, path, key), one, isRecord(old) ? ownValue(old, key) : undefined))
  ]
}

const isBlocking = ({ message, reason }: Cause): boolean => message.includes(" in body must be of type ")
  || ["FieldValueNotSupported", "FieldValueRequired", "FieldValueTooLong", "FieldValueTooMany"].includes(reason)

/** Adds the failed rules to `causes`, the object's other errors. `existing` is undefined for a new object. */
export const withRuleFailures = (
  schema: CustomSchema, causes: Causes, object: object, existing: object | undefined
): Causes => {
  if (allRules(schema).length === 0) return causes
  return [...causes, ...causes.some(isBlocking) ? [invalidValue("<nil>", null, "some validation rules were not checked "
    + "because the object was invalid; correct the existing errors to complete validation")]
    : visit({ schema, path: "", value: object, old: existing, isUnchanged: equal(object, existing) })]
}
