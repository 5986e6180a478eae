/**
 * Prevents a user from granting, by a role or a binding, permissions that the user does not hold.
 *
 * Source: kubernetes pkg/registry/rbac/{role,clusterrole,rolebinding,clusterrolebinding}/policybased/storage.go,
 * pkg/registry/rbac/validation; component-helpers auth/rbac/validation/policy_comparator.go, v1.36.
 */
import { equal } from "#model/objects/equality.ts"
import {
  actionOn, authorize, forbiddenStatus, type Policy, quoted, rbacGroup, type Requester, type ResourceAction, type Role,
  type RoleBinding, roleOf, type Rule, ruleAllows, rulesOf
} from "#model/objects/rbac.ts"
import type { Status } from "#model/objects/status.ts"

/**
 * Deviates: The check for privilege escalation expands at most 100,000 permissions; Kubernetes has no limit. Without
 * one, the product of a rule's lists could stall the simulator. (row client-requests)
 */
const permissions_max = 100_000

const fullAuthority: ReadonlyArray<Rule> =
  [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"] }, { verbs: ["*"], nonResourceURLs: ["*"] }]

const listText = (list: ReadonlyArray<string>): string => `[${list.map(quoted).join(" ")}]`

/** Describes each part of `wanted` that `held` does not cover. */
const uncovered = (held: ReadonlyArray<Rule>, wanted: ReadonlyArray<Rule>): ReadonlyArray<string> => {
  const urls = new Set<string>()
  const verbsByTarget = new Map<string, Array<string>>()
  for (const { apiGroups = [], nonResourceURLs = [], resourceNames = [], resources = [], verbs } of wanted) {
    for (const verb of verbs) {
      for (const path of nonResourceURLs) {
        if (held.some((rule) => ruleAllows(rule, { verb, path }))) continue
        urls.add(`{NonResourceURLs:${listText([path])}, Verbs:${listText([verb])}}`)
      }
      const targets = apiGroups.flatMap((group) => resources.flatMap((resource) =>
        (resourceNames.length === 0 ? [undefined] : resourceNames).map((name) => ({ group, resource, name }))))
      for (const { group, name, resource } of targets) {
        const [, parent = resource, subresource = ""] = /^([^/]*)\/(.+)$/.exec(resource) ?? []
        const action = { ...actionOn(verb, group, parent, "", name), subresource }
        if (held.some((rule) => ruleAllows(rule, action, name !== undefined))) continue
        const target = `APIGroups:${listText([group])}, Resources:${listText([resource])}${
          name === undefined ? "" : `, ResourceNames:${listText([name])}`}`
        if (!verbsByTarget.has(target)) verbsByTarget.set(target, [])
        verbsByTarget.get(target)!.push(verb)
      }
    }
  }
  return [...urls, ...[...verbsByTarget].map(([target, verbs]) => `{${target}, Verbs:${listText(verbs)}}`)].sort()
}

const sizeOf = ({ apiGroups = [], nonResourceURLs = [], resourceNames = [], resources = [], verbs }: Rule): number =>
  verbs.length * (nonResourceURLs.length + apiGroups.length * resources.length * (resourceNames.length || 1))

/** Why the user may not grant the rules, or undefined if the user holds them all. */
const excess = (
  policy: Policy, user: Requester, { namespace, resource }: ResourceAction, wanted: ReadonlyArray<Rule>
): string | undefined => {
  if (wanted.reduce((sum, rule) => sum + sizeOf(rule), 0) > permissions_max) {
    return `Plimsoll does not check more than ${permissions_max} permissions for escalation`
  }
  const { error, rules } = rulesOf(policy, user, namespace, resource)
  const missing = uncovered(rules, wanted)
  return missing.length === 0 ? undefined : `user ${quoted(user.name)} (groups=${listText(user.groups)}) is attempting `
    + `to grant RBAC permissions not currently held:\n${missing.join("\n")}${
      error && `; resolution errors: [${error}]`}`
}

/** The garbage collector may change owners and finalizers without holding the permissions. */
const withoutCollectedFields = (object: Role | RoleBinding): object => ({ ...object,
  metadata: { ...object.metadata, ownerReferences: [], finalizers: [], managedFields: [], resourceVersion: "" } })

const aggregates = (role: Role | undefined): boolean => (role?.aggregationRule?.clusterRoleSelectors ?? []).length > 0

/** The rejection of a write that would store `next`, or undefined if it is no escalation. */
export const escalationOf = (
  policy: Policy, user: Requester, action: ResourceAction, next: Role | RoleBinding, existing?: Role | RoleBinding
): Status | undefined => {
  if (existing !== undefined && equal(withoutCollectedFields(next), withoutCollectedFields(existing))) return undefined
  const { namespace, resource } = action
  const reject = (detail: string | undefined): Status | undefined =>
    detail === undefined ? undefined : forbiddenStatus({ ...action, name: next.metadata.name }, detail)
  if (!("roleRef" in next)) {
    if (authorize(policy, user, { ...action, verb: "escalate" }).allowed) return undefined
    const needsAll = aggregates(next) || aggregates(existing)
    return reject(excess(policy, user, action, next.rules ?? [])
      ?? (needsAll && excess(policy, user, action, fullAuthority) !== undefined
        ? "must have cluster-admin privileges to use the aggregationRule" : undefined))
  }
  const { kind, name } = next.roleRef
  const binding = actionOn("bind", rbacGroup, `${kind.toLowerCase()}s`, namespace, name)
  if (authorize(policy, user, binding).allowed) return undefined
  const role = roleOf(policy, next.roleRef, namespace)
  return role !== undefined ? reject(excess(policy, user, action, role.rules ?? [])) : {
    kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code: 404, reason: "NotFound",
    message: `${resource}.${rbacGroup} ${quoted(name)} not found`, details: { name, group: rbacGroup, kind: resource }
  }
}
