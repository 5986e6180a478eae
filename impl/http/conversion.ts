/** Converts the custom objects of a response by their webhook. Nothing stored changes, so no trace has the call. */
import { plainError } from "#impl/api-server/status.ts"
import { type ApiResource, groupVersionOf } from "#impl/http/api-resources.ts"
import type { Backend } from "#impl/http/backend.ts"
import { Refusal } from "#impl/http/refusals.ts"
import { uuidOn } from "#impl/http/simulated-host.ts"
import { callWebhook } from "#impl/http/webhook-client.ts"
import type { ApiObject } from "#model/kinds.ts"
import { conversionFailure, conversionReview, conversionWebhookOf, convertedBy }
  from "#model/objects/conversion-review.ts"
import { schemaOf } from "#model/objects/custom-resource-definition.ts"
import { normalized } from "#model/objects/custom-schema.ts"

const webhookOf = ({ custom }: ApiResource, { webhookPorts }: Backend): ReturnType<typeof conversionWebhookOf> =>
  custom && conversionWebhookOf(custom.definition, [...webhookPorts?.keys() ?? []])

export const hasConversionWebhook = (resource: ApiResource, backend: Backend): boolean =>
  webhookOf(resource, backend) !== undefined

/** Throws Refusal. */
export const converted = async (
  resource: ApiResource, objects: ReadonlyArray<ApiObject>, backend: Backend
): Promise<ReadonlyArray<ApiObject>> => {
  const webhook = webhookOf(resource, backend)
  if (webhook === undefined) return objects
  const [{ definition, version }, apiVersion, uid] = [resource.custom!, groupVersionOf(resource), uuidOn(backend.host)]
  const others = objects.filter((one) => one.apiVersion !== apiVersion)
  if (others.length === 0) return objects
  const answer = await callWebhook(
    { ...webhook, review: conversionReview(definition, uid, others, apiVersion) }, backend)
  const results = "error" in answer ? answer.error : convertedBy(answer.body, uid, others, apiVersion)
  if (typeof results === "string") throw new Refusal(plainError(conversionFailure(others[0]!, results)))
  let next = 0
  return objects.map((one) =>
    one.apiVersion === apiVersion ? one : normalized(schemaOf(version), results[next++], []) as ApiObject)
}
