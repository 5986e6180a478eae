/** Turns a method, a target, a query and a body into a request of the simulated API server. */
import { failure, invalidKind, methodNotAllowed } from "#impl/api-server/status.ts"
import { groupVersionOf } from "#impl/http/api-resources.ts"
import { decodeBody } from "#impl/http/bodies.ts"
import type { Target } from "#impl/http/paths.ts"
import { invalidRequest, Refusal, unsupportedMediaType } from "#impl/http/refusals.ts"
import type { PatchType, Request } from "#impl/ports/api.ts"
import { type Causes, forbidden, invalidValue, required, tooLong } from "#model/objects/causes.ts"
import { isRecord } from "#model/objects/record.ts"

export interface Received {
  readonly method: string
  readonly query: URLSearchParams
  readonly mediaType: string
  readonly body: Buffer
  /** The first word of the user agent. */
  readonly client: string
}
type Fields = Readonly<Record<string, unknown>>

const patchTypes = new Map<string, PatchType>([["application/json-patch+json", "json"],
  ["application/merge-patch+json", "merge"], ["application/strategic-merge-patch+json", "strategic"],
  ["application/apply-patch+yaml", "apply"]])
/** FieldManagerMaxLength. */
const fieldManager_max_bytes = 128

/** The options come from the query as text, or from the DeleteOptions in the body with their types. */
const oneOf = (name: string, value: unknown, allowed: ReadonlyArray<string>): string | undefined => {
  if (value === undefined || value === null || value === "") return undefined
  if (typeof value === "string" && allowed.includes(value)) return value
  throw new Refusal(failure(422, "Invalid", `${name}: Unsupported value: ${JSON.stringify(value)}: supported values: ${
    allowed.map((one) => `"${one}"`).join(", ")}`))
}
const integer = (name: string, value: unknown): number | undefined => {
  if (value === undefined || value === null || value === "") return undefined
  if (typeof value !== "object" && /^-?\d{1,15}$/.test(String(value))) return Number(value)
  throw invalidRequest(`${name}: ${JSON.stringify(value)} is not an integer`)
}
const flag = (query: URLSearchParams, name: string): boolean | undefined =>
  query.has(name) ? !/^(0|false)$/i.test(query.get(name)!) : undefined
const dryRunOf = (values: unknown): true | undefined =>
  [values].flat().filter((one) => oneOf("dryRun", one, ["All"]) !== undefined).length > 0 || undefined

const versionIn = (query: URLSearchParams): string | undefined => {
  const version = query.get("resourceVersion") || undefined
  if (version === undefined || (/^\d+$/.test(version) && BigInt(version) < 2n ** 64n)) return version
  throw invalidRequest(`resourceVersion: Invalid value: ${JSON.stringify(version)}`)
}

const selection = ({ name, namespace }: Target, query: URLSearchParams): Fields => ({
  namespace: namespace || undefined, labelSelector: query.get("labelSelector") || undefined,
  fieldSelector: name === "" ? query.get("fieldSelector") || undefined : `metadata.name=${name}`
})

const read = (target: Target, { query }: Received): Fields => {
  const { isWatch, name, namespace, subresource } = target
  const resourceVersion = versionIn(query)
  if (name !== "" && (!isWatch || subresource !== "")) {
    return { verb: "get", namespace, name, resourceVersion, subresource: subresource === "scale" ? "scale" : undefined }
  }
  const match = query.get("resourceVersionMatch")
  return !isWatch && flag(query, "watch") !== true
    ? { verb: "list", ...selection(target, query), resourceVersion,
      resourceVersionMatch: oneOf("resourceVersionMatch", match, ["Exact", "NotOlderThan"]) }
    : { verb: "watch", ...selection(target, query), resourceVersion,
      resourceVersionMatch: oneOf("resourceVersionMatch", match, ["NotOlderThan"]),
      sendInitialEvents: flag(query, "sendInitialEvents"), allowWatchBookmarks: flag(query, "allowWatchBookmarks"),
      timeoutSeconds: Math.max(0, integer("timeoutSeconds", query.get("timeoutSeconds")) ?? 0) || undefined }
}

const optionalText = (name: string, value: unknown): string | undefined => {
  if (value === undefined || value === null || typeof value === "string") return value ?? undefined
  throw invalidRequest(`${name}: ${JSON.stringify(value)} is not a string`)
}

/** The query counts only if there is no body. */
const deleteOptions = (given: Fields): Fields => {
  const { orphanDependents, preconditions } = given
  const { resourceVersion, uid } = isRecord(preconditions) ? preconditions : {} as Fields
  const grace_s = integer("gracePeriodSeconds", given["gracePeriodSeconds"])
  return {
    dryRun: dryRunOf(given["dryRun"]), gracePeriodSeconds: grace_s !== undefined && grace_s < 0 ? 1 : grace_s,
    preconditions: preconditions === undefined ? undefined : { uid: optionalText("preconditions.uid", uid),
      resourceVersion: optionalText("preconditions.resourceVersion", resourceVersion) },
    propagationPolicy: oneOf("propagationPolicy", given["propagationPolicy"], ["Foreground", "Background", "Orphan"])
      ?? (orphanDependents === true || orphanDependents === "true" ? "Orphan" : undefined)
  }
}

/** The simulated server reads the name and the version before it decodes a body, so their types are checked here. */
const objectIn = ({ body, mediaType }: Received): Fields => {
  const object: unknown = decodeBody(body, mediaType)
  const metadata = isRecord(object) ? object["metadata"] ?? {} : undefined
  if (!isRecord(metadata)) throw invalidRequest("the body and its metadata must be objects")
  for (const key of ["name", "uid", "resourceVersion"]) optionalText(`metadata.${key}`, metadata[key])
  return { ...object as Fields, metadata }
}

const podAction = (object: Fields, subresource: string): Fields => {
  const { deleteOptions: options, target } = object
  if (subresource === "eviction") {
    const { dryRun, ...others } = deleteOptions(isRecord(options) ? options : {})
    return { object: { ...object, deleteOptions: others }, ...dryRun === true ? { dryRun } : {} }
  }
  if (!isRecord(target)) throw invalidRequest("target: Required value")
  for (const key of ["kind", "name"]) optionalText(`target.${key}`, target[key])
  return { object }
}

/** Without a fieldManager in the query, the client's name is used. An apply must have one. */
const fieldManagerOf = ({ client, mediaType, method, query }: Received): string => {
  const [field, given] = ["fieldManager", query.get("fieldManager") ?? ""]
  const isApply = method === "PATCH" && patchTypes.get(mediaType) === "apply"
  const causes: Causes = [
    ...isApply && given === "" ? [required(field, "is required for apply patch")] : [],
    ...method === "PATCH" && !isApply && query.has("force")
      ? [forbidden("force", "may not be specified for non-apply patch")] : [],
    ...Buffer.byteLength(given) > fieldManager_max_bytes ? [tooLong(field, fieldManager_max_bytes)] : [],
    ...[...given.matchAll(/(?! )[\p{C}\p{Z}]/gu)].map(({ 0: character, index }) => invalidValue(field, given,
      `invalid character U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")} (at position ${
        Buffer.byteLength(given.slice(0, index))})`))
  ]
  if (causes.length === 0) return given || client
  const kind = method === "PATCH" ? "PatchOptions" : method === "PUT" ? "UpdateOptions" : "CreateOptions"
  throw new Refusal(invalidKind(kind, "meta.k8s.io", "", causes))
}

/** Most clients apply JSON, which is YAML too but much faster to parse. */
const configurationIn = (received: Received, apiVersion: string | undefined): Fields => {
  let given: Fields
  try {
    given = objectIn({ ...received, mediaType: "application/json" })
  } catch {
    given = objectIn({ ...received, mediaType: "application/yaml" })
  }
  if (apiVersion === undefined || given["apiVersion"] === apiVersion) return given
  const [version = "/", kind = ""] = ["apiVersion", "kind"].map((key) => optionalText(key, given[key]))
  throw invalidRequest(`invalid object type: ${version}, Kind=${kind}`)
}

const write = ({ name, namespace, resource, subresource }: Target, received: Received): Fields => {
  const { body, mediaType, method, query } = received
  const options = { namespace, dryRun: dryRunOf(query.getAll("dryRun")), fieldManager: fieldManagerOf(received),
    fieldValidation: oneOf("fieldValidation", query.get("fieldValidation"), ["Ignore", "Strict", "Warn"]) }
  const named = { ...options, name, subresource: subresource || undefined }
  // The simulated server takes the version of a custom resource from the body.
  const versioned = resource.custom === undefined || subresource === "scale" ? {}
    : { apiVersion: groupVersionOf(resource) }
  if (method === "PATCH") {
    const type = patchTypes.get(mediaType)
    if (type === undefined) throw unsupportedMediaType(patchTypes.keys())
    if (type === "apply") {
      return { verb: "patch", ...named, type, force: flag(query, "force"),
        patch: configurationIn(received, versioned.apiVersion) }
    }
    const patch = decodeBody(body, "application/json")
    return { verb: "patch", ...named, type, patch: Array.isArray(patch) ? patch : { ...versioned, ...patch } }
  }
  const object = { ...versioned, ...objectIn(received) }
  return method === "PUT" ? { verb: "update", ...named, object }
    : subresource === "" ? { verb: "create", ...options, object }
    : { verb: "create", ...named, ...podAction(object, subresource) }
}

const methodsOf = ({ isWatch, name, namespace, resource, subresource }: Target): ReadonlyArray<string> =>
  isWatch || (resource.namespaced && namespace === "") ? ["GET"]
    : name === "" ? ["GET", "POST", ...resource.resource === "namespaces" ? [] : ["DELETE"]]
    : subresource === "" ? ["GET", "PUT", "PATCH", "DELETE"]
    : subresource === "binding" || subresource === "eviction" ? ["POST"]
    : subresource === "finalize" ? ["PUT"] : ["GET", "PUT", "PATCH"]

const remove = (target: Target, received: Received): Fields => {
  const { name, namespace } = target
  const options = deleteOptions(received.body.length > 0 ? objectIn(received) : Object.fromEntries(received.query))
  return name === "" ? { verb: "deletecollection", ...selection(target, received.query), ...options }
    : { verb: "delete", namespace, name, ...options }
}

/** Fields that the request does not give are undefined. Throws Refusal. */
export const requestOf = (target: Target, received: Received): Request => {
  const { method } = received
  if (!methodsOf(target).includes(method)) throw new Refusal(methodNotAllowed)
  const { verb, ...fields } = (method === "GET" ? read : method === "DELETE" ? remove : write)(target, received)
  return { verb, resource: target.resource.resource, ...fields } as Request
}
