/** Source: kubernetes.io, "Using RBAC Authorization", v1.36. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { create, type Fields, get, invalid, list, named, patch, remove } from "#harness/generate/sessions/steps.ts"
import { later } from "#properties/cases/api-server/objects.ts"
import type { Situation } from "#properties/cases/case.ts"
import { counted, own } from "#properties/cases/objects.ts"

const apiGroup = "rbac.authorization.k8s.io"
const userName = own("user")
const asUser = { user: { name: userName, groups: ["system:authenticated"] } }

const onMaps = (verbs: ReadonlyArray<string>, rest: Fields = {}): Fields => ({
  apiGroups: [""],
  resources: ["configmaps"],
  verbs,
  ...rest
})
const role = (name: string, rules: ReadonlyArray<Fields>, options: Fields = {}): SessionStep =>
  create("roles", named(name, { rules }), options)
const binding = (kind: string, name: string, options: Fields = {}): SessionStep => {
  const subjects = [{ apiGroup, kind: "User", name: userName }]
  return create("rolebindings", named(name, { roleRef: { apiGroup, kind, name }, subjects }), options)
}
const map = (name: string, options: Fields = {}): SessionStep => create("configmaps", named(name), options)
const apply = (name: string): SessionStep =>
  patch("configmaps", name, named(name, { apiVersion: "v1", kind: "ConfigMap", data: { applied: "true" } }), {
    type: "apply",
    fieldManager: "user",
    ...asUser
  })
const aggregatedBy = { [own("aggregated")]: "true" }

const situations: ReadonlyArray<Situation> = [
  {
    name: "A user may do what a Role allows, for as long as it is bound",
    given: [
      role("reader", [onMaps(["get"], { resourceNames: ["shown"] })]),
      binding("Role", "reader"),
      map("shown"),
      map("hidden"),
      later(get("configmaps", "shown", asUser)),
      invalid(get("configmaps", "hidden", asUser)),
      invalid(list("configmaps", asUser)),
      invalid(remove("configmaps", "shown", asUser)),
      remove("rolebindings", "reader"),
      later(invalid(get("configmaps", "shown", asUser)))
    ]
  },
  {
    name: "An apply that would create its object needs the verb create",
    given: [
      role("patcher", [onMaps(["patch"])]),
      binding("Role", "patcher"),
      map("existing"),
      later(apply("existing")),
      invalid(apply("new"))
    ],
    ends: counted("configmaps", 1, { data: { applied: "true" } })
  },
  {
    name: "A user grants only permissions that the user has",
    given: [
      role("granter", [onMaps(["get"]), { apiGroups: [apiGroup], resources: ["*"], verbs: ["create"] }]),
      binding("Role", "granter"),
      later(role("same", [onMaps(["get"])], asUser)),
      binding("Role", "same", asUser),
      invalid(role("wider", [onMaps(["get", "delete"])], asUser)),
      invalid(binding("ClusterRole", "admin", asUser))
    ]
  },
  {
    name: "An aggregated ClusterRole allows what the roles that it selects allow",
    given: [
      create(
        "clusterroles",
        named(own("whole"), { aggregationRule: { clusterRoleSelectors: [{ matchLabels: aggregatedBy }] } })
      ),
      create("clusterroles", named(own("part"), { rules: [onMaps(["create"])] }, { labels: aggregatedBy })),
      binding("ClusterRole", own("whole")),
      later(map("first", asUser)),
      remove("clusterroles", own("part")),
      later(invalid(map("second", asUser)))
    ]
  }
]

export const authorization: ReadonlyArray<Situation> = situations.map((one) => ({ ...one, cluster: { rbac: true } }))
