import { expect, it } from "vitest"
import { actionOn, authorize, denialOf, type Policy, ruleAllows, selectedName } from "#model/objects/rbac.ts"
import { escalationOf } from "#model/objects/rbac/escalation.ts"

const alice = { name: "alice", groups: ["dev"] }
const rule = (verbs: string, resources: string, more = {}) =>
  ({ verbs: verbs.split(","), apiGroups: ["*"], resources: resources.split(","), ...more })
/** The group dev has these rules in the namespace a. */
const policyOf = (...rules: Array<object>): Policy => ({
  all: (resource) => resource !== "rolebindings" ? [] : [{ metadata: { name: "b", namespace: "a" },
    roleRef: { kind: "Role", name: "r" }, subjects: [{ kind: "Group", name: "dev" }] }],
  get: (_, key) => key === "a/r" ? { rules } : key === "wide" ? { rules: [rule("*", "*")] } : undefined
})

it.each([
  [rule("get", "pods"), "", true], [rule("list", "pods"), "", false], [rule("get", "pods"), "log", false],
  [rule("*", "*"), "log", true], [rule("get", "*/log"), "log", true], [rule("get", "*/log"), "", false],
  [rule("get", "pods/*"), "log", false], [rule("get", "pods", { apiGroups: ["apps"] }), "", false],
  [rule("get", "pods", { resourceNames: ["x"] }), "", true], [rule("get", "pods", { resourceNames: ["*"] }), "", false],
  [{ verbs: ["*"], nonResourceURLs: ["*"] }, "", false]
])("%j allows a get of the subresource %j of the pod x: %s", (given, subresource, expected) => {
  expect(ruleAllows(given, { ...actionOn("get", "", "pods", "a", "x"), subresource })).toBe(expected)
})

it("matches a URL exactly or by a prefix", () => {
  expect(["/api", "/api/v1", "/apis", "/apis/apps"].map((path) =>
    ruleAllows({ verbs: ["get"], nonResourceURLs: ["/api", "/apis/*"] }, { verb: "get", path })))
    .toEqual([true, false, false, true])
})

it("takes a name only from a selector that requires it", () => {
  expect(["a=b,metadata.name==x", "metadata.name!=x", "a=b\\,metadata.name=x"].map((one) => selectedName(one)))
    .toEqual(["x", "", ""])
})

it("applies a RoleBinding in its namespace only", () => {
  const policy = policyOf(rule("list", "pods"))
  expect(authorize(policy, alice, actionOn("list", "", "pods", "a")))
    .toEqual({ allowed: true, reason: 'RBAC: allowed by RoleBinding "b/a" of Role "r" to Group "dev"' })
  expect(authorize(policy, alice, actionOn("list", "", "pods", "b")).allowed).toBe(false)
  expect(denialOf(policy, alice, actionOn("list", "", "pods"))?.message)
    .toBe('pods is forbidden: User "alice" cannot list resource "pods" in API group "" at the cluster scope')
})

const write = (resource: string, policy: Policy, next: object, existing?: object) =>
  escalationOf(policy, alice, actionOn("create", "rbac.authorization.k8s.io", resource, "a"),
    { metadata: { name: "n" }, ...next } as never, existing as never)

it("lets a user grant only what the user holds, or may escalate", () => {
  const held = rule("get", "pods", { resourceNames: ["x", ""] })
  expect(write("roles", policyOf(held), { rules: [held] })).toBeUndefined()
  const wider = { rules: [rule("get,list", "pods")] }
  expect(write("roles", policyOf(held), wider)?.message)
    .toContain('not currently held:\n{APIGroups:["*"], Resources:["pods"], Verbs:["get" "list"]}')
  expect(write("roles", policyOf(rule("escalate", "roles")), wider)).toBeUndefined()
  expect(write("roles", policyOf(), wider, { ...wider, metadata: { name: "n", finalizers: ["f"] } })).toBeUndefined()
  const many = Array.from({ length: 400 }, (_, i) => `n${i}`).join()
  expect(write("roles", policyOf(), { rules: [rule(many, many)] })?.message).toContain("does not check more than")
})

it("lets a user bind only a role whose rules the user holds, or may bind", () => {
  const binding = (name: string) => ({ roleRef: { kind: "ClusterRole", name } })
  const binder = policyOf(rule("bind", "clusterroles", { resourceNames: ["wide"] }))
  expect([write("rolebindings", policyOf(), binding("wide")), write("rolebindings", binder, binding("wide")),
    write("rolebindings", binder, binding("absent"))].map((status) => status?.code)).toEqual([403, undefined, 404])
})
