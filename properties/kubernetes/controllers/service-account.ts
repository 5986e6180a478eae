/** Properties of the ServiceAccount controller: every namespace has a default ServiceAccount for its pods. */
import { keyOf } from "#model/kinds.ts"
import { controllerProperties } from "#properties/kubernetes/controller.ts"
import type { Controller } from "#properties/kubernetes/controller/description.ts"
import { serviceAccountController } from "#properties/kubernetes/controllers/service-account/component.ts"
import { type Property, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const namespace: Controller<"namespaces", "serviceaccounts"> = {
  component: "service-account", name: "a namespace", queue: "serviceaccount", of: "namespaces", owns: "serviceaccounts",
  ownerOf: ({ metadata }) => metadata.namespace
}

export const properties: ReadonlyArray<Property> = [
  ...controllerProperties(namespace),
  allowed(serviceAccountController, {
    id: "service-account.no-excess-creations", invariants: [80],
    says: "the controller creates a default ServiceAccount only for an active namespace that lacks one",
    conditions: { "account.created": "all" }
  }),
  allowed(serviceAccountController, {
    id: "service-account.writes-match-cache", invariants: [79, 80, 81], needs: ["informers"],
    says: "every write in a sync of a namespace is justified by the controller's informer caches",
    conditions: { "account.created": "all", "account.changed": "all" }
  }),
  ...[
    { id: "service-account.converges-promptly", says: "a namespace gets its default ServiceAccount within seconds" },
    { id: "service-account.desired-count-reached", says: "a namespace eventually has its default ServiceAccount" }
  ].map((claim) =>
    prompt(serviceAccountController, { ...claim, invariants: [79], work: { creation: "account.created" } })),
  settled(serviceAccountController, {
    id: "service-account.converges", invariants: [79], says: "at quiescence a namespace has its default ServiceAccount"
  }),
  sometimes({
    id: "service-account.default-recreated", says: "a deleted default ServiceAccount is recreated",
    each: "serviceaccounts.created",
    while: (account, { now }) => [...now.serviceaccounts.history(keyOf(account))].length > 1
  })
]
