/**
 * Decides by roles and bindings whether a user may do something.
 *
 * Source: kubernetes plugin/pkg/auth/authorizer/rbac/rbac.go, pkg/registry/rbac/validation/rule.go; apiserver
 * endpoints/handlers/responsewriters/errors.go, v1.36.
 */
import type { ObjectMeta, Schemas } from "#model/objects/metadata.ts"
import type { Status } from "#model/objects/status.ts"

export const rbacGroup = "rbac.authorization.k8s.io"
export const rbacResources = ["clusterroles", "clusterrolebindings", "roles", "rolebindings"] as const
export type RbacResource = (typeof rbacResources)[number]

type Stored<T> = Omit<T, "metadata"> & { readonly metadata: ObjectMeta }
export type Rule = Schemas["io.k8s.api.rbac.v1.PolicyRule"]
/** A Role or a ClusterRole. */
export type Role = Stored<Schemas["io.k8s.api.rbac.v1.ClusterRole"]>
/** A RoleBinding or a ClusterRoleBinding. */
export type RoleBinding = Stored<Schemas["io.k8s.api.rbac.v1.RoleBinding"]>

/** The stored roles and bindings. A key is "namespace/name" or, without a namespace, the name. */
export interface Policy {
  readonly all: (resource: RbacResource) => Iterable<object>
  readonly get: (resource: RbacResource, key: string) => object | undefined
}

/** A part that the request does not have is "". */
export interface ResourceAction {
  readonly verb: string
  readonly group: string
  readonly resource: string
  readonly subresource: string
  readonly namespace: string
  readonly name: string
}
export type Action = ResourceAction | { readonly verb: string; readonly path: string }

export interface Requester {
  readonly name: string
  readonly groups: ReadonlyArray<string>
  /**
   * What the client asked for, if the HTTP server turned that into a request for something else. For example, a get of
   * pods/status becomes a get of the pod.
   */
  readonly requested?: ResourceAction
}

export interface Verdict {
  readonly allowed: boolean
  /** The binding that allows the action, or the roles that are missing. May be empty. */
  readonly reason: string
}

export const isPrivileged = ({ groups }: Requester): boolean => groups.includes("system:masters")
export const accountUserName = (namespace: string, name: string): string => `system:serviceaccount:${namespace}:${name}`
/** Go's %q. */
export const quoted = (text: string): string => JSON.stringify(text)

export const actionOn = (verb: string, group: string, resource: string, namespace = "", name = ""): ResourceAction =>
  ({ verb, group, resource, subresource: "", namespace, name })

/** The name that a list or a watch requires, to which `resourceNames` apply; "" if there is none. */
export const selectedName = (fieldSelector = ""): string => fieldSelector.split(/(?<!\\),/)
  .map((term) => /^metadata\.name==?([^/%]*)$/.exec(term)?.[1]?.trim()).find((name) => name !== undefined) ?? ""

const has = (list: ReadonlyArray<string> | undefined, value: string): boolean =>
  list?.some((one) => one === "*" || one === value) === true

/** With `hasName` false, the action is on every name, which only a rule without `resourceNames` allows. */
export const ruleAllows = (rule: Rule, action: Action, hasName = true): boolean => {
  if (!has(rule.verbs, action.verb)) return false
  if ("path" in action) {
    return (rule.nonResourceURLs ?? []).some((url) =>
      url === action.path || (url.endsWith("*") && action.path.startsWith(url.replace(/\*+$/, ""))))
  }
  const { group, name, resource, subresource } = action
  const names = rule.resourceNames ?? []
  return has(rule.apiGroups, group) && (names.length === 0 || (hasName && names.includes(name)))
    && (subresource === "" ? has(rule.resources, resource)
      : has(rule.resources, `${resource}/${subresource}`) || has(rule.resources, `*/${subresource}`))
}

export const roleOf = (policy: Policy, { kind, name }: RoleBinding["roleRef"], namespace: string): Role | undefined =>
  (kind === "Role" ? policy.get("roles", `${namespace}/${name}`) : policy.get("clusterroles", name)) as Role | undefined

/** The rules that one binding gives to a user. They are undefined if its role does not exist. */
interface Grant {
  readonly binding: RoleBinding
  readonly subject: NonNullable<RoleBinding["subjects"]>[number]
  readonly rules: ReadonlyArray<Rule> | undefined
}

const grantsOf = (policy: Policy, user: Requester, namespace: string): ReadonlyArray<Grant> => {
  const local = namespace === "" ? [] : [...policy.all("rolebindings") as Iterable<RoleBinding>]
    .filter(({ metadata }) => metadata.namespace === namespace)
  return [...policy.all("clusterrolebindings") as Iterable<RoleBinding>, ...local].flatMap((binding) => {
    const subject = binding.subjects?.find(({ kind, name, namespace: own }) => kind === "User" ? name === user.name
      : kind === "Group" ? user.groups.includes(name)
      : accountUserName(own || binding.metadata.namespace!, name) === user.name)
    if (subject === undefined) return []
    const role = roleOf(policy, binding.roleRef, namespace)
    return [{ binding, subject, rules: role === undefined ? undefined : role.rules ?? [] }]
  })
}

const missingRoles = (grants: ReadonlyArray<Grant>, resource?: string): string => {
  const errors = [...new Set(grants.filter(({ rules }) => rules === undefined).map(({ binding: { roleRef } }) =>
    `${resource ?? roleRef.kind.toLowerCase()}.${rbacGroup} ${quoted(roleRef.name)} not found`))]
  return errors.length > 1 ? `[${errors.join(", ")}]` : errors[0] ?? ""
}

/**
 * The user's rules in a namespace, or at the cluster scope for "". `error` names the bound roles that are missing.
 * During a write, Kubernetes names them as objects of the written resource.
 */
export const rulesOf = (
  policy: Policy, user: Requester, namespace: string, writtenResource?: string
): { readonly rules: ReadonlyArray<Rule>; readonly error: string } => {
  const grants = grantsOf(policy, user, namespace)
  return { rules: grants.flatMap(({ rules = [] }) => rules), error: missingRoles(grants, writtenResource) }
}

const describe = ({ binding: { metadata: { name, namespace }, roleRef }, subject }: Grant): string => {
  const binding = namespace === undefined ? `ClusterRoleBinding ${quoted(name)}`
    : `RoleBinding ${quoted(`${name}/${namespace}`)}`
  const holder = subject.kind === "ServiceAccount" ? `${subject.name}/${subject.namespace || namespace}` : subject.name
  return `${binding} of ${roleRef.kind} ${quoted(roleRef.name)} to ${subject.kind} ${quoted(holder)}`
}

export const authorize = (policy: Policy, user: Requester, action: Action): Verdict => {
  if (isPrivileged(user)) return { allowed: true, reason: "" }
  const grants = grantsOf(policy, user, "path" in action ? "" : action.namespace)
  const grant = grants.find(({ rules = [] }) => rules.some((rule) => ruleAllows(rule, action)))
  if (grant !== undefined) return { allowed: true, reason: `RBAC: allowed by ${describe(grant)}` }
  const error = missingRoles(grants)
  return { allowed: false, reason: error && `RBAC: ${error}` }
}

export const forbiddenStatus = (
  { group, name, resource }: Pick<ResourceAction, "group" | "name" | "resource">, detail: string
): Status => {
  const subject = [group === "" ? resource : `${resource}.${group}`, name && quoted(name)].filter(Boolean).join(" ")
  return {
    kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code: 403, reason: "Forbidden",
    message: `${subject && `${subject} is `}forbidden: ${detail}`,
    details: { ...name !== "" && { name }, ...group !== "" && { group }, ...resource !== "" && { kind: resource } }
  }
}

const objectText = (action: Action): string => {
  if ("path" in action) return `path ${quoted(action.path)}`
  const { group, namespace, resource, subresource } = action
  return `resource ${quoted(subresource === "" ? resource : `${resource}/${subresource}`)} in API group ${
    quoted(group)} ${namespace === "" ? "at the cluster scope" : `in the namespace ${quoted(namespace)}`}`
}

/** The Forbidden status for an action, or undefined if the user may do it. */
export const denialOf = (policy: Policy, user: Requester, action: Action): Status | undefined => {
  const { allowed, reason } = authorize(policy, user, action)
  if (allowed) return undefined
  const text = `User ${quoted(user.name)} cannot ${action.verb} ${objectText(action)}`
    .replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;")
  return forbiddenStatus("path" in action ? actionOn("", "", "") : action, reason === "" ? text : `${text}: ${reason}`)
}
