/**
 * Validates the keywords, list types and defaults in the schema of a CustomResourceDefinition.
 *
 * Source: apiextensions-apiserver pkg/apis/apiextensions/validation, pkg/apiserver/schema/defaulting, v1.36.
 */
import { type Cause, type Causes, forbidden, invalidValue, oneOf, required, unfit } from "#model/objects/causes.ts"
import { embeddedTypeErrors, identityFields, normalized, validateKeywords } from "#model/objects/custom-schema.ts"
import { allParts, isSet, mustBe, type Part, partsOf } from "#model/objects/definition/parts.ts"
import { checkStructure } from "#model/objects/definition/structure.ts"
import { ownValue } from "#model/objects/own.ts"

const types = ["array", "boolean", "integer", "number", "object", "string"]
const listType = "x-kubernetes-list-type"
const mapType = "x-kubernetes-map-type"
const mapKeys = "x-kubernetes-list-map-keys"
const preserves = "x-kubernetes-preserve-unknown-fields"

/** With one of these errors, Kubernetes does not check the structure. */
const checkSupport = ({ field, schema }: Part): Causes => {
  const causes = ["id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"]
    .filter((keyword) => isSet(schema, keyword))
    .map((keyword) => forbidden(`${field}.${keyword}`, `${keyword} is not supported`))
  if (Array.isArray(schema.items))
    causes.push(forbidden(`${field}.items`, "items must be a schema object and not an array"))
  if (schema[preserves] === false)
    causes.push(invalidValue(`${field}.${preserves}`, false, "must be true or undefined"))
  return causes
}

const checkSet = ({ field, schema: { items = {} } }: Part): Causes => {
  const notAtomic = (keyword: string): Causes => [
    invalidValue(`${field}.items.${keyword}`, items[listType], `must be atomic as item of a list with ${listType}=set`)
  ]
  if (items.type === "array" && (items[listType] ?? "atomic") !== "atomic") return notAtomic(listType)
  return items.type === "object" && items[mapType] !== "atomic" ? notAtomic(mapType) : []
}

const checkMapList = ({ field, schema: { items, [mapKeys]: keys = [] } }: Part): Causes => {
  const causes: Array<Cause> =
    keys.length > 0 ? [] : [required(`${field}.${mapKeys}`, `must not be empty if ${listType} is map`)]
  const inMap = `if parent array's ${listType} is map`
  if (items === undefined) return [...causes, required(`${field}.items`, `must have a schema if ${listType} is map`)]
  if (items.type !== "object")
    return [...causes, invalidValue(`${field}.items.type`, items.type ?? "", `must be object ${inMap}`)]
  if (new Set(keys).size < keys.length)
    causes.push(invalidValue(`${field}.${mapKeys}`, keys, "must not contain duplicate entries"))
  for (const key of keys) {
    const property = ownValue(items.properties, key)
    if (property === undefined) {
      causes.push(invalidValue(`${field}.${mapKeys}`, keys, "entries must all be names of item properties"))
      continue
    }
    const at = `${field}.items.properties[${key}]`
    const lead = `this property is in ${mapKeys}, so it`
    if (property.type === "array" || property.type === "object")
      causes.push(invalidValue(`${at}.type`, items.type, `must be a scalar type ${inMap}`))
    if (property.default === undefined && !items.required?.includes(key)) {
      causes.push(required(`${at}.default`, `${lead} must have a default or be a required property`))
    }
    if (property.nullable) causes.push(forbidden(`${at}.nullable`, `${lead} cannot be nullable`))
  }
  return causes
}

const checkListType = (part: Part): Causes => {
  const { field, schema } = part
  const type = schema[listType]
  const causes = [...oneOf(`${field}.${listType}`, type, ["atomic", "set", "map"])]
  if (type !== undefined) causes.push(...mustBe(`${field}.type`, schema.type, "array", `${listType} is specified`))
  if (schema[mapKeys] !== undefined)
    causes.push(...mustBe(`${field}.${listType}`, type, "map", `${mapKeys} is non-empty`))
  if (type !== "set" && type !== "map") return causes
  if (schema.items?.nullable)
    causes.push(forbidden(`${field}.items.nullable`, `cannot be nullable when ${listType} is ${type}`))
  return causes.concat(type === "set" ? checkSet(part) : checkMapList(part))
}

const checkKeywords = (part: Part): Causes => {
  const { field, schema } = part
  const causes = [...oneOf(`${field}.type`, schema.type, types)]
  if (isSet(schema, "uniqueItems")) {
    causes.push(
      forbidden(
        `${field}.uniqueItems`,
        "uniqueItems cannot be set to true since the runtime complexity becomes quadratic"
      )
    )
  }
  if (schema.properties !== undefined && (schema.additionalProperties ?? true) !== true) {
    causes.push(forbidden(`${field}.additionalProperties`, "additionalProperties and properties are mutual exclusive"))
  }
  if (schema[mapType] !== undefined)
    causes.push(...mustBe(`${field}.type`, schema.type, "object", `${mapType} is specified`))
  return [...causes, ...oneOf(`${field}.${mapType}`, schema[mapType], ["atomic", "granular"]), ...checkListType(part)]
}

/** The schemas whose default Kubernetes checks, which excludes those below additionalProperties. */
export const defaultedParts = (part: Part): ReadonlyArray<Part> => [
  ...(part.schema.default === undefined ? [] : [part]),
  ...partsOf(part)
    .filter(({ schema }) => schema !== part.schema.additionalProperties)
    .flatMap(defaultedParts)
]

const checkDefault = ({ field, schema }: Part): Causes => {
  const at = `${field}.default`
  const unknown: Array<string> = []
  // The fields of metadata need no schema.
  if (!field.includes("[metadata]")) normalized(schema, schema.default, unknown, at)
  return [
    ...(unknown.length === 0 ? [] : [invalidValue(at, schema.default, "must not have unknown fields")]),
    ...embeddedTypeErrors(schema, schema.default, at),
    ...validateKeywords(schema, schema.default, "").map((cause) => ({
      ...cause,
      field: cause.field === "" || cause.field === "<nil>" ? at : `${at}.${cause.field}`
    }))
  ]
}

/** The status subresource validates the status alone, which would lose these. */
const notAtRootWithStatus = [
  "default",
  "enum",
  "maxProperties",
  "minProperties",
  "allOf",
  "oneOf",
  "anyOf",
  "not",
  "additionalProperties",
  "nullable",
  "x-kubernetes-embedded-resource",
  "x-kubernetes-int-or-string",
  listType,
  mapKeys,
  mapType
]

const checkRoot = ({ field, schema }: Part, hasStatus: boolean): Causes => {
  const causes = identityFields.flatMap((name) =>
    defaultedParts({ schema: schema.properties?.[name] ?? {}, field: `${field}.properties[${name}]` }).map((part) =>
      forbidden(`${part.field}.default`, `must not be set in top-level ${name}`)
    )
  )
  const keyword = notAtRootWithStatus.find((candidate) => isSet(schema, candidate))
  if (hasStatus && keyword !== undefined) {
    causes.push(
      unfit(field, `${keyword} is not allowed at the root of the schema if the status subresource is enabled`)
    )
  }
  if (schema.nullable) causes.push(forbidden(`${field}.nullable`, "nullable cannot be true at the root"))
  return causes
}

export const validateSchema = (root: Part, hasStatus: boolean): Causes => {
  const parts = allParts(root)
  let causes: Causes = parts.flatMap(checkSupport)
  if (causes.length === 0 && parts.some(({ schema }) => isSet(schema, "$schema"))) {
    causes = [invalidValue(root.field, "", "OpenAPIV3Schema 'schema' is not supported")]
  }
  if (causes.length === 0) causes = checkStructure(root)
  if (causes.length === 0) causes = defaultedParts(root).flatMap(checkDefault)
  return [...checkRoot(root, hasStatus), ...causes, ...parts.flatMap(checkKeywords)]
}
