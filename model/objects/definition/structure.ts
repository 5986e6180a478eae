/**
 * Checks that the schema of a CustomResourceDefinition is structural.
 *
 * Source: apiextensions-apiserver pkg/apiserver/schema/{validation,complete}.go, v1.36.
 */
import { type Cause, type Causes, forbidden, invalidValue, required } from "#model/objects/causes.ts"
import { compiled, type CustomSchema } from "#model/objects/custom-schema.ts"
import { constraintsOf, isSet, mustBe, type Part, partsOf } from "#model/objects/definition/parts.ts"
import { equal } from "#model/objects/equality.ts"

const embedded = "x-kubernetes-embedded-resource"
const preserves = "x-kubernetes-preserve-unknown-fields"
const intOrString = "x-kubernetes-int-or-string"

/** What each keyword must be within allOf, anyOf, oneOf and not. */
const inConstraints = {
  empty: ["type", "title", "description", "x-kubernetes-list-map-keys", "x-kubernetes-validations"],
  undefined: ["additionalProperties", "default", "x-kubernetes-list-type", "x-kubernetes-map-type"],
  false: ["nullable", preserves, embedded, intOrString]
}

const checkPattern = ({ field, schema: { pattern } }: Part): Causes => {
  const expression = pattern === undefined ? undefined : compiled(pattern)
  if (typeof expression !== "string") return []
  return [invalidValue(`${field}.pattern`, pattern, `must be a valid regular expression, but isn't: ${expression}`)]
}

const checkConstraint = (part: Part): Causes => {
  const { field, schema } = part
  const causes = Object.entries(inConstraints).flatMap(([state, keywords]) =>
    keywords
      .filter((keyword) => isSet(schema, keyword))
      .map((keyword) => forbidden(`${field}.${keyword}`, `must be ${state} to be structural`))
  )
  if (schema.properties?.["metadata"] !== undefined) {
    causes.push(forbidden(`${field}.properties[metadata]`, "must not be specified in a nested context"))
  }
  return [...causes, ...checkPattern(part), ...[...partsOf(part), ...constraintsOf(part)].flatMap(checkConstraint)]
}

const withoutIntOrString = (schema: CustomSchema): CustomSchema =>
  equal(schema.anyOf, [{ type: "integer" }, { type: "string" }]) ? { ...schema, anyOf: [] } : schema

/** The alternatives of an int-or-string may have types, in the schema itself or in the first of its allOf. */
const checkConstraints = ({ field, schema }: Part): Causes => {
  const allOf = (schema.allOf ?? []).map((constraint, i) => (i === 0 ? withoutIntOrString(constraint) : constraint))
  return constraintsOf({ field, schema: { ...withoutIntOrString(schema), allOf } }).flatMap(checkConstraint)
}

/** A constraint may name only fields that the schema has. */
const checkCompleteness = (constraint: Part, subject: Part): Causes => [
  ...constraintsOf(constraint).flatMap((inner) => checkCompleteness(inner, subject)),
  ...partsOf(constraint).flatMap((inner) => {
    const field = subject.field + inner.field.slice(constraint.field.length)
    const declared = partsOf(subject).find((part) => part.field === field)
    return declared ? checkCompleteness(inner, declared) : [required(field, `because it is defined in ${inner.field}`)]
  })
]

const checkIdentity = ({ field, schema: { properties = {} } }: Part): Causes =>
  Object.entries({ apiVersion: "string", kind: "string", metadata: "object" })
    .filter(([name, type]) => properties[name] !== undefined && properties[name].type !== type)
    .map(([name, type]) =>
      invalidValue(`${field}.properties[${name}].type`, properties[name]!.type ?? "", `must be ${type}`)
    )

const checkEmbedded = (part: Part): Causes => {
  const { field, schema } = part
  const causes = [...mustBe(`${field}.type`, schema.type, "object", `${embedded} is true`), ...checkIdentity(part)]
  if (schema.additionalProperties !== undefined) {
    causes.push(forbidden(`${field}.additionalProperties`, `must not be used if ${embedded} is set`))
  }
  if (!schema[preserves] && schema.properties === undefined) {
    causes.push(required(`${field}.properties`, `must not be empty if ${embedded} is true without ${preserves}`))
  }
  return causes
}

const checkPart = (part: Part, place: string): Causes => {
  const { field, schema } = part
  const causes: Array<Cause> = [...checkPattern(part), ...checkConstraints(part)]
  if (schema.type === "array" && schema.items === undefined)
    causes.push(required(`${field}.items`, "must be specified"))
  if (schema[embedded]) causes.push(...checkEmbedded(part))
  else if (!schema.type && !schema[intOrString] && !schema[preserves])
    causes.push(required(`${field}.type`, `must not be empty ${place}`))
  for (const keyword of [preserves, embedded] as const) {
    if (schema[intOrString] && schema[keyword])
      causes.push(invalidValue(`${field}.${keyword}`, true, `must be false if ${intOrString} is true`))
  }
  return causes.concat(
    partsOf(part).flatMap((inner) =>
      checkPart(inner, inner.schema === schema.items ? "for specified array items" : "for specified object fields")
    )
  )
}

const constrainsOnlyNames = (metadata: CustomSchema = {}): boolean =>
  Object.keys(metadata).every((keyword) =>
    ["type", "default", "properties", "example", "externalDocs"].includes(keyword)
  ) && Object.keys(metadata.properties ?? {}).every((name) => name === "name" || name === "generateName")

export const checkStructure = (root: Part): Causes => {
  const {
    field,
    schema: { additionalProperties, properties, type = "object" }
  } = root
  const causes = [...checkPart(root, "at the root"), ...checkIdentity(root)]
  causes.push(...constraintsOf(root).flatMap((constraint) => checkCompleteness(constraint, root)))
  if (type !== "object") causes.push(invalidValue(`${field}.type`, type, "must be object at the root"))
  if (additionalProperties !== undefined)
    causes.push(forbidden(`${field}.additionalProperties`, "must not be used at the root"))
  if (!constrainsOnlyNames(properties?.["metadata"])) {
    causes.push(
      forbidden(
        `${field}.properties[metadata]`,
        "must not specify anything other than name and generateName, but metadata is implicitly specified"
      )
    )
  }
  return causes.toSorted((a, b) => (a.field < b.field ? -1 : 1))
}
