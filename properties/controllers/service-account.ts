/** Properties of the ServiceAccount controller: every namespace has a default ServiceAccount for its pods. */
import { isDefault, lawful } from "#model/controllers/service-account.ts"
import { keyOf } from "#model/kinds.ts"
import { controllerProperties } from "#properties/controller.ts"
import type { Controller } from "#properties/controller/description.ts"
import { type Property, sometimes } from "#properties/property.ts"

const namespace: Controller<"namespaces", "serviceaccounts"> = {
  component: "service-account", name: "a namespace", queue: "serviceaccount", of: "namespaces", owns: "serviceaccounts",
  ownerOf: ({ metadata }) => metadata.namespace, isStateless: true,
  counts: isDefault, wants: () => 1, status: [], lawful
}

export const properties: ReadonlyArray<Property> = [
  ...controllerProperties(namespace),
  sometimes({
    id: "service-account.default-recreated", says: "a deleted default ServiceAccount is recreated",
    each: "serviceaccounts.created",
    while: (account, { now }) => [...now.serviceaccounts.history(keyOf(account))].length > 1
  })
]
