/**
 * Decides whether a webhook behind a Service answers.
 *
 * Source: apiserver util/proxy/proxy.go ResolveEndpoint, v1.36.
 * Deviates: A webhook behind a Service gets no packet. It allows every request unchanged while the Service has a ready
 * endpoint whose pod is not terminating. (row webhook-calls)
 */
import { cachedList } from "#impl/api-server/admission/cached.ts"
import type { Cachers } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import type { Webhook } from "#impl/api-server/webhooks/matching.ts"
import type { Objects } from "#model/kinds.ts"
import { selects } from "#model/objects/label-selector.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"

/** Undefined if the webhook answers. */
export const whyUnanswered = (
  cachers: Cachers,
  { name, namespace, port = 443 }: NonNullable<Webhook["clientConfig"]["service"]>,
  ignoresEndpoints = false
): string | undefined => {
  const service = cachers.services.cache.get(keyFor("services", namespace, name)) as Objects["services"] | undefined
  if (service === undefined) return `service "${name}" not found`
  if (service.spec.type === "ExternalName" || Object.keys(service.spec.selector ?? {}).length === 0) return undefined
  const unanswered = `no endpoints available for service "${name}"`
  if (ignoresEndpoints) {
    const selector = { matchLabels: service.spec.selector! }
    const hasBackend = cachedList<Objects["pods"]>(cachers, "pods", namespace).some(
      (pod) => isActive(pod) && isReady(pod) && selects(selector, pod.metadata.labels ?? {})
    )
    return hasBackend ? undefined : unanswered
  }
  const servicePort = service.spec.ports?.find((own) => own.port === port)
  if (servicePort === undefined) return `no service port ${port} found for service "${name}"`
  const isAnswered = cachedList<Objects["endpointslices"]>(cachers, "endpointslices", namespace)
    .filter(({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === name)
    .filter(({ ports }) => ports?.some((own) => (own.name ?? "") === (servicePort.name ?? "")))
    .flatMap(({ endpoints }) => endpoints ?? [])
    .some(({ conditions, targetRef }) => {
      const pod = cachers.pods.cache.get(keyFor("pods", namespace, targetRef?.name ?? ""))
      return conditions?.ready === true && pod !== undefined && pod.metadata.deletionTimestamp === undefined
    })
  return isAnswered ? undefined : unanswered
}
