/**
 * The defaults and validation of Roles, ClusterRoles and their bindings.
 * Source: kubernetes apis/rbac/v1/defaults.go, apis/rbac/validation, v1.36.
 */
import { type Causes, each, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

type Role = Schemas["io.k8s.api.rbac.v1.Role"]
type Binding = Schemas["io.k8s.api.rbac.v1.RoleBinding"]

const rbac = "rbac.authorization.k8s.io"

export const validateRole = ({ kind, rules = [] }: Role): Causes => rules.flatMap((rule, i) => {
  const { apiGroups = [], nonResourceURLs = [], resourceNames = [], resources = [], verbs } = rule
  const field = `rules[${i}]`
  const ofVerbs = verbs.length > 0 ? [] : [required(`${field}.verbs`, "verbs must contain at least one value")]
  if (nonResourceURLs.length > 0) {
    return [...ofVerbs, ...each(`${field}.nonResourceURLs`, nonResourceURLs, [
      ...kind === "Role" ? ["namespaced rules cannot apply to non-resource URLs"] : [],
      ...apiGroups.length + resources.length + resourceNames.length === 0 ? []
        : ["rules cannot apply to both regular resources and non-resource URLs"]])]
  }
  return [...ofVerbs,
    ...apiGroups.length > 0 ? []
      : [required(`${field}.apiGroups`, "resource rules must supply at least one api group")],
    ...resources.length > 0 ? [] : [required(`${field}.resources`, "resource rules must supply at least one resource")]]
})

export const defaultBinding = (binding: Binding): Binding => ({
  ...binding, roleRef: { ...binding.roleRef, apiGroup: binding.roleRef.apiGroup || rbac },
  ...binding.subjects && { subjects: binding.subjects.map((subject) =>
    subject.kind === "User" || subject.kind === "Group" ? { apiGroup: rbac, ...subject } : subject) }
})

export const validateBinding = ({ kind: own, roleRef, subjects = [] }: Binding, existing?: Binding): Causes => [
  ...oneOf("roleRef.apiGroup", roleRef.apiGroup, [rbac]),
  ...oneOf("roleRef.kind", roleRef.kind, own === "RoleBinding" ? ["Role", "ClusterRole"] : ["ClusterRole"]),
  ...roleRef.name === "" ? [required("roleRef.name")] : [],
  ...subjects.flatMap(({ apiGroup = "", kind, name, namespace }, i) => [
    ...name === "" ? [required(`subjects[${i}].name`)] : [],
    ...oneOf(`subjects[${i}].kind`, kind, ["ServiceAccount", "User", "Group"]),
    ...kind === "User" || kind === "Group" ? oneOf(`subjects[${i}].apiGroup`, apiGroup, [rbac]) : [],
    ...kind !== "ServiceAccount" ? [] : [
      ...name === "" ? [] : each(`subjects[${i}].name`, name, dnsSubdomain(name)),
      ...oneOf(`subjects[${i}].apiGroup`, apiGroup, [""]),
      ...own !== "RoleBinding" && namespace === undefined ? [required(`subjects[${i}].namespace`)] : []]
  ]),
  ...existing === undefined || equal(roleRef, existing.roleRef) ? []
    : [invalidValue("roleRef", roleRef, "cannot change roleRef")]
]
