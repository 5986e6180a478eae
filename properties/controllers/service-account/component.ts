/** The ServiceAccount controller as the checks see it. */
import { isDefault } from "#model/controllers/service-account.ts"
import { specification, type View, type Write } from "#model/controllers/service-account/decision.ts"
import type { ApiObject } from "#model/kinds.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import { committed, type History } from "#properties/history.ts"
import type { Component, Postponement } from "#properties/specification/component.ts"
import { statelessComponent } from "#properties/specification/stateless.ts"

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

export const serviceAccountController: Component<View, Write> = statelessComponent<View, Write>({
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
  subjectKeyOf: (_, key) => key.split("/")[0]!,
  writeAt: (_, line) => {
    const change = committed(line, "serviceaccounts")
    if (change === undefined || change.type === "object.seen") return undefined
    return change.type === "object.created"
      ? { type: "account.created", account: change.object }
      : { type: "account.changed" }
  },
  isOwn: (write) => write.type === "account.created" && isDefault(write.account),
  waits: (history) => (namespace) => (wasMissed(history, namespace) ? [missedByRelist] : [])
})
