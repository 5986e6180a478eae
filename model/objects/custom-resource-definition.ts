/**
 * The defaults, validation and status of a CustomResourceDefinition.
 *
 * Source: apiextensions-apiserver pkg/apis/apiextensions/{v1/defaults.go,validation}, pkg/apiserver/schema,
 * pkg/registry/customresourcedefinition, v1.36.
 */
import { type Causes, forbidden, immutable, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { type CustomSchema, normalized } from "#model/objects/custom-schema.ts"
import type { ObjectMeta, Replace, Schemas } from "#model/objects/metadata.ts"
import { checkLabel, validateGroup, validateNames } from "#model/objects/definition/names.ts"
import { validateVersions } from "#model/objects/definition/versions.ts"
import { validateClient } from "#model/objects/stored/webhooks.ts"

export type Definition = Replace<
  Schemas["io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition"],
  { readonly metadata: ObjectMeta }
>
export type Version = Definition["spec"]["versions"][number]

export const cleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io"

export const asDefinition = (object: object): Definition => object as Definition
export const isEstablished = ({ status }: Definition): boolean => hasCondition(status ?? {}, "Established")
export const storageVersionOf = ({ spec }: Definition): Version => spec.versions.find(({ storage }) => storage)!
export const schemaOf = ({ schema }: Version): CustomSchema => schema!.openAPIV3Schema as CustomSchema

type Conversion = NonNullable<Definition["spec"]["conversion"]>

/**
 * A stored object as a client reads it: pruned and defaulted by today's schema of its version, and pruned by that of
 * `wanted`.
 */
export const asRead = <O extends { readonly apiVersion: string }>(
  { spec: { group, versions } }: Definition,
  stored: O,
  wanted?: Version
): O => {
  const own = versions.find(({ name }) => `${group}/${name}` === stored.apiVersion)
  const read = own === undefined ? stored : (normalized(schemaOf(own), stored, []) as O)
  if (wanted === undefined || wanted === own) return read
  const converted = { ...read, apiVersion: `${group}/${wanted.name}` }
  return normalized(schemaOf(wanted), converted, [], "", { skipsDefaults: true }) as O
}

const withServicePort = (conversion: Conversion): Conversion => {
  const { webhook } = conversion
  if (webhook?.clientConfig?.service === undefined) return conversion
  const clientConfig = { ...webhook.clientConfig, service: { port: 443, ...webhook.clientConfig.service } }
  return { ...conversion, webhook: { ...webhook, clientConfig } }
}

export const defaultDefinition = (given: Definition): Definition => {
  const { kind } = given.spec.names
  const names = { ...(kind && { singular: kind.toLowerCase(), listKind: `${kind}List` }), ...given.spec.names }
  const { conversion = { strategy: "None" } } = given.spec
  return { ...given, spec: { ...given.spec, names, conversion: withServicePort(conversion) } }
}

/** Adds the storage version to status.storedVersions. */
export const withStoredVersion = (given: Definition): Definition => {
  const current = given.spec.versions.filter(({ storage }) => storage).map(({ name }) => name)
  const storedVersions = [...new Set([...(given.status?.storedVersions ?? []), ...current])]
  return { ...given, status: { ...given.status, storedVersions } }
}

/** The definition after its first DELETE, which sets no grace period and keeps the generation. */
export const terminating = (given: Definition, deletionTimestamp: string): Definition => ({
  ...given,
  metadata: {
    ...given.metadata,
    deletionTimestamp,
    finalizers: [...new Set([...(given.metadata.finalizers ?? []), cleanupFinalizer])]
  },
  status: {
    ...given.status,
    conditions: [
      ...(given.status?.conditions ?? []),
      {
        type: "Terminating",
        status: "True",
        lastTransitionTime: deletionTimestamp,
        reason: "InstanceDeletionPending",
        message: "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon"
      }
    ]
  }
})

const validateReviewVersions = (versions: ReadonlyArray<string>, field: string): Causes => {
  if (versions.length === 0) return [required(field)]
  const causes = versions.flatMap((name, i) =>
    versions.indexOf(name) < i
      ? [invalidValue(`${field}[${i}]`, name, "duplicate version")]
      : checkLabel(`${field}[${i}]`, name)
  )
  if (versions.includes("v1") || versions.includes("v1beta1")) return causes
  return [...causes, invalidValue(field, versions, "must include at least one of v1, v1beta1")]
}

const validateConversion = ({ strategy, webhook }: Conversion): Causes => {
  const { clientConfig, conversionReviewVersions: versions = [] } = webhook ?? {}
  const clientField = "spec.conversion.webhookClientConfig"
  const versionsField = "spec.conversion.conversionReviewVersions"
  if (strategy === "Webhook") {
    const ofClient =
      clientConfig === undefined
        ? [required(clientField, "required when strategy is set to Webhook")]
        : validateClient(clientConfig, clientField)
    return [...ofClient, ...validateReviewVersions(versions, versionsField)]
  }
  const unwanted = "should not be set when strategy is not set to Webhook"
  return [
    ...oneOf("spec.conversion.strategy", strategy, ["None", "Webhook"]),
    ...(clientConfig === undefined ? [] : [forbidden(clientField, unwanted)]),
    ...(versions.length === 0 ? [] : [forbidden(versionsField, unwanted)])
  ]
}

const validateUpdate = ({ spec }: Definition, existing: Definition): Causes => {
  const fixedOf = ({ group, names, scope }: Definition["spec"]): Readonly<Record<string, string>> => ({
    ...(isEstablished(existing) && { scope, "names.kind": names.kind }),
    group,
    "names.plural": names.plural
  })
  const before = fixedOf(existing.spec)
  return Object.entries(fixedOf(spec))
    .filter(([field, value]) => value !== before[field])
    .map(([field, value]) => invalidValue(`spec.${field}`, value, immutable))
}

const validateStoredVersions = ({ spec, status }: Definition): Causes => {
  const stored = status?.storedVersions
  if (stored?.length === 0)
    return [invalidValue("status.storedVersions", null, "must have at least one stored version")]
  return (stored ?? []).flatMap((name, i) =>
    spec.versions.some((version) => version.name === name)
      ? []
      : [invalidValue(`status.storedVersions[${i}]`, name, "must appear in spec.versions")]
  )
}

export const validateDefinition = (definition: Definition, existing?: Definition): Causes => {
  const {
    metadata,
    spec: { conversion, group, names, preserveUnknownFields, scope, versions }
  } = definition
  return [
    ...(existing !== undefined || metadata.name === `${names.plural}.${group}`
      ? []
      : [invalidValue("metadata.name", metadata.name, 'must be spec.names.plural+"."+spec.group')]),
    ...validateGroup(group, metadata),
    ...oneOf("spec.scope", scope, ["Cluster", "Namespaced"]),
    ...validateNames(names),
    ...validateVersions(versions),
    ...(conversion === undefined ? [] : validateConversion(conversion)),
    ...validateStoredVersions(definition),
    ...(preserveUnknownFields !== true
      ? []
      : [
          invalidValue(
            "spec.preserveUnknownFields",
            true,
            "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead"
          )
        ]),
    ...(existing === undefined ? [] : validateUpdate(definition, existing))
  ]
}
