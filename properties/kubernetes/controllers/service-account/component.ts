/** The ServiceAccount controller as the checks see it. */
import { isDefault } from "#model/controllers/service-account.ts"
import { specification, type View, type Write } from "#model/controllers/service-account/decision.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import { unlessObserved } from "#properties/kubernetes/controller/missed.ts"
import { cachedComponent } from "#properties/framework/specification/cached.ts"
import type { Component } from "#properties/framework/specification/component.ts"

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
  waits:
    (history) =>
    ({ metadata }) =>
      unlessObserved(history, "serviceaccount-controller", "serviceaccounts", `${metadata.name}/${defaultAccount}`)
})
