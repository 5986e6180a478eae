/**
 * The defaults, validation and status of a CustomResourceDefinition.
 *
 * Source: apiextensions-apiserver pkg/apis/apiextensions/{v1/defaults.go,validation}, pkg/apiserver/schema,
 * pkg/registry/customresourcedefinition, v1.36.
 */
import { type Causes, each, forbidden, immutable, invalidValue, oneOf, required, unfit } from "#model/objects/causes.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { compiled, type CustomSchema, isRecord } from "#model/objects/custom-schema.ts"
import type { ObjectMeta, Replace, Schemas } from "#model/objects/metadata.ts"
import { dnsLabel } from "#model/objects/names.ts"

export type Definition = Replace<
  Schemas["io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition"],
  { readonly metadata: ObjectMeta }>
export type Version = Definition["spec"]["versions"][number]

export const cleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io"

export const asDefinition = (object: object): Definition => object as Definition
export const isEstablished = ({ status }: Definition): boolean => hasCondition(status ?? {}, "Established")
export const storageVersionOf = ({ spec }: Definition): Version => spec.versions.find(({ storage }) => storage)!
export const schemaOf = ({ schema }: Version): CustomSchema => schema!.openAPIV3Schema as CustomSchema

export const defaultDefinition = (given: Definition): Definition => {
  const { kind } = given.spec.names
  return { ...given, spec: { conversion: { strategy: "None" }, ...given.spec,
    names: { singular: kind.toLowerCase(), listKind: `${kind}List`, ...given.spec.names } } }
}

/** Adds the storage version to status.storedVersions. */
export const withStoredVersion = (given: Definition): Definition => {
  const current = given.spec.versions.filter(({ storage }) => storage).map(({ name }) => name)
  const storedVersions = [...new Set([...given.status?.storedVersions ?? [], ...current])]
  return { ...given, status: { ...given.status, storedVersions } }
}

/** The definition after its first DELETE, which sets no grace period and keeps the generation. */
export const terminating = (given: Definition, deletionTimestamp: string): Definition => ({
  ...given, metadata: { ...given.metadata, deletionTimestamp,
    finalizers: [...new Set([...given.metadata.finalizers ?? [], cleanupFinalizer])] },
  status: { ...given.status, conditions: [...given.status?.conditions ?? [], {
    type: "Terminating", status: "True", lastTransitionTime: deletionTimestamp, reason: "InstanceDeletionPending",
    message: "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon" }] }
})

const types = ["array", "boolean", "integer", "number", "object", "string"]
const junctors = ["allOf", "anyOf", "oneOf"] as const

/** The decoder leaves schemas below `items` and `additionalProperties` as they are. */
const isRule = (given: unknown): boolean => isRecord(given) && typeof given["rule"] === "string"
  && ["message", "messageExpression", "reason", "fieldPath"].every((key) => typeof given[key] === "string"
    || given[key] === undefined)

/** Within allOf, anyOf, oneOf and not, a schema only constrains values and needs no type. */
const validateSchema = (given: unknown, field: string, isConstraint = false): Causes => {
  if (!isRecord(given)) return [forbidden(field, "must be a schema object")]
  const schema = given as CustomSchema
  const { additionalProperties: rest, items, pattern, properties = {}, type } = schema
  const lists = [schema.required, schema.enum, schema["x-kubernetes-list-map-keys"],
    ...junctors.map((key) => schema[key])]
  if (lists.some((one) => one !== undefined && !Array.isArray(one)) || !isRecord(properties)) {
    return [unfit(field,
      "required, enum, allOf, anyOf, oneOf and x-kubernetes-list-map-keys must be arrays, and properties an object")]
  }
  const { "x-kubernetes-validations": rules = [] } = schema
  if (!Array.isArray(rules) || !rules.every(isRule)) {
    return [unfit(`${field}.x-kubernetes-validations`, "must be a list of rules, whose fields are strings")]
  }
  const isUntyped = isConstraint || schema["x-kubernetes-int-or-string"] === true
    || schema["x-kubernetes-preserve-unknown-fields"] === true
  const expression = pattern === undefined ? undefined : compiled(pattern)
  return [
    ...(type !== undefined ? oneOf(`${field}.type`, type, types)
      : isUntyped ? [] : [required(`${field}.type`, "must not be empty for specified object fields")]),
    ...(typeof expression !== "string" ? []
      : [invalidValue(`${field}.pattern`, pattern, `must be a valid regular expression, but isn't: ${expression}`)]),
    ...(items !== undefined ? validateSchema(items, `${field}.items`, isConstraint)
      : type === "array" ? [required(`${field}.items`, "must be specified")] : []),
    ...(rest === undefined || typeof rest === "boolean" ? [] : validateSchema(rest, `${field}.additionalProperties`)),
    ...Object.entries(properties).flatMap(([key, one]) => validateSchema(one, `${field}.properties[${key}]`,
      isConstraint)),
    ...junctors.flatMap((key) => (schema[key] ?? []).flatMap((one, i) =>
      validateSchema(one, `${field}.${key}[${i}]`, true))),
    ...(schema.not === undefined ? [] : validateSchema(schema.not, `${field}.not`, true))
  ]
}

const validateVersion = ({ name, schema, subresources }: Version, field: string): Causes => {
  const { specReplicasPath = ".spec.", statusReplicasPath = ".status." } = subresources?.scale ?? {}
  return [
    ...each(`${field}.name`, name, dnsLabel(name)),
    ...(schema?.openAPIV3Schema === undefined ? [required(`${field}.schema.openAPIV3Schema`)]
      : validateSchema(schema.openAPIV3Schema, `${field}.schema.openAPIV3Schema`)),
    ...Object.entries({ spec: specReplicasPath, status: statusReplicasPath }).flatMap(([part, path]) =>
      path.startsWith(`.${part}.`) ? [] : [invalidValue(`${field}.subresources.scale.${part}ReplicasPath`, path,
        `should be a json path under .${part}`)])
  ]
}

const validateUpdate = ({ spec: { names, scope } }: Definition, { spec: before }: Definition): Causes => [
  ...(scope === before.scope ? [] : [invalidValue("spec.scope", scope, immutable)]),
  ...(names.kind === before.names.kind ? [] : [invalidValue("spec.names.kind", names.kind, immutable)])
]

export const validateDefinition = (definition: Definition, existing?: Definition): Causes => {
  const { metadata, spec: { conversion, group, names, scope, versions }, status } = definition
  const versionNames = versions.map(({ name }) => name)
  return [
    ...(metadata.name === `${names.plural}.${group}` ? []
      : [invalidValue("metadata.name", metadata.name, 'must be spec.names.plural+"."+spec.group')]),
    ...(group.includes(".") ? [] : [invalidValue("spec.group", group, "should be a domain with at least one dot")]),
    ...oneOf("spec.scope", scope, ["Cluster", "Namespaced"]),
    ...each("spec.names.plural", names.plural, dnsLabel(names.plural)),
    ...(names.kind === "" ? [required("spec.names.kind")] : []),
    ...oneOf("spec.conversion.strategy", conversion?.strategy, ["None", "Webhook"]),
    ...(versions.filter(({ storage }) => storage).length === 1 ? []
      : [unfit("spec.versions", "must have exactly one version marked as storage version")]),
    ...(new Set(versionNames).size === versions.length ? []
      : [unfit("spec.versions", "must contain unique version names")]),
    ...versions.flatMap((version, i) => validateVersion(version, `spec.versions[${i}]`)),
    ...(status?.storedVersions ?? []).flatMap((name, i) => versionNames.includes(name) ? []
      : [invalidValue(`status.storedVersions[${i}]`, name, "must appear in spec.versions")]),
    ...(existing === undefined ? [] : validateUpdate(definition, existing))
  ]
}
