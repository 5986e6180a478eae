/**
 * Stores the roles and bindings with which every cluster starts.
 *
 * In bootstrap-policy.json, a name with a slash has a namespace. A rule is "verbs groups resources [names]" or "verbs
 * urls", each a list with commas, and the group "core" is "". A role without rules aggregates those whose
 * `aggregatesTo` names it. A binding's `role` defaults to the binding's name. .toolchain/bootstrap-policy.js writes it.
 *
 * Source: kubernetes plugin/pkg/auth/authorizer/rbac/bootstrappolicy, v1.36, with the default feature gates.
 * Deviates: A starting API server creates the missing default roles and bindings, but does not repair those that were
 * changed. (row default-roles)
 */
import { Effect } from "effect"
import { keyFor } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { aggregated } from "#impl/api-server/rbac/aggregation.ts"
import policy from "#impl/api-server/rbac/bootstrap-policy.json" with { type: "json" }
import { withIdentity } from "#impl/api-server/registry.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { etcdDialBackoff_ms } from "#model/limits/api-server.ts"
import { rbacGroup, type Role, type RoleBinding, type Rule } from "#model/objects/rbac.ts"

const nameOf = (key: string): { readonly name: string; readonly namespace?: string } => {
  const [first = "", second] = key.split("/")
  return second === undefined ? { name: first } : { name: second, namespace: first }
}
const scoped = (kind: string, key: string): string => key.includes("/") ? kind : `Cluster${kind}`
const aggregationLabel = (role: string) => ({ [`${rbacGroup}/aggregate-to-${role}`]: "true" })

const headOf = (kind: string, key: string, labels = {}) => ({
  kind: scoped(kind, key), apiVersion: `${rbacGroup}/v1`, metadata: { ...nameOf(key),
    labels: { "kubernetes.io/bootstrapping": "rbac-defaults", ...labels },
    annotations: { "rbac.authorization.kubernetes.io/autoupdate": "true" } }
})

const ruleOf = (text: string): Rule => {
  const [verbs = [], second = [], resources, resourceNames] = text.split(" ").map((list) => list.split(","))
  return resources === undefined ? { verbs, nonResourceURLs: second } : { verbs,
    apiGroups: second.map((group) => group === "core" ? "" : group), resources, ...resourceNames && { resourceNames } }
}

const subjectOf = (text: string): object => {
  const [kind, key = ""] = text.split(" ")
  return { kind, ...kind !== "ServiceAccount" && { apiGroup: rbacGroup }, ...nameOf(key) }
}

/** Valid and defaulted, without uids and timestamps. */
export const bootstrapObjects = (): ReadonlyArray<Role | RoleBinding> => {
  const roles = policy.roles.map(({ aggregatesTo, name, rules }) => ({
    ...headOf("Role", name, aggregatesTo === undefined ? {} : aggregationLabel(aggregatesTo)),
    ...rules === undefined ? { aggregationRule: { clusterRoleSelectors: [{ matchLabels: aggregationLabel(name) }] } }
      : { rules: rules.map(ruleOf) }
  }) as unknown as Role)
  const bindings = policy.bindings.map(({ name, role = nameOf(name).name, subjects }) => ({
    ...headOf("RoleBinding", name), ...subjects.length > 0 && { subjects: subjects.map(subjectOf) },
    roleRef: { apiGroup: rbacGroup, kind: scoped("Role", name), name: role }
  }) as unknown as RoleBinding)
  return [...roles.map((role) => aggregated(role, roles)), ...bindings]
}

/** Writes all objects at once, and without decoding or admission, to keep the start short. */
export const storeBootstrapPolicy = ({ cachers, draws, process, storage }: ServerContext): Effect.Effect<void> =>
  Effect.forEach(bootstrapObjects(), (given) => Effect.gen(function*() {
    const resource = `${given.kind!.toLowerCase()}s` as Resource
    const { name, namespace = "" } = given.metadata
    while (cachers[resource].cache.get(keyFor(resource, namespace, name)) === undefined) {
      const object = withIdentity(resource, namespace, given as unknown as GivenObject, process.wall_ms(), draws)
      const result = yield* Effect.result(storage.create(resource, object, process.monotonic_ms() + requestTimeout_ms))
      if (result._tag === "Success" || result.failure.status.reason === "AlreadyExists") return
      yield* Effect.sleep(etcdDialBackoff_ms)
    }
  }), { concurrency: "unbounded", discard: true })
