/**
 * service-account-token: fills the Secrets that ask for a ServiceAccount's token, and deletes those whose
 * ServiceAccount is gone. Spec: model/controllers/service-account-token.ts.
 *
 * Source: pkg/controller/serviceaccount/tokens_controller.go, v1.36.
 * Deviates: A token has no signature, and no API server accepts it. (row unsigned-token)
 * Deviates: The name of a deleted token Secret stays in the `secrets` of its ServiceAccount.
 * (row deleted-token-stays-listed)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { keyOf } from "#model/kinds.ts"
import { workers } from "#model/limits/controllers/service-account-token.ts"
import { equal } from "#model/objects/equality.ts"
import { accountNameKey, accountUidKey, type Secret, tokenType } from "#model/objects/secret.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"

export interface Parts extends framework.Parts {
  /** The PEM certificate for ca.crt. */
  readonly rootCertificate?: string | undefined
  /** Reads a ServiceAccount that the cache lacks, since it may be newer than the cache. */
  readonly live: (on: Services, secret: Secret) => Effect.Effect<ServiceAccount | undefined, ApiError>
}
type OwnParts = Pick<Parts, "live" | "rootCertificate">

const accountNameOf = ({ metadata }: Secret): string => metadata.annotations?.[accountNameKey] ?? ""

const belongsTo = (secret: Secret, account: ServiceAccount | undefined): account is ServiceAccount => {
  const uid = secret.metadata.annotations?.[accountUidKey]
  return account?.metadata.name === accountNameOf(secret) && (!uid || uid === account.metadata.uid)
}

/** It has the three parts of a JSON Web Token, so that a client can read its claims. */
const tokenOf = (secret: Secret, { metadata }: ServiceAccount): string => {
  const claims = {
    iss: "kubernetes/serviceaccount",
    "kubernetes.io/serviceaccount/namespace": metadata.namespace,
    "kubernetes.io/serviceaccount/secret.name": secret.metadata.name,
    "kubernetes.io/serviceaccount/service-account.name": metadata.name,
    "kubernetes.io/serviceaccount/service-account.uid": metadata.uid,
    sub: `system:serviceaccount:${metadata.namespace}:${metadata.name}`
  }
  const parts = [{ alg: "none" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
  return `${parts.join(".")}.`
}

const fill = (
  sync: Sync<"secrets">,
  account: ServiceAccount,
  rootCertificate: string | undefined,
  { client }: Services
): Effect.Effect<unknown, ApiError> => {
  const { object: secret } = sync
  const data = {
    ...secret.data,
    ...(rootCertificate !== undefined && { "ca.crt": btoa(rootCertificate) }),
    namespace: secret.data?.["namespace"] || btoa(secret.metadata.namespace),
    token: secret.data?.["token"] || btoa(tokenOf(secret, account))
  }
  if (equal(data, secret.data)) return Effect.void
  const annotations = { ...secret.metadata.annotations, [accountUidKey]: account.metadata.uid }
  const filled = { ...secret, metadata: { ...secret.metadata, annotations }, data }
  sync.acts()
  return sync.write({ verb: "update", resource: "secrets", uid: secret.metadata.uid }, client.update("secrets", filled))
}

const remove = (sync: Sync<"secrets">, { client }: Services): Effect.Effect<unknown, ApiError> => {
  const { name, namespace, uid } = sync.object.metadata
  sync.acts()
  const deletion = client.delete("secrets", namespace, name, { preconditions: { uid } })
  return sync.write({ verb: "delete", resource: "secrets", uid }, deletion)
}

const act = (
  sync: Sync<"secrets">,
  { object: secret, parts, view }: Seen<"secrets", never, OwnParts>,
  on: Services
): Effect.Effect<undefined, ApiError> =>
  Effect.gen(function* () {
    let account = view.of("serviceaccounts").get(`${secret.metadata.namespace}/${accountNameOf(secret)}`)
    if (!belongsTo(secret, account)) {
      sync.begin()
      account = yield* parts.live(on, secret)
    }
    const write = belongsTo(secret, account) ? fill(sync, account, parts.rootCertificate, on) : remove(sync, on)
    yield* Effect.catchTag(write, ["Conflict", "NotFound"], () => Effect.void)
    return undefined
  })

export const controller = make<"secrets", never, OwnParts>("serviceaccount-token-controller", {
  queue: "serviceaccount_tokens_secret",
  of: "secrets",
  workers,
  parts: {
    live: ({ client }, secret) =>
      client
        .get("serviceaccounts", secret.metadata.namespace, accountNameOf(secret))
        .pipe(Effect.catchTag("NotFound", () => Effect.undefined))
  },
  wakes: ({ type }) => type === tokenType,
  isOver: ({ type }) => type !== tokenType,
  also: {
    serviceaccounts: (account, view, change, before) => {
      const isGone = change === "deleted" || (before !== undefined && before.metadata.uid !== account.metadata.uid)
      const isItsToken = (secret: Secret): boolean =>
        secret.metadata.namespace === account.metadata.namespace && accountNameOf(secret) === account.metadata.name
      return isGone ? [...view.of("secrets").values()].filter(isItsToken).map(keyOf) : []
    }
  },
  act
})
