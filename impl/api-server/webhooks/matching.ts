/**
 * Finds the admission webhooks whose rules and selectors match a request.
 *
 * Source: apiserver admission/plugin/webhook/{generic,predicates}, v1.36.
 */
import { cachedList } from "#impl/api-server/admission/cached.ts"
import type { Cachers } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import type { ApiObject } from "#model/kinds.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Schemas } from "#model/objects/metadata.ts"

export type Webhook = Schemas["io.k8s.api.admissionregistration.v1.MutatingWebhook"]
/** Admission policies match in the same way. */
export type Matcher = Pick<Webhook, "matchPolicy" | "namespaceSelector" | "objectSelector" | "rules">
export type Operation = "CREATE" | "UPDATE" | "DELETE"
export type Phase = "mutating" | "validating"

/** What a request is for. */
export interface Addressed {
  readonly group: string
  /** The request's version first, then the other served ones. */
  readonly versions: ReadonlyArray<string>
  readonly plural: string
  readonly subresource: string
  /** "" for a resource without namespaces. */
  readonly namespace: string
}

const has = (list: ReadonlyArray<string> = [], value: string): boolean => list.includes("*") || list.includes(value)

/** In the order of their configurations' names. */
export const webhooksIn = (cachers: Cachers, phase: Phase): ReadonlyArray<Webhook> =>
  cachedList<{ readonly webhooks?: ReadonlyArray<Webhook> }>(cachers, `${phase}webhookconfigurations`)
    .flatMap(({ webhooks = [] }) => webhooks)

/** The version in which the webhook wants the objects; undefined if no rule matches. */
export const versionFor = (webhook: Matcher, addressed: Addressed, operation: Operation): string | undefined => {
  const { group, namespace, plural, subresource, versions } = addressed
  // A webhook must not be able to block changes of the configurations.
  if (group === "admissionregistration.k8s.io") return undefined
  const rules = (webhook.rules ?? []).filter(({ apiGroups, operations, resources = [], scope = "*" }) =>
    has(apiGroups, group) && has(operations, operation)
    && (scope === "*" || (scope === "Cluster") === (namespace === ""))
    && resources.map((one) => one.split("/"))
      .some(([name, part = ""]) => has([name!], plural) && has([part], subresource)))
  return versions.slice(0, webhook.matchPolicy === "Exact" ? 1 : undefined)
    .find((version) => rules.some(({ apiVersions }) => has(apiVersions, version)))
}

/** `objects` are the new and the old object, as far as they exist. */
export const isSelected = (
  cachers: Cachers, { namespaceSelector = {}, objectSelector = {} }: Matcher, { group, namespace, plural }: Addressed,
  objects: ReadonlyArray<ApiObject>
): boolean => {
  const scope = group === "" && plural === "namespaces" ? objects[0]
    : namespace === "" ? undefined : cachers.namespaces.cache.get(keyFor("namespaces", "", namespace))
  return (scope === undefined || selects(namespaceSelector, scope.metadata.labels ?? {}))
    && objects.some(({ metadata }) => selects(objectSelector, metadata?.labels ?? {}))
}
