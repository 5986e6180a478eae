/**
 * api-server/codec: between what etcd stores and what clients see. Spec: model/api-server.ts.
 *
 * Stored values carry no resourceVersion; the revision that wrote them is it. A value is written once, so its decoded
 * form is remembered with it: every server, cache and line shares one object. That is a pure memo, not shared state.
 */
import type { KeyValue } from "#impl/ports/etcd.ts"
import { type ApiObject, type Resource, resources } from "#model/kinds.ts"
import { interned, slashed } from "#model/objects/string-interning.ts"

/** What has objects under its name: the kinds that are served, and the ports that Services have. */
export type Stored = Resource | "ranges"
const under = interned((resource, rest) => `/registry/${resource}/${rest}`)
export const prefixOf = (resource: Resource): string => under(resource, "")
export const keyFor = (resource: Stored, namespace: string | undefined, name: string): string =>
  under(resource, namespace === undefined || namespace === "" ? name : slashed(namespace, name))
const registry = "/registry/"
/** The key by which API servers agree on who compacts etcd; compact.go, v1.36. */
export const compactionKey = "compact_rev_key"
/** Whether an object stands under it. */
export const isObjectKey = (key: string): boolean => key.startsWith(registry)
const registryLength = registry.length
/** A hundred listeners compare the name with theirs: a constant by its address, a piece of a key letter by letter. */
const constants = new Map<string, Resource>(resources.map((resource) => [resource, resource]))
export const resourceOf = (key: string): Resource => {
  const name = key.slice(registryLength, key.indexOf("/", registryLength))
  return constants.get(name) ?? name as Resource
}

export const withVersion = <O extends ApiObject>(object: O, revision: number): O =>
  ({ ...object, metadata: { ...object.metadata, resourceVersion: revision === 0 ? "" : String(revision) } })

const decodedForms = new WeakMap<object, ApiObject>()

/** What was stored at `revision`, as clients see it. */
export const decodeValue = (value: object, revision: number): ApiObject => {
  const known = decodedForms.get(value)
  if (known !== undefined) return known
  const object = withVersion(value as ApiObject, revision)
  decodedForms.set(value, object)
  return object
}
export const decode = (kv: KeyValue): ApiObject => decodeValue(kv.value, kv.modRevision)

/** What is written to etcd. */
export const encode = (object: ApiObject): ApiObject => withVersion(object, 0)

export const revisionOf = (object: ApiObject): number => Number(object.metadata.resourceVersion)
