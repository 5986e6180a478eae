/**
 * service-account: what one sync of a namespace may write.
 *
 * States: idle, active, inactive (initial: idle).
 * Time:   none.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/serviceaccount/serviceaccounts_controller.go syncNamespace, v1.36.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly namespace: Namespace
  readonly hasDefaultAccount: boolean
}

export interface Creation {
  readonly type: "account.created"
  readonly account: Pick<ServiceAccount, "metadata">
}
/** No state allows `account.changed`. */
export type Write = Creation | { readonly type: "account.changed" }

const isActive = ({ namespace }: View): boolean => namespace.status.phase === "Active"

const creation: Rule<View, Creation> = {
  isMissing: {
    requires: "the namespace has no ServiceAccount named default",
    holds: ({ hasDefaultAccount }) => !hasDefaultAccount
  },
  isDefault: {
    requires: "event.account is named default, and is in that namespace",
    holds: ({ namespace }, { account: { metadata } }) =>
      metadata.name === defaultAccount && metadata.namespace === namespace.metadata.name
  }
}

export const due = (view: View): ReadonlyArray<Work<Write>> =>
  isActive(view) && !view.hasDefaultAccount
    ? [{ name: "creation", write: "account.created", detail: "it has no ServiceAccount named default" }]
    : []

const chart = decisionChart<View, Write>({
  view: {
    namespace: "The Namespace.",
    hasDefaultAccount: "True if the cache has a ServiceAccount named default in it."
  },
  writes: {
    "account.created": "Creates the ServiceAccount event.account.",
    "account.changed": "Updates or deletes a ServiceAccount."
  },
  work: { creation: "The namespace is Active, and has no ServiceAccount named default." },
  states: {
    active: {
      when: { requires: "the phase of the namespace is Active", holds: isActive },
      description: "The sync creates the default ServiceAccount if it is missing.",
      allows: { "account.created": { createsMissingAccount: creation } }
    },
    inactive: { description: "The namespace is terminating. The sync writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
