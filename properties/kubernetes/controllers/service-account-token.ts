/** Properties of the token controller. */
import { specification, type View, type Write } from "#model/controllers/service-account-token.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { accountNameKey, accountUidKey, type Secret, tokenType } from "#model/objects/secret.ts"
import type { Property } from "#properties/framework/property.ts"
import { cachedComponent, liveIn } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import { beginsDeletion, isOnlyForItself, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { unlessObserved } from "#properties/kubernetes/controller/missed.ts"

const part = "serviceaccount-token-controller"

const isToken = ({ type }: Secret): boolean => type === tokenType
const accountKeyOf = ({ metadata }: Secret): string => `${metadata.namespace}/${metadata.annotations?.[accountNameKey]}`

const tokenController = cachedComponent<View, Write>({
  name: "the token controller",
  part,
  queues: ["serviceaccount_tokens_secret"],
  of: "secrets",
  reads: ["secrets", "serviceaccounts"],
  liveReads: ["serviceaccounts"],
  reaction_ms: 0,
  specification,
  isSubject: isToken,
  viewOf: (caches, secret: Secret, origin) => {
    const key = accountKeyOf(secret)
    const wanted = secret.metadata.annotations?.[accountUidKey]
    const uids = [caches.serviceaccounts.named(key), liveIn(caches, origin, "serviceaccounts", key)].flatMap(
      (account) => account?.metadata.uid ?? []
    )
    return { secret, accountUid: uids.find((uid) => !wanted || uid === wanted) }
  },
  subjectsOf: {
    serviceaccounts: (account, { secrets }) =>
      secrets
        .by("namespace", account.metadata.namespace)
        .filter((secret) => isToken(secret) && accountKeyOf(secret) === keyOf(account))
        .map(keyOf)
  },
  writeOf: ({ change, line, object, previous, resource }, history) => {
    const secret = object as Secret
    if (resource !== "secrets" || !isToken(secret)) return undefined
    if (beginsDeletion(history, line)) return { type: "secret.deleted" }
    const isFilled = change === "updated" && !equal(secret.data, (previous as Secret).data)
    return isFilled ? { type: "secret.filled", secret } : undefined
  },
  madeFor: ({ type }, { line, object }, history) =>
    type === "secret.filled" || isOnlyForItself(history, line, object) ? keyOf(object) : undefined,
  waits: (history) => (secret) => unlessObserved(history, part, "serviceaccounts", accountKeyOf(secret as Secret))
})

export const properties: ReadonlyArray<Property> = [
  allowed(tokenController, {
    id: "service-account-token.follows-account",
    says: "a token Secret gets one token of its ServiceAccount, and is deleted only if that account does not exist",
    needs: [writersAndFaults],
    conditions: { "secret.filled": "all", "secret.deleted": "all" }
  }),
  prompt(tokenController, {
    id: "service-account-token.handled-promptly",
    says: "within seconds a token Secret gets its token, or is deleted if its ServiceAccount does not exist",
    needs: [writersAndFaults],
    work: { token: "secret.filled", deletion: "secret.deleted" }
  }),
  settled(tokenController, {
    id: "service-account-token.converges",
    says: "at quiescence each token Secret has a ServiceAccount, and a token unless it is immutable",
    needs: [writersAndFaults]
  })
]
