/**
 * The reviews of authentication.k8s.io and authorization.k8s.io. They are answered when created, and never stored.
 *
 * Source: kubernetes pkg/registry/{authentication,authorization}, pkg/apis/authorization/validation, v1.36.
 * Deviates: An access or token review's metadata and selectors are not validated, and unknown fields in its spec are
 * returned. No property sees this, because a review is not stored.
 */
import { invalidKind } from "#impl/api-server/status.ts"
import type { ApiResource } from "#impl/http/api-resources.ts"
import type { BodyFields } from "#impl/http/body-fields.ts"
import { authenticationGroup, type Identity } from "#impl/http/identities.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import type { TokenStatus } from "#impl/http/tokens.ts"
import type { Resource } from "#model/kinds.ts"
import { invalidValue } from "#model/objects/causes.ts"
import { type Action, authorize, type Policy, type Requester, rulesOf } from "#model/objects/rbac.ts"

const authorizationGroup = "authorization.k8s.io"

export interface Review {
  readonly spec: BodyFields
  /** The namespace in the path. */
  readonly namespace: string
  readonly identity: Identity
  /** Undefined if every request is allowed. */
  readonly policy: Policy | undefined
  /** True if the server refuses every write. */
  readonly isReadOnly: boolean
  readonly reviewToken: (token: string, audiences?: ReadonlyArray<string>) => TokenStatus
}

const requesterOf = ({ groups, username }: Identity): Requester => ({ name: username, groups })

const actionIn = (spec: BodyFields): Action => {
  if (spec.has("nonResourceAttributes")) {
    const given = spec.object("nonResourceAttributes")
    return { verb: given.text("verb"), path: given.text("path") }
  }
  const given = spec.object("resourceAttributes")
  return { verb: given.text("verb"), group: given.text("group"), resource: given.text("resource"),
    subresource: given.text("subresource"), namespace: given.text("namespace"), name: given.text("name") }
}

const readVerbs = ["get", "list", "watch"]

const accessStatus = ({ identity, isReadOnly, namespace, policy, spec }: Review, kind: string): object => {
  const user = kind === "SelfSubjectAccessReview" ? requesterOf(identity)
    : { name: spec.text("user"), groups: spec.texts("groups") }
  const [action, hasResource] = [actionIn(spec), spec.has("resourceAttributes")]
  const url = spec.given["nonResourceAttributes"]
  const causes = [
    hasResource && "path" in action && invalidValue("spec.nonResourceAttributes", url,
      "cannot be specified in combination with resourceAttributes"),
    !hasResource && !("path" in action) && invalidValue("spec.resourceAttributes", null,
      "exactly one of nonResourceAttributes or resourceAttributes must be specified"),
    user.name === "" && user.groups.length === 0
      && invalidValue("spec.user", "", "at least one of user or group must be specified"),
    namespace !== "" && ("path" in action
      ? invalidValue("spec.nonResourceAttributes", url, "disallowed on this kind of request")
      : hasResource && action.namespace !== namespace
        && invalidValue("spec.resourceAttributes.namespace", action.namespace, "must match metadata.namespace"))
  ].filter((cause) => cause !== false)
  if (causes.length > 0) throw new Refusal(invalidKind("", authorizationGroup, "", causes))
  if (isReadOnly && !readVerbs.includes(action.verb)) return { allowed: false, reason: "this cluster is read-only" }
  const { allowed, reason } = policy === undefined ? { allowed: true, reason: "" } : authorize(policy, user, action)
  return { allowed, ...reason !== "" && { reason } }
}

const rulesStatus = ({ identity, isReadOnly, policy, spec }: Review): object => {
  const verbs = isReadOnly ? readVerbs : ["*"]
  const namespace = spec.text("namespace")
  if (namespace === "") throw invalidRequest("no namespace on request")
  const { error, rules } = policy !== undefined ? rulesOf(policy, requesterOf(identity), namespace) : { error: "",
    rules: [{ verbs, apiGroups: ["*"], resources: ["*"] }, { verbs, nonResourceURLs: ["*"] }] }
  return {
    resourceRules: rules.filter(({ resources = [] }) => resources.length > 0),
    nonResourceRules: rules.filter(({ nonResourceURLs = [] }) => nonResourceURLs.length > 0),
    incomplete: false, ...error !== "" && { evaluationError: error }
  }
}

const tokenStatus = ({ reviewToken, spec }: Review): object => {
  const [token, audiences] = [spec.text("token"), spec.texts("audiences")]
  if (token === "") throw invalidRequest("token is required for TokenReview in authentication")
  return { user: {}, ...reviewToken(token, audiences.length > 0 ? audiences : undefined) }
}

const statuses = new Map<string, (review: Review, kind: string) => object>([
  ["SelfSubjectReview", ({ identity }) => ({ userInfo: identity })], ["TokenReview", tokenStatus],
  ["LocalSubjectAccessReview", accessStatus], ["SelfSubjectAccessReview", accessStatus],
  ["SelfSubjectRulesReview", rulesStatus], ["SubjectAccessReview", accessStatus]
])

/** Their only verb is create. */
export const reviewResources: ReadonlyArray<ApiResource> = [...statuses.keys()].map((kind) => {
  const group = kind === "SelfSubjectReview" || kind === "TokenReview" ? authenticationGroup : authorizationGroup
  const singular = kind.toLowerCase()
  return { resource: `${singular}s` as Resource, group, version: "v1", plural: `${singular}s`, kind,
    listKind: `${kind}List`, singular, shortNames: [], namespaced: kind.startsWith("Local"), subresources: [],
    schema: `io.k8s.api.${group.split(".")[0]}.v1.${kind}` }
})

/** The metadata, spec and status of the response. Throws Refusal. */
export const reviewed = (kind: string, review: Review): object => ({
  metadata: review.namespace === "" ? {} : { namespace: review.namespace },
  ...kind !== "SelfSubjectReview" && { spec: review.spec.given }, status: statuses.get(kind)!(review, kind)
})
