/**
 * Chooses the webhooks of a snapshot that a run plays: those that fail closed, and whose backend the snapshot shows.
 * Deviates: In a cluster from a snapshot, a webhook gets only the requests for pods.
 */
import { type ApiObject, isKind, keyOf } from "#model/kinds.ts"
import { selects } from "#model/objects/label-selector.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import {
  type Configuration,
  failsClosed,
  podRules,
  serviceOf,
  type Webhook
} from "#properties/application/forecast/webhooks.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { ClusterState, Found } from "#harness/manifests/snapshot/read.ts"

const resources = ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"]

/** The reader adds the group to a resource that `judge` does not check. */
const readerName = (resource: string): string => `${resource}@admissionregistration.k8s.io`

/** The object under the API server's name of its resource, if it is a configuration of webhooks. */
export const asConfiguration = ({ object, resource }: Found): ReadonlyArray<Found> =>
  resources
    .filter((name) => resource === name || resource === readerName(name))
    .map((name) => ({ object, resource: name }))

export const coversWebhooks = (covers: ClusterState["covers"]): boolean =>
  resources.every((resource) => covers(resource) || covers(readerName(resource)))

export interface RecordedWebhook {
  /** Its configuration, as "ValidatingWebhookConfiguration policy". */
  readonly subject: string
  readonly webhook: Webhook
  /** What the input lacks to tell when the webhook refuses a pod. */
  readonly lacks?: string | undefined
  /** True if the input shows that the webhook's Service is gone, or has no ready pod. */
  readonly isDown: boolean
}

export interface Webhooks {
  readonly all: ReadonlyArray<RecordedWebhook>
  /** The configurations with the webhooks that are played. */
  readonly played: ReadonlyArray<ApiObject>
  /** The Services behind those, as "NAMESPACE/NAME". */
  readonly services: ReadonlySet<string>
}

const selectsByLabels = ({ namespaceSelector = {} }: Webhook): boolean => {
  const { matchExpressions = [], matchLabels = {} } = namespaceSelector
  const keys = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)]
  return keys.some((key) => key !== "kubernetes.io/metadata.name")
}

/** `given` are the other objects of the input, with its Services. */
export const webhooksOf = (
  configurations: ReadonlyArray<ApiObject>,
  given: ReadonlyArray<ApiObject>,
  covers: ClusterState["covers"]
): Webhooks => {
  const services = new Map(given.filter((object) => isKind(object, "Service")).map((one) => [keyOf(one), one]))
  const namespaces = new Set(given.filter((object) => isKind(object, "Namespace")).map(keyOf))
  const readyPods = given.filter((object) => isKind(object, "Pod")).filter(isReady)
  const hasNamespaces = given.every((object) => !isKind(object, "Pod") || namespaces.has(object.metadata.namespace))
  const isPlayable = (webhook: Webhook): boolean => failsClosed(webhook) && podRules(webhook).length > 0
  const lackOf = (webhook: Webhook): string | undefined => {
    if (!isPlayable(webhook)) return undefined
    const { namespace } = webhook.clientConfig.service!
    const service = serviceOf(webhook)!
    if (!services.has(service) && !covers("services", namespace)) return `its Service ${service}`
    if (services.has(service) && !covers("pods", namespace)) return `the pods of its Service ${service}`
    return selectsByLabels(webhook) && !hasNamespaces ? "the Namespaces, whose labels it selects by" : undefined
  }
  const isDown = (webhook: Webhook): boolean => {
    const namespace = webhook.clientConfig.service?.namespace
    if (namespace === undefined) return false
    const service = services.get(serviceOf(webhook)!)
    if (service === undefined) return covers("services", namespace)
    const { selector: matchLabels = {} } = service.spec
    const isServed = readyPods.some(
      ({ metadata }) => metadata.namespace === namespace && selects({ matchLabels }, metadata.labels ?? {})
    )
    return !isServed && Object.keys(matchLabels).length > 0 && covers("pods", namespace)
  }

  const all: Array<RecordedWebhook> = []
  const played: Array<ApiObject> = []
  const backends = new Set<string>()
  for (const configuration of configurations) {
    const subject = nameOf(configuration)
    const { webhooks = [] } = configuration as Configuration
    const own = webhooks.map((webhook) => ({ subject, webhook, lacks: lackOf(webhook), isDown: isDown(webhook) }))
    all.push(...own)
    const kept = own
      .filter(({ lacks, webhook }) => lacks === undefined && isPlayable(webhook))
      .map(({ webhook }) => ({ ...webhook, rules: podRules(webhook) }))
    if (kept.length > 0) played.push({ ...configuration, webhooks: kept } as unknown as ApiObject)
    for (const webhook of kept) backends.add(serviceOf(webhook)!)
  }
  return { all, played, services: backends }
}
