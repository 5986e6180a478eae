/**
 * The kind and the strategy that a CustomResourceDefinition gives to its objects.
 *
 * Source: apiextensions-apiserver pkg/registry/customresource/{strategy,status_strategy}.go, v1.36.
 * Deviates: Simulated controllers and expectations read a custom object as it is stored, without the defaults that its
 * definition has gained since. Only a served cluster calls a conversion webhook; otherwise such an object is stored in
 * the version in which it was written. (row definition-delay)
 */
import { withRuleFailures } from "#impl/api-server/cel/rules.ts"
import { decodeBody, type Decoded } from "#impl/api-server/decode.ts"
import { storedStrategy, withoutStatus } from "#impl/api-server/registry/stored.ts"
import type { Served } from "#impl/api-server/registry/strategy.ts"
import type { ApiObject, Kind, Resource } from "#model/kinds.ts"
import {
  asRead,
  type Version,
  type Definition,
  schemaOf,
  storageVersionOf
} from "#model/objects/custom-resource-definition.ts"
import {
  type CustomSchema,
  newDuplicates,
  normalized,
  validateKeywords,
  validateValue
} from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"
import { type Causes, invalidValue } from "#model/objects/causes.ts"
import { deprecationWarnings } from "#model/objects/definition/deprecation.ts"
import { valueAt } from "#model/objects/scale.ts"
import type { CustomFields } from "#impl/api-server/selectors.ts"

const metaSchema = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"

const decodeCustom = (schema: CustomSchema, body: unknown): Decoded => {
  const unknown: Array<string> = []
  let wrong: string | undefined
  const metadata = (given: unknown, path: string): unknown => {
    const decoded = decodeBody(metaSchema, given ?? {})
    unknown.push(...decoded.unknown.map((field) => `${path}.${field}`))
    wrong ??= decoded.wrong
    return decoded.object
  }
  const object = normalized(schema, { metadata: {}, ...(body as object) }, unknown, "", { metadata })
  return { object, unknown, wrong }
}

type Validate = (schema: CustomSchema, object: object, old: object | undefined) => Causes
const validateWhole: Validate = (schema, object, old) => validateValue(schema, object, "", old)
const validateStatus: Validate = (schema, object, old) => [
  ...validateKeywords({ properties: { status: schema.properties?.["status"] ?? {} } }, object, "", old),
  ...newDuplicates(schema, object, old)
]

const replicas_max = 2 ** 31 - 1
const validateReplicas = (object: ApiObject, scale: Served["scale"]): Causes =>
  (scale === undefined ? [] : [scale.specReplicasPath, scale.statusReplicasPath]).flatMap((path) => {
    const replicas = valueAt(object, path) ?? 0
    if (!Number.isInteger(replicas) || Number(replicas) < 0)
      return [invalidValue(path, replicas, "should be a non-negative integer")]
    return Number(replicas) > replicas_max
      ? [invalidValue(path, replicas, `should be less than or equal to ${replicas_max}`)]
      : []
  })

/** The fields that a request's version declares selectable. A watch outlasts changes of the definition's defaults. */
export const selectableFieldsOf = (current: () => Definition, apiVersion: unknown): CustomFields => {
  const paths = (versionOf(current(), apiVersion).selectableFields ?? []).map(({ jsonPath }) => jsonPath)
  return new Map(
    paths.map((path) => [path.slice(1), (object) => String(valueAt(asRead(current(), object), path) ?? "")])
  )
}

/** The served version that `apiVersion` names, or else the storage version. */
const versionOf = (definition: Definition, apiVersion: unknown): Version =>
  definition.spec.versions.find(({ name, served }) => served && `${definition.spec.group}/${name}` === apiVersion) ??
  storageVersionOf(definition)

export const servedBy = (definition: Definition, apiVersion: unknown): Served => {
  const { conversion, group, names, scope } = definition.spec
  const storage = storageVersionOf(definition)
  const version = versionOf(definition, apiVersion)
  const schema = schemaOf(version)
  const hasStatus = version.subresources?.status !== undefined
  const kind: Kind = {
    group,
    version: version.name,
    kind: names.kind,
    singular: names.singular ?? names.kind.toLowerCase(),
    shortNames: names.shortNames ?? [],
    namespaced: scope === "Namespaced",
    subresources: hasStatus ? ["status"] : [],
    generations: "fixed",
    selectableFields: [],
    chart: "api-server.object",
    schema: "",
    guaranteed: []
  }
  const decode = (body: unknown): Decoded => decodeCustom(schema, body)
  const counted = (object: ApiObject): object => ({
    ...(hasStatus ? withoutStatus(object) : object),
    apiVersion: "",
    metadata: {}
  })
  const withStatusOf = (object: ApiObject, source: ApiObject): ApiObject =>
    ({ ...withoutStatus(object), ...("status" in source ? { status: source.status } : {}) }) as ApiObject
  const validator =
    (validate: Validate) =>
    (object: ApiObject, existing?: ApiObject): Causes => {
      const old = existing && asRead(definition, existing, version)
      const causes = [...validate(schema, object, old), ...validateReplicas(object, version.subresources?.scale)]
      return withRuleFailures(schema, causes, object, old)
    }
  const common = storedStrategy(kind, { validate: validator(validateWhole) })
  const status = {
    validate: validator(validateStatus),
    prepare: (given: ApiObject, existing: ApiObject) => withStatusOf(asRead(definition, existing), given)
  }
  const converted = (object: ApiObject): ApiObject =>
    conversion?.strategy === "Webhook"
      ? object
      : (normalized(schemaOf(storage), { ...object, apiVersion: `${group}/${storage.name}` }, []) as ApiObject)
  return {
    resource: `${names.plural}.${group}` as Resource,
    kind: { ...kind, decode, customSchema: schema, warnings: deprecationWarnings(definition, version) },
    scale: version.subresources?.scale,
    strategy: {
      ...common,
      allowsUnconditionalUpdate: false,
      prepareForCreate: (object) => (hasStatus ? withoutStatus(object) : object),
      isWhole: true,
      converted,
      prepareForUpdate: (given, existing) => {
        const next = hasStatus ? withStatusOf(given, asRead(definition, existing)) : given
        return equal(counted(converted(next)), counted(converted(existing)))
          ? next
          : ({ ...next, metadata: { ...next.metadata, generation: existing.metadata.generation! + 1 } } as ApiObject)
      },
      ...(hasStatus && { status })
    }
  }
}
