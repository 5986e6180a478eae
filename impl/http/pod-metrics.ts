/**
 * The usage of pods, as metrics-server provides it to the HorizontalPodAutoscaler controller.
 *
 * Deviates: metrics.k8s.io serves only the list of a namespace's pods, and is not in discovery.
 */
import { failure, methodNotAllowed } from "#impl/api-server/status.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import { podMetricsResource } from "#impl/ports/metrics.ts"
import { labelRequirement, labelTerms } from "#model/objects/selector-text.ts"

const list = async ({ backend, client, query, user }: Call, namespace: string): Promise<Reply> => {
  const labelSelector = query.get("labelSelector") ?? ""
  const invalid = labelTerms(labelSelector).find((term) => labelRequirement(term) === undefined)
  if (invalid !== undefined) throw invalidRequest(`labelSelector: cannot parse "${invalid}"`)
  const request = { verb: "list", resource: podMetricsResource, namespace, labelSelector, user } as unknown as Request
  const result = await backend.send(client, request).result
  if (result.type !== "list") throw new Refusal(failure(503, "ServiceUnavailable", "no metrics are available"))
  const object = { kind: "PodMetricsList", apiVersion: "metrics.k8s.io/v1beta1", metadata: {}, items: result.items }
  return { code: 200, object }
}

/** Returns undefined for any other path. Throws Refusal. */
export const podMetricsAt = (call: Call): Promise<Reply> | undefined => {
  const namespace = /^\/apis\/metrics\.k8s\.io\/v1beta1\/namespaces\/([^/]+)\/pods$/.exec(call.path)?.[1]
  if (namespace === undefined) return undefined
  if (call.method !== "GET" || call.query.has("watch")) throw new Refusal(methodNotAllowed)
  return list(call, namespace)
}
