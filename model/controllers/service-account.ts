/**
 * service-account: keeps a ServiceAccount named `default` in each active namespace.
 *
 * States: those of the shared controller sync (model/controller.ts); a ServiceAccount's lifecycle is api-server.object.
 * Time:   none.
 * Errors: neither AlreadyExists nor a rejection by a terminating namespace is a failure.
 * Source: kubernetes.io, "Managing Service Accounts". The rules are in service-account/decision.ts.
 */
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"

export const isDefault = ({ metadata }: Pick<ServiceAccount, "metadata">): boolean => metadata.name === defaultAccount
