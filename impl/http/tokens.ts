/**
 * Issues and verifies the tokens of ServiceAccounts. They are JWTs whose key exists in memory only.
 *
 * Source: kubernetes pkg/registry/core/serviceaccount/storage/token.go, pkg/serviceaccount/claims.go, v1.36.
 * Deviates: A service account token's signature is an HMAC, so there is no public key and no OpenID discovery. A token
 * ends at its expiry, without a minute of leeway, and at once when its account is removed. Secrets do not get tokens.
 * (row client-requests)
 */
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto"
import { conflict, invalidKind, notFound } from "#impl/api-server/status.ts"
import type { Backend } from "#impl/http/backend.ts"
import type { BodyFields } from "#impl/http/body-fields.ts"
import { accountGroups, authenticated, authenticationGroup, type Identity } from "#impl/http/identities.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import { uuidOn } from "#impl/http/simulated-host.ts"
import type { ApiObject } from "#model/kinds.ts"
import { invalidValue } from "#model/objects/causes.ts"
import type { Pod } from "#model/objects/pod.ts"
import { accountUserName } from "#model/objects/rbac.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

export const administratorName = "plimsoll-admin"

/** Also the audience of the API server. */
export const issuer = "https://kubernetes.default.svc.cluster.local"
const [lifetime_s, lifetime_min_s, lifetime_max_s] = [3_600, 600, 2 ** 32]
/** A token outlives the deletion timestamp of its objects by this long. */
const deletionLeeway_ms = 60_000

type Holder = "serviceaccount" | "pod" | "secret" | "node"
interface Reference {
  readonly name: string
  readonly uid?: string
}
type References = { readonly [H in Holder]?: Reference }
interface Claims {
  readonly aud: ReadonlyArray<string>
  readonly exp: number
  readonly jti: string
  readonly sub: string
  readonly "kubernetes.io": References & { readonly namespace: string }
}

/** The status of a TokenReview. */
export type TokenStatus =
  | { readonly authenticated: true; readonly user: Identity; readonly audiences: ReadonlyArray<string> }
  | { readonly authenticated?: false; readonly error: string }

const find = (backend: Backend, holder: Holder, namespace: string, name: string): ApiObject | undefined =>
  backend.committed(`${holder}s`).get(holder === "node" ? name : `${namespace}/${name}`)

const existing = (backend: Backend, holder: Holder, namespace: string, name: string): ApiObject => {
  const object = find(backend, holder, namespace, name)
  if (object === undefined) throw new Refusal(notFound(`${holder}s`, name))
  return object
}

/** The claims about the object to which a token is bound. */
const boundTo = (backend: Backend, reference: BodyFields, namespace: string, account: string): References => {
  const [apiVersion, kind, name] = [reference.text("apiVersion"), reference.text("kind"), reference.text("name")]
  if (apiVersion.includes("/") || !["Pod", "Secret", "Node"].includes(kind)) {
    throw invalidRequest(`cannot bind token to object of type ${apiVersion.includes("/") ? "" : "/"}${apiVersion}, `
      + `Kind=${kind}`)
  }
  const holder = kind.toLowerCase() as Holder
  const object = existing(backend, holder, namespace, name)
  const { nodeName, serviceAccountName } = holder === "pod" ? (object as Pod).spec : {} as Partial<Pod["spec"]>
  if (holder === "pod" && serviceAccountName !== account) {
    throw invalidRequest(`cannot bind token for serviceaccount "${account}" to pod running with different `
      + "serviceaccount name.")
  }
  if (!["", object.metadata.uid].includes(reference.text("uid"))) {
    throw new Refusal(conflict(kind, name, `the UID in the bound object reference (${reference.text("uid")}) does not `
      + "match the UID in record. The object might have been deleted and then recreated"))
  }
  const node = nodeName === undefined ? undefined : find(backend, "node", "", nodeName)
  return { ...node && { node: { name: node.metadata.name, uid: node.metadata.uid } },
    [holder]: { name, uid: object.metadata.uid } }
}

/** Why the objects of a token no longer support it, if they do not. The node of a bound pod may go. */
const revocationOf = (backend: Backend, claims: Claims["kubernetes.io"]): string | undefined => {
  for (const holder of ["serviceaccount", "secret", claims.pod === undefined ? "node" : "pod"] as const) {
    const reference = claims[holder]
    if (reference === undefined) continue
    const { deletionTimestamp, uid } = find(backend, holder, claims.namespace, reference.name)?.metadata ?? {}
    if (uid === undefined && holder === "serviceaccount") return notFound("serviceaccounts", reference.name).message
    const isOver = deletionTimestamp !== undefined && millisOf(deletionTimestamp) < backend.now_ms() - deletionLeeway_ms
    if (uid !== reference.uid || isOver) return "service account token has been invalidated"
  }
  return undefined
}

const identityOf = ({ jti, "kubernetes.io": claims, sub }: Claims): Identity => ({
  username: sub, uid: claims.serviceaccount!.uid!, groups: [...accountGroups(claims.namespace), authenticated],
  extra: Object.fromEntries(Object.entries({
    "credential-id": `JTI=${jti}`, "node-name": claims.node?.name, "node-uid": claims.node?.uid,
    "pod-name": claims.pod?.name, "pod-uid": claims.pod?.uid
  }).flatMap(([key, value]) => value === undefined ? [] : [[`authentication.kubernetes.io/${key}`, [value]]]))
})

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url")
const listText = (list: ReadonlyArray<string>): string => `[${list.map((one) => JSON.stringify(one)).join(" ")}]`

export class Tokens {
  readonly #key: Buffer
  /** The administrator's bearer token, which never expires. */
  readonly administrator: string

  constructor(entropy: (length: number) => Buffer = randomBytes) {
    this.#key = entropy(32)
    this.administrator = entropy(24).toString("base64url")
  }

  /** Answers a TokenRequest with its metadata, spec and status. Throws Refusal. */
  issue(backend: Backend, namespace: string, name: string, body: BodyFields): object {
    const [metadata, spec] = [body.object("metadata"), body.object("spec")]
    const invalid = (subject: string, field: string, value: unknown, detail: string): Refusal =>
      new Refusal(invalidKind("TokenRequest", authenticationGroup, subject, [invalidValue(field, value, detail)]))
    for (const [field, expected] of Object.entries({ name, namespace })) {
      if (["", expected].includes(metadata.text(field))) continue
      throw invalid(name, `metadata.${field}`, metadata.text(field),
        `must match the service account ${field} if specified`)
    }
    const { uid } = existing(backend, "serviceaccount", namespace, name).metadata
    if (!["", uid].includes(metadata.text("uid"))) {
      throw new Refusal(conflict("TokenRequest", name, `the UID in the token request (${metadata.text("uid")}) does `
        + `not match the UID of the service account (${uid})`, authenticationGroup))
    }
    const expirationSeconds = spec.integer("expirationSeconds", lifetime_s)
    if (expirationSeconds < lifetime_min_s || expirationSeconds > lifetime_max_s) {
      throw invalid("", "spec.expirationSeconds", expirationSeconds, `may not specify a duration ${
        expirationSeconds < lifetime_min_s ? "less than 10 minutes" : "larger than 2^32 seconds"}`)
    }
    const audiences = spec.texts("audiences").length > 0 ? spec.texts("audiences") : [issuer]
    const bound = spec.has("boundObjectRef") ? boundTo(backend, spec.object("boundObjectRef"), namespace, name) : {}
    const now_s = Math.floor(backend.now_ms() / 1000)
    const claims: Claims = { aud: audiences, exp: now_s + expirationSeconds, jti: uuidOn(backend.host),
      "kubernetes.io": { namespace, ...bound, serviceaccount: { name, uid } }, sub: accountUserName(namespace, name) }
    const signed = [{ alg: "HS256", typ: "JWT" }, { ...claims, iss: issuer, iat: now_s, nbf: now_s }].map(encoded)
    return {
      metadata: { name, namespace, uid, creationTimestamp: timeOf(now_s * 1000) },
      spec: { audiences, expirationSeconds, boundObjectRef: spec.given["boundObjectRef"] ?? null },
      status: { token: this.#withSignature(signed.join(".")), expirationTimestamp: timeOf(claims.exp * 1000) }
    }
  }

  /** A token is valid if it is meant for one of the audiences. */
  review(backend: Backend, token: string, wanted: ReadonlyArray<string> = [issuer]): TokenStatus {
    if (this.#isSame(token, this.administrator) && wanted.includes(issuer)) {
      const user = { username: administratorName, groups: ["system:masters", authenticated] }
      return { authenticated: true, user, audiences: [issuer] }
    }
    const [header, payload = ""] = token.split(".")
    if (!this.#isSame(token, this.#withSignature(`${header}.${payload}`))) return { error: "invalid bearer token" }
    const claims = JSON.parse(Buffer.from(payload, "base64url").toString()) as Claims
    const audiences = wanted.filter((one) => claims.aud.includes(one))
    const error = audiences.length === 0
      ? `token audiences ${listText(claims.aud)} is invalid for the target audiences ${listText(wanted)}`
      : backend.now_ms() >= claims.exp * 1000 ? "service account token has expired"
      : revocationOf(backend, claims["kubernetes.io"])
    return error === undefined ? { authenticated: true, user: identityOf(claims), audiences }
      : { error: `[invalid bearer token, ${error}]` }
  }

  #digestOf(text: string): Buffer {
    return createHmac("sha256", this.#key).update(text).digest()
  }

  #withSignature(text: string): string {
    return `${text}.${this.#digestOf(text).toString("base64url")}`
  }

  #isSame(a: string, b: string): boolean {
    const [first, second] = [Buffer.from(a), Buffer.from(b)]
    return first.length === second.length && timingSafeEqual(first, second)
  }
}
