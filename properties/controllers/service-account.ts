/** Properties of the ServiceAccount controller: every namespace has a default ServiceAccount for its pods. */
import { isDefault, lawful } from "#model/controllers/service-account.ts"
import { controllerProperties } from "#properties/controller.ts"
import type { Controller } from "#properties/controller/description.ts"
import { committed } from "#properties/history.ts"
import { type Property, sometimes } from "#properties/property.ts"

const namespace: Controller<"namespaces", "serviceaccounts"> = {
  component: "service-account", name: "a namespace", queue: "serviceaccount", of: "namespaces", owns: "serviceaccounts",
  ownerOf: ({ metadata }) => metadata.namespace, isForgetful: true,
  counts: isDefault, wants: () => 1, status: [], lawful
}

export const properties: ReadonlyArray<Property> = [
  ...controllerProperties(namespace),
  sometimes("service-account.default-recreated", "a deleted default ServiceAccount is recreated", () => {
    const deleted = new Set<string>()
    return (line) => {
      const account = committed(line, "serviceaccounts")
      if (account?.type === "object.deleted") deleted.add(account.key)
      return account?.type === "object.created" && deleted.has(account.key)
    }
  }, ["serviceaccounts."])
]
