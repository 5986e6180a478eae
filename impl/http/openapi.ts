/**
 * The OpenAPI v3 documents: an index, and one document for each group version. kubectl reads from them whether the
 * server validates fields, how lists merge in a strategic merge patch, and the fields that `explain` prints.
 *
 * Source: /openapi/v3 of a kube-apiserver 1.36.3.
 * Deviates: Of the built-in descriptions, the OpenAPI documents have only the first sentence for the fields of
 * ObjectMeta and for a custom object's apiVersion, kind and metadata. Operations have no operationId and list only
 * their main parameters, media types and responses. An embedded resource in a custom schema is not given those three
 * fields. No property sees this, because it changes only a response to a read.
 */
import type { ApiResource } from "#impl/http/api-resources.ts"
import { type GroupVersionKind, pathOf, resourcesAt, subresourcesOf, verbsOf } from "#impl/http/discovery.ts"
import descriptions from "#impl/http/openapi/descriptions.json" with { type: "json" }
import schemas from "#model/objects/schemas.json" with { type: "json" }
import { defaultRelease } from "#model/kinds/releases.ts"
import { hasField } from "#model/kinds/releases/additions.ts"

type Entries = ReadonlyArray<readonly [name: string, value: object]>

/** What one resource contributes to the document of its group version. */
export interface Part {
  readonly paths: Entries
  readonly schemas: Entries
  readonly hash: string
}

/** What a path reads and writes. */
interface Subject {
  readonly kind: GroupVersionKind
  readonly schema: string
  readonly patchTypes: ReadonlyArray<string>
}

const root = "/openapi/v3"
export const refPrefix = "#/components/schemas/"
const meta = "io.k8s.apimachinery.pkg.apis.meta.v1"

const described = (properties: object, texts: Readonly<Record<string, string>>): object => Object.fromEntries(
  Object.entries(properties).map(([name, schema]) => [name, { ...schema as object, description: texts[name] }]))
const objectMeta = schemas[`${meta}.ObjectMeta`]
const published: ReadonlyMap<string, object> = new Map(Object.entries({ ...schemas,
  [`${meta}.ObjectMeta`]: { ...objectMeta, properties: described(objectMeta.properties, descriptions.metadata) } }))
const subresourceSchemas: ReadonlyMap<string, string> = new Map([
  ["Binding", "io.k8s.api.core.v1.Binding"], ["Eviction", "io.k8s.api.policy.v1.Eviction"],
  ["Scale", "io.k8s.api.autoscaling.v1.Scale"], ["TokenRequest", "io.k8s.api.authentication.v1.TokenRequest"]
])

const refTo = (schema: string): object => ({ $ref: refPrefix + schema })

/** Without the fields that a later release adds. */
const publishedIn = (name: string, release: string): object | undefined => {
  const schema: { readonly properties?: object } | undefined = published.get(name)
  if (schema?.properties === undefined) return schema
  const own = Object.entries(schema.properties).filter(([field]) => hasField(`${name}.${field}`, release))
  return { ...schema, properties: Object.fromEntries(own) }
}

/** The published schemas with these names and all that they refer to. Other names are skipped. */
const reachableFrom = (names: Iterable<string>, release: string): Entries => {
  const found = new Set(names)
  const visit = (node: unknown): void => {
    if (typeof node === "string" && node.startsWith(refPrefix)) found.add(node.slice(refPrefix.length))
    else if (typeof node === "object" && node !== null) Object.values(node).forEach(visit)
  }
  for (const name of found) visit(publishedIn(name, release))
  return [...found].filter((name) => published.has(name)).map((name) => [name, publishedIn(name, release)!])
}

/** 64 bits from two multiplicative hashes. It only has to tell versions of a document apart in a client's cache. */
const hashOf = (text: string): string => {
  let [a, b] = [0x811c9dc5, 0x9e3779b9]
  for (let i = 0; i < text.length; i++) {
    a = Math.imul(a ^ text.charCodeAt(i), 0x01000193)
    b = Math.imul(b ^ (b >>> 15) ^ text.charCodeAt(i), 0x2c1b3c6d)
  }
  return [a, b].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("").toUpperCase()
}

const query = (type: string, ...names: ReadonlyArray<string>): ReadonlyArray<object> =>
  names.map((name) => ({ name, in: "query", schema: { type, uniqueItems: true } }))
const selection = [...query("string", "continue", "fieldSelector", "labelSelector", "resourceVersion",
  "resourceVersionMatch"), ...query("integer", "limit", "timeoutSeconds")]
const writing = query("string", "dryRun", "fieldManager", "fieldValidation")
const deletion = [...query("string", "dryRun", "propagationPolicy"), ...query("integer", "gracePeriodSeconds"),
  ...query("boolean", "orphanDependents")]

interface Operation {
  readonly method: string
  readonly action: string
  readonly parameters: ReadonlyArray<object>
  /** The schemas of request and response. The request has no body unless `takes` is set. */
  readonly takes?: string
  readonly returns: string
}

/** Undefined for "watch", which is a parameter of "list". */
const operationOf = (verb: string, schema: string): Operation | undefined => {
  const deleting = { method: "delete", action: verb, takes: `${meta}.DeleteOptions`, returns: `${meta}.Status` }
  switch (verb) {
    case "get": return { method: "get", action: "get", parameters: [], returns: schema }
    case "list": return { method: "get", action: "list", returns: schema,
      parameters: [...selection, ...query("boolean", "allowWatchBookmarks", "sendInitialEvents", "watch")] }
    case "create": return { method: "post", action: "post", parameters: writing, takes: schema, returns: schema }
    case "update": return { method: "put", action: "put", parameters: writing, takes: schema, returns: schema }
    case "patch": return { method: "patch", action: "patch", parameters: [...writing, ...query("boolean", "force")],
      takes: `${meta}.Patch`, returns: schema }
    case "delete": return { ...deleting, parameters: deletion }
    case "deletecollection": return { ...deleting, parameters: [...deletion, ...selection] }
    default: return undefined
  }
}

const contentOf = (mediaTypes: ReadonlyArray<string>, schema: string): object =>
  ({ content: Object.fromEntries(mediaTypes.map((type) => [type, { schema: refTo(schema) }])) })

const operationsOf = (verbs: ReadonlyArray<string>, { kind, patchTypes, schema }: Subject): object =>
  Object.fromEntries(verbs.flatMap((verb) => operationOf(verb, schema) ?? []).map((one) => [one.method, {
    parameters: one.parameters,
    ...(one.takes === undefined ? {}
      : { requestBody: contentOf(one.method === "patch" ? patchTypes : ["*/*"], one.takes) }),
    responses: { 200: { description: "OK", ...contentOf(["application/json"], one.returns) } },
    "x-kubernetes-action": one.action, "x-kubernetes-group-version-kind": kind
  }]))

const pathItem = (path: string, ...operations: ReadonlyArray<object>): Entries[number] => [path, Object.assign({
  parameters: ["name", "namespace"].filter((name) => path.includes(`{${name}}`))
    .map((name) => ({ name, in: "path", required: true, schema: { type: "string", uniqueItems: true } }))
}, ...operations)]

/** "com.example.v1.Widget" */
const customName = ({ group, version }: ApiResource, kind: string): string =>
  [...group.split(".").reverse(), version, kind].join(".")

const schemaNamesOf = (resource: ApiResource): readonly [object: string, list: string] => resource.schema !== undefined
  ? [resource.schema, `${resource.schema}List`]
  : [customName(resource, resource.kind), customName(resource, resource.listKind)]

const pathsOf = (resource: ApiResource): Entries => {
  const { custom, group, kind, namespaced, plural, version } = resource
  const [schema, listSchema] = schemaNamesOf(resource)
  // kubectl apply computes a strategic merge patch if this list offers one, and a merge patch otherwise.
  const patchTypes = ["application/apply-patch+yaml", "application/json-patch+json", "application/merge-patch+json",
    ...(custom === undefined ? ["application/strategic-merge-patch+json"] : [])]
  const subject = { kind: { group, version, kind }, schema, patchTypes }
  const served = (...verbs: ReadonlyArray<string>): object =>
    operationsOf(verbs.filter((verb) => verbsOf(resource).includes(verb)), subject)
  const list = operationsOf(["list"], { ...subject, schema: listSchema })
  const collection = `${pathOf(resource)}${namespaced ? "/namespaces/{namespace}" : ""}/${plural}`
  return [
    ...(namespaced ? [pathItem(`${pathOf(resource)}/${plural}`, list)] : []),
    pathItem(collection, list, served("create", "deletecollection")),
    pathItem(`${collection}/{name}`, served("get", "update", "patch", "delete")),
    ...subresourcesOf(resource).flatMap(({ kind: own, name, verbs }) => {
      const ownSchema = own === undefined ? schema : subresourceSchemas.get(own.kind)
      // Streams such as exec have no schema.
      return ownSchema === undefined ? [] : [pathItem(`${collection}/{name}/${name}`, operationsOf(verbs, {
        kind: own?.version ? own : { group, version, kind: own?.kind ?? kind }, schema: ownSchema, patchTypes
      }))]
    })
  ]
}

const customSchemasOf = (resource: ApiResource): Entries => {
  const { custom, group, kind, listKind, version } = resource
  if (custom === undefined) return []
  const [name, listName] = schemaNamesOf(resource)
  const given = custom.version.schema?.openAPIV3Schema
  const header = (metadata: string): object =>
    ({ apiVersion: { type: "string" }, kind: { type: "string" }, metadata: { allOf: [refTo(`${meta}.${metadata}`)] } })
  return [
    [name, { type: "object", ...given,
      properties: { ...given?.properties, ...described(header("ObjectMeta"), descriptions.object) },
      "x-kubernetes-group-version-kind": [{ group, version, kind }] }],
    [listName, { type: "object", required: ["items"],
      properties: { ...header("ListMeta"), items: { type: "array", items: refTo(name) } },
      "x-kubernetes-group-version-kind": [{ group, version, kind: listKind }] }]
  ]
}

const buildPart = (resource: ApiResource, release: string): Part => {
  const paths = pathsOf(resource)
  const own = [...customSchemasOf(resource), ...reachableFrom([
    ...(resource.custom === undefined ? schemaNamesOf(resource) : []),
    ...["DeleteOptions", "ListMeta", "ObjectMeta", "Patch", "Status"].map((name) => `${meta}.${name}`),
    ...subresourcesOf(resource).flatMap(({ kind }) => subresourceSchemas.get(kind?.kind ?? "") ?? [])
  ], release)]
  return { paths, schemas: own, hash: hashOf(JSON.stringify([paths, own])) }
}

/** By the origin of the schemas. A definition is immutable, so its parts are valid for as long as it is referenced. */
const parts = new WeakMap<object, Map<string, Part>>()

export const partOf = (resource: ApiResource, release: string = defaultRelease): Part => {
  const origin = resource.custom?.definition ?? published
  const key = JSON.stringify({ ...resource, custom: undefined, release })
  const known = parts.get(origin) ?? new Map<string, Part>()
  if (!known.has(key)) parts.set(origin, known.set(key, buildPart(resource, release)))
  return known.get(key)!
}

const indexOf = (resources: ReadonlyArray<ApiResource>, release: string): object => ({
  paths: Object.fromEntries([...new Set(resources.map(pathOf))].sort().map((path) => {
    const hash = hashOf(resourcesAt(path, resources).map((one) => partOf(one, release).hash).join())
    return [path.slice(1), { serverRelativeURL: `${root}${path}?hash=${hash}` }]
  }))
})

/** Changes whenever a document of these resources does. */
export const entityTagOf = (resources: ReadonlyArray<ApiResource>, release?: string): string =>
  `"${hashOf(resources.map((resource) => partOf(resource, release).hash).join())}"`

/** The document at a path without trailing slash or query, or undefined if there is none. Its parts are shared. */
export const openApiAt = (
  path: string, resources: ReadonlyArray<ApiResource>, release: string = defaultRelease
): object | undefined => {
  if (path === root) return indexOf(resources, release)
  const served = path.startsWith(root) ? resourcesAt(path.slice(root.length), resources) : []
  const own = served.map((resource) => partOf(resource, release))
  return own.length === 0 ? undefined : {
    openapi: "3.0.0", info: { title: "Kubernetes", version: release },
    paths: Object.fromEntries(own.flatMap((part) => part.paths)),
    components: { schemas: Object.fromEntries(own.flatMap((part) => part.schemas)) }
  }
}
