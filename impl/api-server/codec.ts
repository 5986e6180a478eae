/**
 * Converts between etcd's keys and values and API objects. Spec: model/api-server.ts.
 *
 * A stored value has no resourceVersion; that is the revision that wrote it. Values are immutable, so each is decoded
 * once, and all servers, caches and events share the result. This is a pure memo, not shared state.
 */
import type { KeyValue } from "#impl/ports/etcd.ts"
import { type ApiObject, type Resource, typedResources } from "#model/kinds.ts"
import { interned, slashed } from "#model/objects/string-interning.ts"

/** The resources with keys in etcd: the served kinds, and the RangeAllocation of node ports. */
export type Stored = Resource | "ranges"
const registryKey = interned((resource, rest) => `/registry/${resource}/${rest}`)
export const prefixOf = (resource: Resource): string => registryKey(resource, "")
export const keyFor = (resource: Stored, namespace: string | undefined, name: string): string =>
  registryKey(resource, namespace === undefined || namespace === "" ? name : slashed(namespace, name))
const registry = "/registry/"
/** The key through which API servers agree on which of them compacts etcd; compact.go, v1.36. */
export const compactionKey = "compact_rev_key"
/** Whether the key holds an API object. */
export const isObjectKey = (key: string): boolean => key.startsWith(registry)
const registryLength = registry.length
/**
 * Returns an interned name, because about a hundred monitors compare it, and V8 compares interned strings by address.
 */
const constants = new Map<string, Resource>(typedResources.map((resource) => [resource, resource]))
export const resourceOf = (key: string): Resource => {
  const name = key.slice(registryLength, key.indexOf("/", registryLength))
  return constants.get(name) ?? name as Resource
}

export const withVersion = <O extends ApiObject>(object: O, revision: number): O =>
  ({ ...object, metadata: { ...object.metadata, resourceVersion: revision === 0 ? "" : String(revision) } })

const decodedForms = new WeakMap<object, ApiObject>()

/** Decodes a value that was written at `revision`. */
export const decodeValue = (value: object, revision: number): ApiObject => {
  const cached = decodedForms.get(value)
  if (cached !== undefined) return cached
  const object = withVersion(value as ApiObject, revision)
  decodedForms.set(value, object)
  return object
}
export const decode = (kv: KeyValue): ApiObject => decodeValue(kv.value, kv.modRevision)

/** The value to store, without a resourceVersion. */
export const encode = (object: ApiObject): ApiObject => withVersion(object, 0)

export const revisionOf = (object: ApiObject): number => Number(object.metadata.resourceVersion)
