/**
 * Prunes, defaults and validates a custom object by the structural schema of its CustomResourceDefinition.
 * impl/api-server/cel/rules.ts evaluates the CEL rules.
 *
 * Source: apiextensions-apiserver pkg/apiserver/schema/{pruning,defaulting,listtype}, pkg/apiserver/validation, v1.36.
 */
import { RE2JS } from "re2js"
import { type Cause, type Causes, duplicate, invalidValue, required, tooLong, tooMany } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { approximated } from "#model/objects/large-integers.ts"
import { ownValue } from "#model/objects/own.ts"
import { hasFormat } from "#model/objects/string-formats.ts"
import { checkKind } from "#model/objects/definition/names.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { pathSegment } from "#model/objects/names.ts"
import { isRecord } from "#model/objects/record.ts"

type Bound =
  | "minimum"
  | "maximum"
  | "minLength"
  | "maxLength"
  | "minItems"
  | "maxItems"
  | "multipleOf"
  | "minProperties"
  | "maxProperties"
type Flag =
  | "nullable"
  | "exclusiveMinimum"
  | "exclusiveMaximum"
  | "x-kubernetes-int-or-string"
  | "x-kubernetes-preserve-unknown-fields"
  | "x-kubernetes-embedded-resource"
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
  readonly "x-kubernetes-map-type"?: string
  readonly "x-kubernetes-list-type"?: string
  readonly "x-kubernetes-list-map-keys"?: ReadonlyArray<string>
  readonly "x-kubernetes-validations"?: ReadonlyArray<Rule>
}
type Fields = Readonly<Record<string, unknown>>

const anything: CustomSchema = { "x-kubernetes-preserve-unknown-fields": true, nullable: true }
export const fieldOf = (
  { additionalProperties: rest, properties }: CustomSchema,
  key: string
): CustomSchema | undefined =>
  ownValue(properties, key) ?? (rest === true ? anything : rest === false ? undefined : rest)
export const child = (path: string, key: string): string => (path === "" ? key : `${path}.${key}`)
export const identityFields: ReadonlyArray<string> = ["apiVersion", "kind", "metadata"]
const preserves = "x-kubernetes-preserve-unknown-fields"

export interface NormalizeOptions {
  readonly skipsDefaults?: boolean
  /** Decodes the metadata of the object, and of the objects that it embeds. */
  readonly metadata?: (given: unknown, path: string) => unknown
}

/** Drops unknown fields, whose paths are added to `unknown`, and forbidden nulls, and fills in the defaults. */
export const normalized = (
  schema: CustomSchema,
  value: unknown,
  unknown: Array<string>,
  path = "",
  options: NormalizeOptions = {}
): unknown => {
  const isAbsent = value === undefined || (value === null && schema.nullable !== true)
  if (isAbsent)
    return options.skipsDefaults || (schema.default ?? null) === null
      ? undefined
      : normalized(schema, schema.default, [], path, options)
  if (Array.isArray(value) && schema.items !== undefined) {
    const items = schema[preserves] ? { ...schema.items, [preserves]: true } : schema.items
    return value.map((item, i) => normalized(items, item, unknown, `${path}[${i}]`, options) ?? null)
  }
  if (!isRecord(value) || (schema.type ?? "object") !== "object") return value
  const isResource = path === "" || schema["x-kubernetes-embedded-resource"] === true
  const fieldAt = (key: string): unknown => {
    const given = ownValue(value, key)
    if (given !== undefined && isResource && identityFields.includes(key)) {
      return key === "metadata" && options.metadata ? options.metadata(given, child(path, key)) : given
    }
    const own = fieldOf(schema, key)
    if (own !== undefined) return normalized(own, given, unknown, child(path, key), options)
    if (schema[preserves] === true) return given
    unknown.push(child(path, key))
    return undefined
  }
  const keys = Object.keys({ ...value, ...schema.properties })
  return Object.fromEntries(keys.map((key) => [key, fieldAt(key)]).filter(([, field]) => field !== undefined))
}

const patterns = new Map<string, RE2JS>()
const patterns_max = 1_000

/** The compiled pattern, or the reason why it is invalid. */
export const compiled = (pattern: string): RE2JS | string => {
  if (patterns.size > patterns_max) patterns.clear()
  try {
    if (!patterns.has(pattern)) patterns.set(pattern, RE2JS.compile(pattern))
    return patterns.get(pattern)!
  } catch (error) {
    return (error as Error).message
  }
}
const matches = (pattern: string, text: string): boolean => {
  const expression = compiled(pattern)
  return typeof expression === "string" || expression.matcher(text).find()
}

const typeOf = (value: unknown): string =>
  value === null ? "null" : Array.isArray(value) ? "array" : Number.isInteger(value) ? "integer" : typeof value
const inBody = (path: string, value: unknown, detail: string): Causes => [
  invalidValue(path, value, `${path} in body ${detail}`)
]

const notOfType = (path: string, type: string, found: string): Causes =>
  inBody(path, found, `must be of type ${type}: ${JSON.stringify(found)}`).map((cause) => ({
    ...cause,
    reason: "FieldValueTypeInvalid"
  }))

const validateNumber = (schema: CustomSchema, value: number, path: string): Causes => {
  const { exclusiveMaximum = false, exclusiveMinimum = false, maximum = Infinity, minimum = -Infinity } = schema
  if (schema.type === "integer" && schema.format === "int32" && (value | 0) !== value) {
    return [invalidValue("<nil>", "", `Checked value must be of type integer with format int32 in ${path}`)]
  }
  const quotient = schema.multipleOf === undefined ? 0 : value / schema.multipleOf
  if (Math.abs(quotient - Math.round(quotient)) > 1e-9) {
    return inBody(path, value, `should be a multiple of ${schema.multipleOf}`)
  }
  if (value < minimum || (exclusiveMinimum && value === minimum)) {
    return inBody(path, value, `should be greater than ${exclusiveMinimum ? "" : "or equal to "}${minimum}`)
  }
  return value > maximum || (exclusiveMaximum && value === maximum)
    ? inBody(path, value, `should be less than ${exclusiveMaximum ? "" : "or equal to "}${maximum}`)
    : []
}

const validateText = (schema: CustomSchema, value: string, path: string): Causes => {
  const { format = "", maxLength = Infinity, minLength = 0, pattern } = schema
  const { length } = Array.from(value)
  if (length > maxLength) return [tooLong(path, maxLength)]
  if (length < minLength) return inBody(path, value, `should be at least ${minLength} chars long`)
  if (!hasFormat(format, value)) return notOfType(path, format, value)
  return pattern === undefined || matches(pattern, value) ? [] : inBody(path, value, `should match '${pattern}'`)
}

/** What identifies an item of a map list. */
const keysOf = (list: CustomSchema, item: unknown): unknown =>
  !isRecord(item)
    ? item
    : Object.fromEntries((list["x-kubernetes-list-map-keys"] ?? []).map((key) => [key, ownValue(item, key)]))

/** Finds the old item with the same keys. Only the items of a map list correspond to each other. */
export const oldItems = (list: CustomSchema, old: unknown): ((item: unknown) => unknown) => {
  if (list["x-kubernetes-list-type"] !== "map" || !Array.isArray(old)) return () => undefined
  const items = new Map(old.map((item: unknown) => [JSON.stringify(keysOf(list, item)), item]))
  return (item) => items.get(JSON.stringify(keysOf(list, item)))
}

const validateList = (schema: CustomSchema, value: ReadonlyArray<unknown>, path: string, old: unknown): Causes => {
  const { items = anything, maxItems = Infinity, minItems = 0 } = schema
  const oldItem = oldItems(schema, old)
  return [
    ...(value.length > maxItems ? [tooMany(path, value.length, maxItems)] : []),
    ...(value.length < minItems ? inBody(path, value.length, `should have at least ${minItems} items`) : []),
    ...value.flatMap((item, i) => validateKeywords(items, item, `${path}[${i}]`, oldItem(item)))
  ]
}

const validateFields = (schema: CustomSchema, value: Fields, path: string, old: unknown): Causes => {
  const { maxProperties = Infinity, minProperties = 0 } = schema
  const { length } = Object.keys(value)
  return [
    ...(length > maxProperties ? [tooMany(path, length, maxProperties)] : []),
    ...(length < minProperties ? inBody(path, length, `should have at least ${minProperties} properties`) : []),
    ...(schema.required ?? []).filter((key) => !Object.hasOwn(value, key)).map((key) => required(child(path, key))),
    ...Object.entries(value).flatMap(([key, field]) => {
      const own = fieldOf(schema, key)
      return own === undefined
        ? []
        : validateKeywords(own, field, child(path, key), isRecord(old) ? ownValue(old, key) : undefined)
    })
  ]
}

/** If no alternative is valid, the errors of the nearest are reported too. */
const validateJunctors = ({ allOf = [], anyOf, not, oneOf }: CustomSchema, value: unknown, path: string): Causes => {
  const resultsOf = (schemas: ReadonlyArray<CustomSchema> = []): ReadonlyArray<Causes> =>
    schemas.map((schema) => validateKeywords(schema, value, path)).toSorted((a, b) => a.length - b.length)
  const causes: Array<Cause> = []
  const report = (rule: string, details: Causes = []): void =>
    void causes.push(invalidValue("<nil>", "", `"${path}" must ${rule}`), ...details)
  const [ofAny = []] = resultsOf(anyOf)
  if (ofAny.length > 0) report("validate at least one schema (anyOf)", ofAny)
  const ofOne = resultsOf(oneOf)
  const valid = ofOne.filter((result) => result.length === 0).length
  if (ofOne.length > 0 && valid !== 1) {
    const found = valid === 0 ? "none valid" : `${valid} valid alternatives`
    report(`validate one and only one schema (oneOf). Found ${found}`, ofOne[0])
  }
  const ofAll = resultsOf(allOf)
  if (ofAll.flat().length > 0) {
    report(`validate all the schemas (allOf)${ofAll[0]!.length > 0 ? ". None validated" : ""}`, ofAll.flat())
  }
  if (not !== undefined && validateKeywords(not, value, path).length === 0) report("not validate the schema (not)")
  return causes
}

const validateByType = (schema: CustomSchema, value: unknown, path: string, old: unknown): Causes => {
  if (typeof value === "number") return validateNumber(schema, value, path)
  if (typeof value === "string") return validateText(schema, value, path)
  if (Array.isArray(value)) return validateList(schema, value, path, old)
  return isRecord(value) ? validateFields(schema, value, path, old) : []
}

/** Checks OpenAPI's keywords. An update may keep an invalid value (ratcheting); `old` is the stored one. */
export const validateKeywords = (schema: CustomSchema, value: unknown, path: string, old?: unknown): Causes => {
  if ((value === null && schema.nullable === true) || equal(value, old)) return []
  const actual = typeOf(approximated(value))
  const types = schema["x-kubernetes-int-or-string"] === true ? ["integer", "string"] : [schema.type ?? actual]
  if (!types.includes(actual) && !(actual === "integer" && schema.type === "number")) {
    return notOfType(path, types.join(","), actual)
  }
  if (schema.enum?.some((one) => equal(one, value)) === false) {
    const supported = schema.enum.map((one) => JSON.stringify(one)).join(", ")
    return [
      {
        reason: "FieldValueNotSupported",
        field: path,
        message: `Unsupported value: ${JSON.stringify(value)}: supported values: ${supported}`
      }
    ]
  }
  return [...validateJunctors(schema, value, path), ...validateByType(schema, approximated(value), path, old)]
}

type Check = (schema: CustomSchema, value: unknown, path: string) => Causes

/** The path of a field, or of a map's entry. */
export const pathOf = ({ properties }: CustomSchema, path: string, key: string): string =>
  ownValue(properties, key) === undefined ? `${path}[${key}]` : child(path, key)

const atEveryDepth = (check: Check): Check => {
  const visit = (schema: CustomSchema | undefined, value: unknown, path: string): Causes => {
    if (schema === undefined || typeof value !== "object" || value === null) return []
    const below = Object.entries(value).flatMap(([key, inner]) =>
      visit(Array.isArray(value) ? schema.items : fieldOf(schema, key), inner, pathOf(schema, path, key))
    )
    return [...check(schema, value, path), ...below]
  }
  return visit
}

const duplicatesIn = atEveryDepth((schema, value, path) => {
  const type = schema["x-kubernetes-list-type"] ?? "atomic"
  if (type === "atomic" || !Array.isArray(value)) return []
  const keys = type === "set" ? value : value.map((item) => keysOf(schema, item))
  return keys.flatMap((key, i) =>
    keys.findIndex((other) => equal(other, key)) < i ? [duplicate(`${path}[${i}]`, key)] : []
  )
})

/** An object that has a duplicate in any list may get more. */
export const newDuplicates = (schema: CustomSchema, value: unknown, old: unknown, path = ""): Causes => {
  const causes = duplicatesIn(schema, value, path)
  return causes.length > 0 && duplicatesIn(schema, old, path).length > 0 ? [] : causes
}

const checkTypeField = (object: Fields, name: "apiVersion" | "kind"): Causes => {
  const value = object[name]
  if (value === undefined) return [required(name)]
  if (typeof value !== "string") return [invalidValue(name, value, "must be a string")]
  if (value === "") return [invalidValue(name, value, "must not be empty")]
  if (name === "kind") return checkKind(name, value)
  return value.split("/").length > 2 ? [invalidValue(name, value, `unexpected GroupVersion string: ${value}`)] : []
}

const inEmbedded = (check: (object: Fields) => Causes): Check =>
  atEveryDepth((schema, value, path) => {
    if (schema["x-kubernetes-embedded-resource"] !== true || !isRecord(value)) return []
    return check(value).map((cause) => ({ ...cause, field: child(path, cause.field) }))
  })

export const embeddedTypeErrors = inEmbedded((object) => [
  ...checkTypeField(object, "apiVersion"),
  ...checkTypeField(object, "kind")
])

/** The metadata must have been decoded. An embedded object needs no name. */
const embeddedMetadataErrors = inEmbedded((object) => {
  const metadata = { name: "unnamed", namespace: "", ...(object["metadata"] as object) }
  return validateMeta(metadata, metadata.namespace !== "", pathSegment)
})

/** `old` is the value that an update replaces. */
export const validateValue = (schema: CustomSchema, value: unknown, path = "", old?: unknown): Causes => [
  ...validateKeywords(schema, value, path, old),
  ...embeddedTypeErrors(schema, value, path),
  ...embeddedMetadataErrors(schema, value, path),
  ...newDuplicates(schema, value, old, path)
]
