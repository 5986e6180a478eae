/**
 * service-account: keeps a ServiceAccount named `default` in each active namespace.
 *
 * States: those of the shared controller sync (model/controller.ts); a ServiceAccount's lifecycle is api-server.object.
 * Time:   none.
 * Errors: neither AlreadyExists nor a rejection by a terminating namespace is a failure.
 * Source: kubernetes.io, "Managing Service Accounts", from which `lawful` is written.
 */
import type { Written } from "#model/controller.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"

export const isDefault = ({ metadata }: ServiceAccount): boolean => metadata.name === defaultAccount

/** Says why the latest write is invalid, given the namespace and its observed accounts; undefined if it is valid. */
export const lawful = (
  { metadata, status }: Namespace, accounts: ReadonlyArray<ServiceAccount>, written: Written<ServiceAccount>
): string | undefined => {
  const { creations, last } = written
  if (last.verb !== "create" || last.resource !== "serviceaccounts") return `${last.verb}s ${last.resource}`
  if (status.phase !== "Active") return `creates an account in a namespace that is ${status.phase}`
  if (creations > 1 || accounts.some(isDefault)) return "creates an account that it already saw or created"
  if (last.object === undefined) return undefined
  const { name, namespace } = last.object.metadata
  return name === defaultAccount && namespace === metadata.name ? undefined
    : `creates ${namespace}/${name} for the namespace ${metadata.name}`
}
