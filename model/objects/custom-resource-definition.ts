/**
 * The validation of a CustomResourceDefinition.
 *
 * Source: apiextensions-apiserver pkg/apis/apiextensions/validation, pkg/apiserver/schema/validation.go, v1.36.
 * Deviates: A custom kind may not have the name of a simulated built-in kind, such as Service, because components
 * recognise those by their kind alone.
 */
import { kinds } from "#model/kinds.ts"
import { type Causes, each, forbidden, invalidValue, oneOf, required, unfit } from "#model/objects/causes.ts"
import { compiled, type CustomSchema, isRecord } from "#model/objects/custom-schema.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel } from "#model/objects/names.ts"

export type Definition = Schemas["io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition"]

const types = ["array", "boolean", "integer", "number", "object", "string"]

const validateSchema = (given: unknown, field: string): Causes => {
  if (!isRecord(given)) return [forbidden(field, "must be a schema object")]
  const schema = given as CustomSchema
  const { additionalProperties: rest, items, pattern, properties = {}, type } = schema
  const lists = [schema.required, schema.enum, schema["x-kubernetes-list-map-keys"]]
  if (lists.some((one) => one !== undefined && !Array.isArray(one)) || !isRecord(properties)) {
    return [unfit(field, "required, enum and x-kubernetes-list-map-keys must be arrays, and properties an object")]
  }
  const isUntyped = schema["x-kubernetes-int-or-string"] === true
    || schema["x-kubernetes-preserve-unknown-fields"] === true
  const expression = pattern === undefined ? undefined : compiled(pattern)
  return [
    ...(type !== undefined ? oneOf(`${field}.type`, type, types)
      : isUntyped ? [] : [required(`${field}.type`, "must not be empty for specified object fields")]),
    ...(typeof expression !== "string" ? []
      : [invalidValue(`${field}.pattern`, pattern, `must be a valid regular expression, but isn't: ${expression}`)]),
    ...(items !== undefined ? validateSchema(items, `${field}.items`)
      : type === "array" ? [required(`${field}.items`, "must be specified")] : []),
    ...(rest === undefined || typeof rest === "boolean" ? [] : validateSchema(rest, `${field}.additionalProperties`)),
    ...Object.entries(properties).flatMap(([key, one]) => validateSchema(one, `${field}.properties[${key}]`))
  ]
}

export const validateDefinition = ({ metadata, spec: { group, names, scope, versions } }: Definition): Causes => [
  ...(metadata?.name === `${names.plural}.${group}` ? []
    : [invalidValue("metadata.name", metadata?.name, 'must be spec.names.plural+"."+spec.group')]),
  ...(group.includes(".") ? [] : [invalidValue("spec.group", group, "should be a domain with at least one dot")]),
  ...oneOf("spec.scope", scope, ["Cluster", "Namespaced"]),
  ...each("spec.names.plural", names.plural, dnsLabel(names.plural)),
  ...(names.kind === "" ? [required("spec.names.kind")] : []),
  ...(Object.values(kinds).some(({ kind }) => kind === names.kind)
    ? [forbidden("spec.names.kind", `Plimsoll cannot serve a custom kind named as the built-in ${names.kind}`)] : []),
  ...(versions.filter(({ storage }) => storage).length === 1 ? []
    : [unfit("spec.versions", "must have exactly one version marked as storage version")]),
  ...versions.flatMap(({ name, schema }, i) => {
    const field = `spec.versions[${i}].schema.openAPIV3Schema`
    return [...each(`spec.versions[${i}].name`, name, dnsLabel(name)),
      ...(schema?.openAPIV3Schema === undefined ? [required(field)] : validateSchema(schema.openAPIV3Schema, field))]
  })
]
