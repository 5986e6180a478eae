/**
 * Prunes, defaults and validates a custom object by the structural schema of its CustomResourceDefinition.
 * impl/api-server/cel/rules.ts evaluates the CEL rules.
 *
 * Source: apiextensions-apiserver pkg/apiserver/schema/{pruning,defaulting,listtype}, pkg/apiserver/validation, v1.36.
 */
import { RE2JS } from "re2js"
import { type Causes, duplicate, invalidValue, required, tooLong, tooMany } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { hasFormat } from "#model/objects/string-formats.ts"

type Bound = "minimum" | "maximum" | "minLength" | "maxLength" | "minItems" | "maxItems" | "multipleOf"
  | "minProperties" | "maxProperties"
type Flag = "nullable" | "exclusiveMinimum" | "exclusiveMaximum" | "x-kubernetes-int-or-string"
  | "x-kubernetes-preserve-unknown-fields" | "x-kubernetes-embedded-resource"
export interface Rule {
  readonly rule: string
  readonly message?: string
  readonly messageExpression?: string
  readonly reason?: string
  readonly fieldPath?: string
  readonly optionalOldSelf?: boolean
}
export interface CustomSchema extends Readonly<Partial<Record<Bound, number> & Record<Flag, boolean>>> {
  readonly type?: string
  readonly properties?: Readonly<Record<string, CustomSchema>>
  readonly additionalProperties?: CustomSchema | boolean
  readonly items?: CustomSchema
  readonly required?: ReadonlyArray<string>
  readonly default?: unknown
  readonly enum?: ReadonlyArray<unknown>
  readonly pattern?: string
  readonly format?: string
  readonly allOf?: ReadonlyArray<CustomSchema>
  readonly anyOf?: ReadonlyArray<CustomSchema>
  readonly oneOf?: ReadonlyArray<CustomSchema>
  readonly not?: CustomSchema
  readonly "x-kubernetes-list-type"?: string
  readonly "x-kubernetes-list-map-keys"?: ReadonlyArray<string>
  readonly "x-kubernetes-validations"?: ReadonlyArray<Rule>
}
type Fields = Readonly<Record<string, unknown>>

export const isRecord = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value)
const anything: CustomSchema = { "x-kubernetes-preserve-unknown-fields": true, nullable: true }
export const fieldOf = (
  { additionalProperties: rest, properties }: CustomSchema, key: string
): CustomSchema | undefined =>
  ownValue(properties, key) ?? (rest === true ? anything : rest === false ? undefined : rest)
export const child = (path: string, key: string): string => path === "" ? key : `${path}.${key}`
const identity = ["apiVersion", "kind", "metadata"]

/** Drops unknown fields, whose paths are added to `unknown`, and forbidden nulls, and fills in the defaults. */
export const normalized = (schema: CustomSchema, value: unknown, unknown: Array<string>, path = ""): unknown => {
  const { items } = schema
  if (Array.isArray(value) && items !== undefined) {
    return value.map((one, i) => normalized(items, one, unknown, `${path}[${i}]`))
  }
  if (!isRecord(value) || (schema.type ?? "object") !== "object") return value
  const isResource = path === "" || schema["x-kubernetes-embedded-resource"] === true
  const fields = new Map<string, unknown>()
  for (const [key, given] of Object.entries(value)) {
    const own = fieldOf(schema, key)
    if (isResource && identity.includes(key)) fields.set(key, given)
    else if (own === undefined) {
      if (schema["x-kubernetes-preserve-unknown-fields"] === true) fields.set(key, given)
      else unknown.push(child(path, key))
    } else if (given !== null || own.nullable === true) {
      fields.set(key, normalized(own, given, unknown, child(path, key)))
    }
  }
  for (const [key, own] of Object.entries(schema.properties ?? {})) {
    if (!fields.has(key) && own.default !== undefined) fields.set(key, normalized(own, own.default, [], key))
  }
  return Object.fromEntries(fields)
}

/** The compiled pattern, or the reason why it is invalid. */
export const compiled = (pattern: string): RE2JS | string => {
  try {
    return RE2JS.compile(pattern)
  } catch (error) {
    return (error as Error).message
  }
}
const matches = (pattern: string, text: string): boolean => {
  const expression = compiled(pattern)
  return typeof expression === "string" || expression.matcher(text).find()
}

const typeOf = (value: unknown): string => value === null ? "null" : Array.isArray(value) ? "array"
  : Number.isInteger(value) ? "integer" : typeof value
const inBody = (path: string, value: unknown, detail: string): Causes =>
  [invalidValue(path, value, `${path} in body ${detail}`)]

const validateNumber = (schema: CustomSchema, value: number, path: string): Causes => {
  const { exclusiveMaximum = false, exclusiveMinimum = false, maximum = Infinity, minimum = -Infinity } = schema
  const quotient = schema.multipleOf === undefined ? 0 : value / schema.multipleOf
  if (Math.abs(quotient - Math.round(quotient)) > 1e-9) {
    return inBody(path, value, `should be a multiple of ${schema.multipleOf}`)
  }
  if (value < minimum || (exclusiveMinimum && value === minimum)) {
    return inBody(path, value, `should be greater than ${exclusiveMinimum ? "" : "or equal to "}${minimum}`)
  }
  return value > maximum || (exclusiveMaximum && value === maximum)
    ? inBody(path, value, `should be less than ${exclusiveMaximum ? "" : "or equal to "}${maximum}`) : []
}

const validateText = (schema: CustomSchema, value: string, path: string): Causes => {
  const { format = "", maxLength = Infinity, minLength = 0, pattern } = schema
  const { length } = Array.from(value)
  if (length > maxLength) return [tooLong(path, maxLength)]
  if (length < minLength) return inBody(path, value, `should be at least ${minLength} chars long`)
  if (!hasFormat(format, value)) return inBody(path, value, `must be of type ${format}: "${value}"`)
  return pattern === undefined || matches(pattern, value) ? [] : inBody(path, value, `should match '${pattern}'`)
}

const validateList = (schema: CustomSchema, value: ReadonlyArray<unknown>, path: string): Causes => {
  const { items = anything, maxItems = Infinity, minItems = 0, "x-kubernetes-list-type": type } = schema
  const keys = type === "set" ? value : type !== "map" ? [] : value.map((one) => !isRecord(one) ? one
    : Object.fromEntries((schema["x-kubernetes-list-map-keys"] ?? []).map((key) => [key, ownValue(one, key)])))
  return [
    ...(value.length > maxItems ? [tooMany(path, value.length, maxItems)] : []),
    ...(value.length < minItems ? inBody(path, value.length, `should have at least ${minItems} items`) : []),
    ...value.flatMap((one, i) => validateValue(items, one, `${path}[${i}]`)),
    ...keys.flatMap((key, i) => keys.findIndex((one) => equal(one, key)) < i ? [duplicate(`${path}[${i}]`, key)] : [])
  ]
}

const validateFields = (schema: CustomSchema, value: Fields, path: string): Causes => {
  const { maxProperties = Infinity, minProperties = 0 } = schema
  const { length } = Object.keys(value)
  return [
    ...(length > maxProperties ? [tooMany(path, length, maxProperties)] : []),
    ...(length < minProperties ? inBody(path, length, `should have at least ${minProperties} properties`) : []),
    ...(schema.required ?? []).filter((key) => !Object.hasOwn(value, key)).map((key) => required(child(path, key))),
    ...Object.entries(value).flatMap(([key, one]) => {
      const own = fieldOf(schema, key)
      return own === undefined ? [] : validateValue(own, one, child(path, key))
    })
  ]
}

const validateJunctors = ({ allOf = [], anyOf, not, oneOf }: CustomSchema, value: unknown, path: string): Causes => {
  const isValid = (one: CustomSchema): boolean => validateValue(one, value, path).length === 0
  const valid = oneOf?.filter(isValid).length ?? 1
  const ofAll = allOf.flatMap((one) => validateValue(one, value, path))
  const failures = [
    ...(anyOf?.some(isValid) === false ? ["must validate at least one schema (anyOf)"] : []),
    ...(valid === 1 ? [] : [`must validate one and only one schema (oneOf). Found ${
      valid === 0 ? "none valid" : `${valid} valid alternatives`}`]),
    ...(ofAll.length > 0 ? ["must validate all the schemas (allOf)"] : []),
    ...(not !== undefined && isValid(not) ? ["must not validate the schema (not)"] : [])
  ]
  return [...failures.map((failure) => invalidValue("<nil>", "", `"${path}" ${failure}`)), ...ofAll]
}

export const validateValue = (schema: CustomSchema, value: unknown, path = ""): Causes => {
  if (value === null && schema.nullable === true) return []
  const actual = typeOf(value)
  const types = schema["x-kubernetes-int-or-string"] === true ? ["integer", "string"] : [schema.type ?? actual]
  if (!types.includes(actual) && !(actual === "integer" && schema.type === "number")) {
    return inBody(path, actual, `must be of type ${types.join(",")}: "${actual}"`)
  }
  if (schema.enum?.some((one) => equal(one, value)) === false) {
    const supported = schema.enum.map((one) => JSON.stringify(one)).join(", ")
    return [{ reason: "FieldValueNotSupported", field: path,
      message: `Unsupported value: ${JSON.stringify(value)}: supported values: ${supported}` }]
  }
  const own = typeof value === "number" ? validateNumber(schema, value, path)
    : typeof value === "string" ? validateText(schema, value, path)
    : Array.isArray(value) ? validateList(schema, value, path)
    : isRecord(value) ? validateFields(schema, value, path) : []
  return [...validateJunctors(schema, value, path), ...own]
}
