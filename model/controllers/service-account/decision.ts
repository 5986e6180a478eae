/**
 * service-account: what one sync of a namespace may write.
 *
 * States: idle, active, inactive (initial: idle).
 * Time:   none.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/serviceaccount/serviceaccounts_controller.go syncNamespace, v1.36.
 */
import { setup } from "xstate"
import { assignmentOf, guardOf, type Rule } from "#model/described.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"
import type { Observed, Specification, Work } from "#model/specification.ts"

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

type Event = Observed<View> | Write | { readonly type: "view.dropped" }

const guard = guardOf<View, Event>

const chart = setup({
  types: { context: {} as View, events: {} as Event },
  guards: {
    isActive: guard({
      isActive: {
        requires: "the phase of the namespace in event.view is Active",
        holds: (_, { view }: Observed<View>) => isActive(view)
      }
    }),
    createsMissingAccount: guard(creation)
  },
  actions: {
    observe: assignmentOf<View, Event>("Sets the context to event.view.", (_, { view }: Observed<View>) => view)
  }
}).createMachine({
  id: "decision",
  context: {} as View,
  initial: "idle",
  states: {
    idle: {
      description: "No sync is deciding.",
      on: {
        "view.observed": [
          { guard: "isActive", target: "active", actions: "observe" },
          { target: "inactive", actions: "observe" }
        ]
      }
    },
    active: {
      description: "The sync creates the default ServiceAccount if it is missing.",
      on: {
        "account.created": { guard: "createsMissingAccount", target: "active" },
        "view.dropped": { target: "idle" }
      }
    },
    inactive: {
      description: "The namespace is terminating. The sync writes nothing.",
      on: { "view.dropped": { target: "idle" } }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
