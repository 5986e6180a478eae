/** What an HTTP request asks for, in the terms of RBAC. Source: apiserver endpoints/request/requestinfo.go, v1.36. */
import type { ApiResource } from "#impl/http/api-resources.ts"
import { invalidRequest } from "#impl/http/refusals.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { type Action, type ResourceAction, selectedName } from "#model/objects/rbac.ts"

const verbs: ReadonlyMap<string, string> = new Map([["GET", "get"], ["HEAD", "get"], ["POST", "create"],
  ["PUT", "update"], ["PATCH", "patch"], ["DELETE", "delete"]])

const segmentsOf = (path: string): Array<string> => path.split("/").slice(1).map((segment) => {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw invalidRequest(`the path has an invalid escape in "${segment}"`)
  }
})

/** The path need not name anything that is served. Throws Refusal. */
export const actionOf = (method: string, path: string, query: URLSearchParams): Action => {
  const [root, ...rest] = segmentsOf(path)
  const group = root === "api" ? "" : root === "apis" ? rest.shift() : undefined
  const parts = rest.slice(1)
  if (group === undefined || parts.length === 0) return { verb: method.toLowerCase(), path }
  const hasWatchPrefix = parts[0] === "watch" && parts.length > 1
  if (hasWatchPrefix) parts.shift()
  const namespace = parts[0] === "namespaces" ? parts[1] ?? "" : ""
  if (parts[0] === "namespaces" && !["status", "finalize", undefined].includes(parts[2])) parts.splice(0, 2)
  const [resource = "", name = "", subresource = ""] = parts
  const verb = hasWatchPrefix ? "watch" : verbs.get(method) ?? ""
  const action = { verb, group, resource, subresource, namespace, name }
  if (name !== "" || (verb !== "get" && verb !== "delete")) return action
  return verb === "delete" ? { ...action, verb: "deletecollection" } : { ...action,
    verb: /^(0|false)$/i.test(query.get("watch") ?? "0") ? "list" : "watch",
    name: selectedName(query.get("fieldSelector") ?? "") }
}

/** Whether the simulated API server gets a request for this very action, and can therefore authorize it alone. */
export const isPassedOn = (action: ResourceAction, resources: ReadonlyArray<ApiResource>): boolean => {
  const { group, resource, subresource, verb } = action
  const stored = builtInKind(resource)
  const subresources = stored?.group === group ? stored.subresources
    : resources.find((one) => one.custom !== undefined && one.group === group && one.plural === resource)?.subresources
  return subresources !== undefined && (subresource === "" || subresource === "scale"
    || (subresources.includes(subresource) && verb !== "get" && verb !== "watch"))
}
