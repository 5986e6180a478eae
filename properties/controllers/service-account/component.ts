/** The ServiceAccount controller as the checks see it. */
import { isDefault } from "#model/controllers/service-account.ts"
import { specification, type View, type Write } from "#model/controllers/service-account/decision.ts"
import type { ApiObject } from "#model/kinds.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import type { History } from "#properties/history.ts"
import { cachedComponent } from "#properties/specification/cached.ts"
import type { Component, Postponement } from "#properties/specification/component.ts"

const missedByRelist: Postponement = { exemption: { name: "missed-by-relist" }, until_ms: Infinity }

/**
 * A new list shows no trace of an account that was created and deleted while the informer had no watch. The controller
 * then does not replace it until another event triggers a sync.
 * Source: client-go tools/cache/the_real_fifo.go Replace; serviceaccounts_controller.go, v1.36.
 */
const wasMissed = ({ able, informers, now, views }: History, { metadata }: ApiObject): boolean => {
  const [last, before] = now.serviceaccounts.history(`${metadata.name}/${defaultAccount}`)
  const uid = before?.object?.metadata.uid
  if (last === undefined || uid === undefined) return false
  if (views.isExternal("serviceaccount-controller")) return views.mayHaveMissedObject("serviceaccounts", uid)
  const leader = able.actor("controller-manager") ?? ""
  return informers.skipped(leader, "serviceaccounts", now.serviceaccounts.first(uid)!.revision, last.revision)
}

export const serviceAccountController: Component<View, Write> = cachedComponent<View, Write>({
  name: "the ServiceAccount controller",
  part: "serviceaccount-controller",
  queues: ["serviceaccount"],
  of: "namespaces",
  reads: ["namespaces", "serviceaccounts"],
  reaction_ms: 0,
  specification,
  viewOf: ({ serviceaccounts }, namespace: Namespace) => ({
    namespace,
    hasDefaultAccount: serviceaccounts.named(`${namespace.metadata.name}/${defaultAccount}`) !== undefined
  }),
  subjectsOf: { serviceaccounts: ({ metadata }) => [metadata.namespace] },
  writeOf: ({ change, object, resource }) => {
    if (resource !== "serviceaccounts") return undefined
    return change === "created"
      ? { type: "account.created", account: object as ServiceAccount }
      : { type: "account.changed" }
  },
  madeFor: (write) =>
    write.type === "account.created" && isDefault(write.account) ? write.account.metadata.namespace : undefined,
  waits: (history) => (namespace) => (wasMissed(history, namespace) ? [missedByRelist] : [])
})
