/**
 * The resource, custom and external metrics APIs, as the HorizontalPodAutoscaler controller calls them.
 *
 * Source: k8s.io/metrics pkg/client/custom_metrics/versioned_client.go, pkg/client/external_metrics/client.go, v1.36.
 * Deviates: The metrics APIs serve only the requests of that controller. Discovery lists only custom.metrics.k8s.io,
 * which the controller looks up there, and only while a component is replaced. No property sees this, because it
 * changes only a response to a read.
 */
import { failure, methodNotAllowed } from "#impl/api-server/status.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import { type MetricsRequest, podMetricsResource } from "#impl/ports/metrics.ts"
import { labelRequirement, labelTerms } from "#model/objects/selector-text.ts"

const metricsPath = /^\/apis\/([a-z.]*metrics\.k8s\.io\/v\w+)\/namespaces\/([^/]+)\/(.+)$/

const listKinds: ReadonlyMap<string, string> = new Map([
  ["metrics.k8s.io/v1beta1", "PodMetricsList"],
  ["custom.metrics.k8s.io/v1beta2", "MetricValueList"],
  ["external.metrics.k8s.io/v1beta1", "ExternalMetricValueList"]
])

const decoded = (segment: string): string => {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw invalidRequest(`cannot decode the path segment "${segment}"`)
  }
}

/** `segments` are those after the namespace. Undefined if the API has no such path. */
const requestOf = (
  apiVersion: string,
  segments: ReadonlyArray<string>,
  query: URLSearchParams
): Omit<MetricsRequest, "namespace"> | undefined => {
  const labelSelector = query.get("labelSelector") ?? ""
  const [first = "", second = "", third = ""] = segments
  if (apiVersion.startsWith("metrics.")) return segments.join("/") === "pods" ? { labelSelector } : undefined
  if (apiVersion.startsWith("external.")) {
    const metric = { type: "External", name: first, selector: labelSelector }
    return segments.length === 1 ? { labelSelector, metric } : undefined
  }
  const selector = query.get("metricLabelSelector") ?? ""
  if (segments.length === 2 && first === "metrics") {
    return { labelSelector, metric: { type: "Object", name: second, selector } }
  }
  if (segments.length !== 3) return undefined
  if (first === "pods" && second === "*") return { labelSelector, metric: { type: "Pods", name: third, selector } }
  return { labelSelector, metric: { type: "Object", name: third, selector, object: second } }
}

const list = async ({ backend, client, user }: Call, apiVersion: string, given: MetricsRequest): Promise<Reply> => {
  const invalid = labelTerms(given.labelSelector).find((term) => labelRequirement(term) === undefined)
  if (invalid !== undefined) throw invalidRequest(`labelSelector: cannot parse "${invalid}"`)
  const request = { verb: "list", resource: podMetricsResource, ...given, user } as unknown as Request
  const result = await backend.send(client, request).result
  if (result.type !== "list") throw new Refusal(failure(503, "ServiceUnavailable", "no metrics are available"))
  return { code: 200, object: { kind: listKinds.get(apiVersion), apiVersion, metadata: {}, items: result.items } }
}

/** Returns undefined for any other path. Throws Refusal. */
export const metricsAt = (call: Call): Promise<Reply> | undefined => {
  const [, apiVersion = "", namespace = "", rest = ""] = metricsPath.exec(call.path) ?? []
  if (!listKinds.has(apiVersion)) return undefined
  const request = requestOf(apiVersion, rest.split("/").map(decoded), call.query)
  if (request === undefined) return undefined
  if (call.method !== "GET" || call.query.has("watch")) throw new Refusal(methodNotAllowed)
  return list(call, apiVersion, { namespace, ...request })
}
