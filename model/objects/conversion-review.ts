/**
 * The request to a conversion webhook, and the check of its response.
 *
 * Source: apiextensions-apiserver pkg/apiserver/conversion/webhook_converter.go, v1.36.
 */
import type { ApiObject } from "#model/kinds.ts"
import type { Definition } from "#model/objects/custom-resource-definition.ts"
import { isRecord } from "#model/objects/record.ts"
import { webhookUrl } from "#model/objects/webhook-url.ts"

export const conversionTimeout_ms = 30_000

/** Undefined without the strategy Webhook, or if the webhook is behind a Service that is not among `hosts`. */
export const conversionWebhookOf = ({ spec: { conversion } }: Definition, hosts?: ReadonlyArray<string>) => {
  const { caBundle, ...client } = conversion?.webhook?.clientConfig ?? {}
  const url = webhookUrl(client, hosts)
  return conversion?.strategy === "Webhook" && url !== undefined
    ? { url, caBundle, timeout_ms: conversionTimeout_ms } : undefined
}

export const conversionReview = (
  { spec }: Definition, uid: string, objects: ReadonlyArray<ApiObject>, desiredAPIVersion: string
): object => ({
  apiVersion: `apiextensions.k8s.io/${
    spec.conversion?.webhook?.conversionReviewVersions?.find((one) => /^v1(beta1)?$/.test(one)) ?? "v1"}`,
  kind: "ConversionReview", request: { uid, desiredAPIVersion, objects }
})

/** The converted objects, or why the response is unusable. Of the metadata, only labels and annotations may change. */
export const convertedBy = (
  body: unknown, uid: string, objects: ReadonlyArray<ApiObject>, apiVersion: string
): ReadonlyArray<ApiObject> | string => {
  const response = isRecord(body) ? body["response"] : undefined
  if (!isRecord(response)) return "no response provided"
  if (response["uid"] !== uid) return `expected response.uid="${uid}", got ${JSON.stringify(response["uid"])}`
  const { convertedObjects: converted, result } = response
  const { message, status } = isRecord(result) ? result : {} as Readonly<Record<string, unknown>>
  if (status !== "Success") return typeof message === "string" ? message : "response.result.status was not 'Success'"
  if (!Array.isArray(converted) || converted.length !== objects.length) {
    return `returned ${Array.isArray(converted) ? converted.length : 0} objects, expected ${objects.length}`
  }
  const wrong = converted.findIndex((one: unknown, i) => !isRecord(one) || !isRecord(one["metadata"])
    || one["apiVersion"] !== apiVersion || one["kind"] !== objects[i]!.kind
    || (one["metadata"]["name"] ?? "") !== (objects[i]!.metadata.name ?? ""))
  if (wrong >= 0) return `returned invalid object at index ${wrong}: expected the same kind and name in ${apiVersion}`
  return (converted as ReadonlyArray<ApiObject>).map((one, i) => {
    const { annotations: _annotations, labels: _labels, ...kept } = objects[i]!.metadata
    const { annotations, labels } = one.metadata
    return { ...one, metadata: { ...kept, ...labels && { labels }, ...annotations && { annotations } } } as ApiObject
  })
}

export const conversionFailure = ({ apiVersion, kind }: ApiObject, reason: string): string =>
  `conversion webhook for ${apiVersion}, Kind=${kind} failed: ${reason}`
