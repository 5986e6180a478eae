/**
 * The strategies of the built-in kinds that are only stored, and of CustomResourceDefinitions.
 *
 * Deviates: Of a built-in kind that is only stored, the API server checks field types and metadata, and sets no
 * defaults.
 * Deviates: A CustomResourceDefinition is established by the write that stores it, and its names are not compared with
 * those of other definitions. In Kubernetes, controllers do both afterwards.
 */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import type { ApiObject, Kind } from "#model/kinds.ts"
import { type Causes, immutable, invalidValue } from "#model/objects/causes.ts"
import { type Definition, validateDefinition } from "#model/objects/custom-resource-definition.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain, pathSegment } from "#model/objects/names.ts"
import { timeOf } from "#model/objects/time.ts"

/** The names of these kinds may be any path segment, such as "system:auth-delegator". */
const hasFreeNames = ({ group, kind }: Kind): boolean =>
  group === "rbac.authorization.k8s.io" || ["APIService", "CertificateSigningRequest", "Event"].includes(kind)

export const withoutStatus = (object: ApiObject): ApiObject => {
  const { status: _status, ...rest } = object as { readonly status?: unknown }
  return rest as ApiObject
}

export const storedStrategy = (kind: Kind, validate: (object: ApiObject) => Causes = () => []): Strategy<ApiObject> => {
  const validateUpdate = (object: ApiObject, existing: ApiObject): Causes =>
    [...validateMetaUpdate(object.metadata, existing.metadata), ...validate(object)]
  const hasStatus = kind.subresources.includes("status")
  return {
    allowsCreateOnUpdate: false, allowsUnconditionalUpdate: true, returnsDeleted: false, validateUpdate,
    prepareForCreate: (object) => hasStatus ? { ...object, status: {} } as ApiObject : object,
    validate: (object) => [
      ...validateMeta(object.metadata, kind.namespaced, hasFreeNames(kind) ? pathSegment : dnsSubdomain),
      ...validate(object)
    ],
    ...(hasStatus ? { status: { validate: validateUpdate } } : {})
  }
}

export const asDefinition = (object: ApiObject): Definition => object as unknown as Definition

export const definitionStrategy = (kind: Kind): Strategy<ApiObject> => {
  const common = storedStrategy(kind, (object) => validateDefinition(asDefinition(object)))
  return {
    ...common, allowsUnconditionalUpdate: false,
    prepareForCreate: (object, now_ms) => {
      const { names, versions } = asDefinition(object).spec
      const holds = (type: string, reason: string, message: string): object =>
        ({ type, status: "True", reason, message, lastTransitionTime: timeOf(now_ms) })
      return { ...object, status: {
        acceptedNames: names, storedVersions: versions.filter(({ storage }) => storage).map(({ name }) => name),
        conditions: [holds("NamesAccepted", "NoConflicts", "no conflicts found"),
          holds("Established", "InitialNamesAccepted", "the initial names have been accepted")]
      } } as unknown as ApiObject
    },
    validateUpdate: (object, existing) => {
      const [next, before] = [asDefinition(object).spec, asDefinition(existing).spec]
      return [...common.validateUpdate(object, existing),
        ...(next.scope === before.scope ? [] : [invalidValue("spec.scope", next.scope, immutable)]),
        ...(next.names.kind === before.names.kind ? [] : [invalidValue("spec.names.kind", next.names.kind, immutable)])]
    }
  }
}
