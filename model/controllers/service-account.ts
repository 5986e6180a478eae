/**
 * service-account: keeps a ServiceAccount named `default` in each active namespace.
 *
 * States: those of the shared controller sync (model/controller.ts); a ServiceAccount's lifecycle is api-server.object.
 * Time:   none.
 * Errors: neither AlreadyExists nor a rejection by a terminating namespace is a failure.
 * Source: kubernetes.io, "Managing Service Accounts". The rules are in service-account/decision.ts.
 */
import type { Written } from "#model/controller.ts"
import { specification } from "#model/controllers/service-account/decision.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import { unmetBy } from "#model/specification.ts"

export const isDefault = ({ metadata }: Pick<ServiceAccount, "metadata">): boolean => metadata.name === defaultAccount

/**
 * Says why the latest write is invalid, given the namespace and its observed accounts; undefined if it is valid.
 * @deprecated Use `unmetBy` with the specification.
 */
export const lawful = (
  namespace: Namespace, accounts: ReadonlyArray<ServiceAccount>, { creations, last }: Written<ServiceAccount>
): string | undefined => {
  if (last.verb !== "create" || last.resource !== "serviceaccounts") return `${last.verb}s ${last.resource}`
  const account = last.object ?? { metadata: { name: defaultAccount, namespace: namespace.metadata.name } }
  const write = { type: "account.created", account }
  const view = { namespace, hasDefaultAccount: creations > 1 || accounts.some(isDefault) }
  const [unmet] = unmetBy(specification.chart, view, write)
  return unmet && `makes a write that requires that ${unmet.requires}`
}
