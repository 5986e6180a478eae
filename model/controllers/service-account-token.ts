/**
 * service-account-token: writes a token into each Secret that asks for one, and deletes that Secret with its
 * ServiceAccount.
 *
 * States: idle, orphaned, owned (initial: idle).
 * Time:   none.
 * Errors: a failed write is retried. After a conflict, the other client's update causes a sync.
 * Source: kubernetes.io, "Managing Service Accounts"; tokens_controller.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { accountUidKey, type Secret } from "#model/objects/secret.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly secret: Secret
  readonly accountUid: string | undefined
}
export type Write = { readonly type: "secret.filled"; readonly secret: Secret } | { readonly type: "secret.deleted" }

const isComplete = ({ data }: Secret): boolean => Boolean(data?.["token"]) && Boolean(data?.["namespace"])

const due = ({ accountUid, secret }: View): ReadonlyArray<Work<Write>> => {
  if (accountUid !== undefined) {
    // The API server refuses every change to the data of an immutable Secret.
    if (secret.immutable === true) return []
    return isComplete(secret) ? [] : [{ name: "token", write: "secret.filled", detail: "it lacks its token" }]
  }
  const detail = "it still exists, although its ServiceAccount does not"
  return hasDeletionTimestamp(secret) ? [] : [{ name: "deletion", write: "secret.deleted", detail }]
}

const chart = decisionChart<View, Write>({
  view: {
    secret: "The Secret, whose type is kubernetes.io/service-account-token.",
    accountUid: `The uid of the ServiceAccount that the Secret's annotations name. It is absent if neither the cache nor
      the API server has one with that name, and with that uid if the annotations give one.`
  },
  writes: {
    "secret.filled": "Updates the Secret to event.secret.",
    "secret.deleted": "Deletes the Secret, with its uid as a precondition."
  },
  work: {
    token: "The state is owned, the Secret is not immutable, and its data lack the token or the namespace.",
    deletion: "The state is orphaned, and the Secret has no deletionTimestamp."
  },
  states: {
    orphaned: {
      when: { requires: "accountUid is absent", holds: ({ accountUid }) => accountUid === undefined },
      description: "The sync deletes the Secret.",
      allows: { "secret.deleted": {} }
    },
    owned: {
      description: "The sync adds what the Secret lacks.",
      allows: {
        "secret.filled": {
          fillsSecret: {
            isComplete: {
              requires: "the data of event.secret have a token and a namespace",
              holds: (_, { secret }) => isComplete(secret)
            },
            keepsToken: {
              requires: "event.secret has the token that the Secret had, if any",
              holds: ({ secret: { data } }, { secret }) => !data?.["token"] || secret.data?.["token"] === data["token"]
            },
            namesAccount: {
              requires: `the annotation ${accountUidKey} of event.secret is accountUid`,
              holds: ({ accountUid }, { secret }) => secret.metadata.annotations?.[accountUidKey] === accountUid
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
