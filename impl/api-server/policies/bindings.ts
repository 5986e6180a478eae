/**
 * Finds the admission policies whose bindings match a request, and their parameters.
 *
 * Source: apiserver admission/plugin/policy/{generic,matching}, v1.36.
 * Deviates: An admission policy takes effect as soon as the API server's cache has it; Kubernetes needs up to 1 s more.
 * (row policy-delay)
 */
import { Effect } from "effect"
import { cachedList, cachedNamed } from "#impl/api-server/admission/cached.ts"
import type { Cachers } from "#impl/api-server/base.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import type { ApiFailed } from "#impl/api-server/status.ts"
import { type Change, operationOf } from "#impl/api-server/webhooks/admission-request.ts"
import { type Addressed, isSelected, type Phase, versionFor } from "#impl/api-server/webhooks/matching.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { definitions, isCustom, locate } from "#model/kinds/catalogue.ts"
import type { AdmissionPolicy, MatchResources, PolicyBinding } from "#model/objects/admission-policy.ts"
import { selects } from "#model/objects/label-selector.ts"

export interface Bound {
  readonly policy: AdmissionPolicy
  readonly binding: PolicyBinding
}

export const boundPolicies = (cachers: Cachers, phase: Phase): ReadonlyArray<Bound> =>
  cachedList<PolicyBinding>(cachers, `${phase}admissionpolicybindings`).flatMap((binding) => {
    const policy = cachedNamed<AdmissionPolicy>(cachers, `${phase}admissionpolicies`, binding.spec.policyName ?? "")
    return policy === undefined ? [] : [{ policy, binding }]
  })

const matchedVersion = (
  cachers: Cachers,
  match: MatchResources,
  addressed: Addressed,
  change: Change
): string | undefined => {
  const objects = [change.object, change.old].filter((object) => object !== undefined)
  const versionBy = (all: MatchResources["resourceRules"] = []): string | undefined => {
    const rules = all.filter(({ resourceNames }) => resourceNames?.includes(objects[0]!.metadata?.name) ?? true)
    return versionFor({ ...match, rules }, addressed, operationOf(change))
  }
  if (!isSelected(cachers, match, addressed, objects) || versionBy(match.excludeResourceRules) !== undefined)
    return undefined
  return match.resourceRules === undefined ? addressed.versions[0] : versionBy(match.resourceRules)
}

/** The version in which the policy wants the objects; undefined unless both it and the binding match. */
export const policyVersion = (
  cachers: Cachers,
  { binding, policy }: Bound,
  addressed: Addressed,
  change: Change
): string | undefined =>
  matchedVersion(cachers, binding.spec.matchResources ?? {}, addressed, change) &&
  matchedVersion(cachers, policy.spec.matchConstraints ?? {}, addressed, change)

const misconfigured = (reason: string): Error => new Error(`failed to configure binding: ${reason}`)

/** The policy is evaluated once for each of these. `namespace` is that of the request. */
export const paramsOf = (
  { cachers, catalogue }: ServerContext,
  { binding, policy }: Bound,
  namespace: string,
  deadline_ms: number
): Effect.Effect<ReadonlyArray<ApiObject | null> | Error, ApiFailed> =>
  Effect.gen(function* () {
    if (policy.spec.paramKind === undefined) return [null]
    const { apiVersion = "", kind = "" } = policy.spec.paramKind
    const located = locate(apiVersion, kind, cachedList(cachers, definitions))
    if (located === undefined) {
      return new Error(
        `failed to configure policy: failed to find resource referenced by paramKind: '${apiVersion}, Kind=${kind}'`
      )
    }
    const { paramRef } = binding.spec
    if (paramRef === undefined) return [null]
    if (!located.namespaced && paramRef.namespace) {
      return misconfigured("paramRef.namespace must not be provided for a cluster-scoped `paramKind`")
    }
    const scope = located.namespaced ? paramRef.namespace || namespace : undefined
    if (scope === "")
      return misconfigured("cannot use namespaced paramRef in policy binding that matches cluster-scoped resources")
    const resource = located.resource as Resource
    if (isCustom(resource)) yield* catalogue.open({ verb: "list", resource }, deadline_ms)!
    const params = cachedList<ApiObject>(cachers, resource, scope).filter(({ metadata }) =>
      paramRef.selector === undefined
        ? metadata.name === paramRef.name
        : selects(paramRef.selector, metadata.labels ?? {})
    )
    if (params.length > 0 || paramRef.parameterNotFoundAction !== "Deny") return params
    return misconfigured("no params found for policy binding with `Deny` parameterNotFoundAction")
  })
