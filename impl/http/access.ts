/**
 * Decides who a client is, and what the HTTP server may answer to it. The simulated API server authorizes the requests
 * for stored objects; all others are authorized here, by the committed roles and bindings.
 *
 * Deviates: A request without credentials gets 401, except for /version and the health checks. Kubernetes would
 * authorize it as system:anonymous. (row client-requests)
 */
import type { Http2ServerRequest } from "node:http2"
import type { TLSSocket } from "node:tls"
import { internalError, methodNotAllowed } from "#impl/api-server/status.ts"
import { actionOf, isPassedOn } from "#impl/http/actions.ts"
import type { Backend } from "#impl/http/backend.ts"
import { BodyFields } from "#impl/http/body-fields.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import {
  anonymous, authenticationGroup, certifiedIdentity, type Identity, impersonationIn
} from "#impl/http/identities.ts"
import { invalidRequest, Refusal, unauthorized } from "#impl/http/refusals.ts"
import { reviewed, reviewResources } from "#impl/http/reviews.ts"
import { administratorName, Tokens } from "#impl/http/tokens.ts"
import type { User } from "#impl/ports/api.ts"
import { type Action, denialOf, isPrivileged, type Policy, type Requester } from "#model/objects/rbac.ts"

const tokenPath = /^\/api\/v1\/namespaces\/([^/]+)\/serviceaccounts\/([^/]+)\/token$/
const podToken_s = 365 * 86_400
const reviewPath = /^\/apis\/([^/]+)\/v1\/(?:namespaces\/([^/]+)\/)?([a-z]+reviews)$/

/** Answers the creation of an object that is not stored. */
const created = async (call: Call, group: string, kind: string, fill: (body: BodyFields) => object): Promise<Reply> => {
  if (call.method !== "POST") throw new Refusal(methodNotAllowed)
  const body = new BodyFields(await call.body())
  const type = { kind, apiVersion: `${group}/v1` }
  for (const [field, expected] of Object.entries(type)) {
    const given = body.text(field) || expected
    if (given !== expected) throw invalidRequest(`${field}: expected "${expected}", not ${JSON.stringify(given)}`)
  }
  return { code: 201, object: { ...type, ...await fill(body) } }
}

const hasDynamicAdmission = (backend: Backend): boolean => ["mutating", "validating"].some((phase) =>
  backend.committed(`${phase}webhookconfigurations`).size + backend.committed(`${phase}admissionpolicies`).size > 0)

/** Throws Refusal. */
const admitToken = async (call: Call, namespace: string, name: string, body: BodyFields): Promise<void> => {
  const object = { metadata: { name, namespace }, spec: body.object("spec").given }
  const result = await call.backend.send(call.client,
    { verb: "create", resource: "serviceaccounts", subresource: "token", namespace, name, object, user: call.user }
  ).result
  if (result.type !== "status") throw new Refusal(internalError("the simulated API server did not answer"))
  if (result.status.status !== "Success") throw new Refusal(result.status)
}

export class Access {
  readonly #tokens: Tokens
  /** The administrator's bearer token. */
  readonly token: string
  readonly #hasRbac: boolean
  /** By connection, because reading a certificate is slow. */
  readonly #certified = new WeakMap<object, Identity | undefined>()
  /** A user goes into the trace, and so has the uid and the extra fields only if admission may read them. */
  readonly #identities = new WeakMap<User, Identity>()

  constructor(hasRbac: boolean, entropy?: (length: number) => Buffer) {
    this.#tokens = new Tokens(entropy)
    this.token = this.#tokens.administrator
    this.#hasRbac = hasRbac
  }

  /** Authenticates a request, and authorizes it unless the simulated API server can. Throws Refusal. */
  userOf(request: Http2ServerRequest, path: string, backend: Backend): User {
    const own = this.#authenticate(request, backend)
    if (own === undefined && path !== "/version") throw unauthorized()
    const { groups, username } = own ?? anonymous
    const impersonation = impersonationIn(request.rawHeaders)
    for (const action of impersonation?.needs ?? []) this.#require(backend, { name: username, groups }, action)
    const identity = impersonation?.identity ?? own ?? anonymous
    let user: Requester = { name: identity.username, groups: identity.groups }
    const { username: _name, ...details } = identity
    if (hasDynamicAdmission(backend)) user = { ...user, ...details }
    if (own !== undefined && !isPrivileged(user)) {
      const action = actionOf(request.method, path, new URLSearchParams(/\?(.*)/s.exec(request.url)?.[1]))
      if ("path" in action || !isPassedOn(action, backend.resources())) {
        this.#require(backend, user, action)
        if (!("path" in action)) user = { ...user, requested: action }
      }
    }
    this.#identities.set(user, identity)
    return user
  }

  /** A token of this ServiceAccount, which must exist, that outlasts any run. */
  tokenFor(backend: Backend, namespace: string, name: string): string {
    const body = new BodyFields({ spec: { expirationSeconds: podToken_s } })
    const { status } = this.#tokens.issue(backend, namespace, name, body) as { status: { token: string } }
    return status.token
  }

  /** Sees each call first. Returns undefined to pass it on. Throws Refusal. */
  answer(call: Call): Promise<Reply> | undefined {
    const { backend, path, user } = call
    const account = tokenPath.exec(path)
    if (account !== null) {
      return created(call, authenticationGroup, "TokenRequest", async (body) => {
        if (hasDynamicAdmission(backend)) await admitToken(call, account[1]!, account[2]!, body)
        return this.#tokens.issue(backend, account[1]!, account[2]!, body)
      })
    }
    const [, group, namespace = "", plural] = reviewPath.exec(path) ?? []
    const resource = reviewResources.find((one) =>
      one.group === group && one.plural === plural && one.namespaced === (namespace !== ""))
    return resource && created(call, resource.group, resource.kind, (body) => reviewed(resource.kind, {
      spec: body.object("spec"), namespace, identity: this.#identities.get(user)!, policy: this.#policyOf(backend),
      isReadOnly: backend.moveTo !== undefined,
      reviewToken: (token, audiences) => this.#tokens.review(backend, token, audiences)
    }))
  }

  #authenticate({ headers, socket, stream }: Http2ServerRequest, backend: Backend): Identity | undefined {
    // A request over HTTP/1.1 has no stream.
    const connection = stream?.session ?? socket
    if (!this.#certified.has(connection)) this.#certified.set(connection, certifiedIdentity(socket as TLSSocket))
    const [certified, token] = [this.#certified.get(connection), /^bearer (\S+)$/i.exec(headers.authorization ?? "")]
    // Deviates: A bearer token takes precedence over the administrator's client certificate, so that `kubectl --token`
    // acts as the token's user. (row client-requests)
    if (token === null || (certified !== undefined && certified.username !== administratorName)) return certified
    const status = this.#tokens.review(backend, token[1]!)
    return status.authenticated === true ? status.user : undefined
  }

  #policyOf(backend: Backend): Policy | undefined {
    return !this.#hasRbac ? undefined : {
      all: (resource) => backend.committed(resource).values(),
      get: (resource, key) => backend.committed(resource).get(key)
    }
  }

  #require(backend: Backend, user: Requester, action: Action): void {
    const policy = this.#policyOf(backend)
    const denial = policy && denialOf(policy, user, action)
    if (denial !== undefined) throw new Refusal(denial)
  }
}
