/** Says in sentences what the simulator stores but does not act on, from the table of fields. */
import { defaultControllers, defaultPlugins } from "#model/default-components.ts"
import { allRows } from "#model/objects/fields.ts"
import { gapsIn } from "#model/objects/fields/gaps.ts"
import { routeDetails } from "#model/objects/fields/network.ts"
import { type WebhookClient, webhookUrl } from "#model/objects/webhook-url.ts"

/** An object that the API server accepts, with or without defaults. */
export interface Manifest {
  readonly kind?: string
  readonly metadata?: {
    readonly name?: string; readonly generateName?: string; readonly annotations?: Readonly<Record<string, string>>
  }
}

interface Webhook { readonly clientConfig?: WebhookClient }
interface WithWebhooks {
  readonly webhooks?: ReadonlyArray<Webhook>
  readonly spec?: { readonly conversion?: { readonly webhook?: Webhook } }
}

const hasUncalledWebhook = ({ spec, webhooks }: WithWebhooks, hosts?: ReadonlyArray<string>): boolean =>
  [webhooks, spec?.conversion?.webhook].flat()
    .some((webhook) => webhook?.clientConfig?.service && webhookUrl(webhook.clientConfig, hosts) === undefined)

const components = [...Object.values(defaultPlugins), ...Object.values(defaultControllers)]
const tableOrder = allRows.flatMap(({ gaps }) => gaps.map(({ says }) => says))

function* sentencesOf(object: Manifest, isServed: boolean, hosts?: ReadonlyArray<string>): Generator<string> {
  for (const support of components) if ("affects" in support && support.affects(object)) yield support.missing
  if (object.kind === "HTTPRoute") yield routeDetails.says
  if (isServed && hasUncalledWebhook(object as WithWebhooks, hosts)) yield "A webhook behind a Service is not called"
  if (!isServed && object.kind?.endsWith("WebhookConfiguration")) {
    yield "A webhook that answers, or has a url, allows every request unchanged"
  }
  for (const { gap } of gapsIn(object)) yield gap.says
}

const names_max = 3
const namesOf = (objects: ReadonlyArray<Manifest>): string => {
  const names = [...new Set(objects.map(({ kind, metadata }) => `${kind} ${metadata?.name ?? metadata?.generateName}`))]
  const more = names.length - names_max
  return names.slice(0, names_max).join(", ") + (more > 0 ? ` and ${more} more` : "")
}

/**
 * Returns one sentence for each such feature, with the objects that use it. A served cluster calls the webhooks that
 * have a url, or whose Service is among `hosts`.
 */
export const notSimulated = (
  objects: ReadonlyArray<Manifest>, isServed = false, hosts?: ReadonlyArray<string>
): ReadonlyArray<string> => {
  const users = new Map<string, Array<Manifest>>()
  for (const object of objects) {
    for (const sentence of sentencesOf(object, isServed, hosts)) {
      if (!users.has(sentence)) users.set(sentence, [])
      users.get(sentence)!.push(object)
    }
  }
  return [...users.keys()]
    .sort((a, b) => tableOrder.indexOf(a) - tableOrder.indexOf(b))
    .map((sentence) => `${sentence}: ${namesOf(users.get(sentence)!)}`)
}
