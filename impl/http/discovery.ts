/**
 * The discovery documents, plain (meta/v1) and aggregated (apidiscovery.k8s.io/v2).
 *
 * Source: discovery of a kube-apiserver 1.36.3; apiextensions-apiserver
 * pkg/apiserver/customresource_discovery_controller.go, v1.36.
 * Deviates: Discovery gives resources no storageVersionHash, and /api lists no server addresses. No property sees this,
 * because it changes only a response to a read.
 */
import { type ApiResource, groupVersionOf } from "#impl/http/api-resources.ts"
import { reviewResources } from "#impl/http/reviews.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { compareVersions } from "#model/objects/definition/version-order.ts"
import { defaultRelease, versionOf } from "#model/kinds/releases.ts"

export interface GroupVersionKind {
  readonly group: string
  readonly version: string
  readonly kind: string
}

export interface Subresource {
  readonly name: string
  readonly verbs: ReadonlyArray<string>
  /** The kind of its bodies, if not the parent's. An empty version means the parent's group version. */
  readonly kind?: GroupVersionKind
}

export const serverVersion = (release: string = defaultRelease) => {
  const minor = release.slice(2)
  return {
    major: "1", minor, emulationMajor: "1", emulationMinor: minor, minCompatibilityMajor: "1",
    minCompatibilityMinor: `${Number(minor) - 1}`, gitVersion: versionOf(release), gitCommit: "", gitTreeState: "clean",
    buildDate: "1970-01-01T00:00:00Z", goVersion: "go1.26.8", compiler: "gc", platform: "linux/amd64"
  }
}

/** By descending priority. Clients resolve an ambiguous name, such as "events", to the first group that has it. */
const builtInGroups = [
  "", "apiregistration.k8s.io", "apps", "events.k8s.io", "authentication.k8s.io", "authorization.k8s.io", "autoscaling",
  "batch", "certificates.k8s.io", "networking.k8s.io", "policy", "rbac.authorization.k8s.io", "storage.k8s.io",
  "admissionregistration.k8s.io", "apiextensions.k8s.io", "scheduling.k8s.io", "coordination.k8s.io", "node.k8s.io",
  "discovery.k8s.io", "resource.k8s.io", "flowcontrol.apiserver.k8s.io"
]

const builtInCategories: ReadonlyMap<string, ReadonlyArray<string>> = new Map([
  ["all", ["cronjobs", "daemonsets", "deployments", "horizontalpodautoscalers", "jobs", "pods", "replicasets",
    "replicationcontrollers", "services", "statefulsets"]],
  ["api-extensions", ["apiservices", "customresourcedefinitions", "mutatingadmissionpolicies",
    "mutatingadmissionpolicybindings", "mutatingwebhookconfigurations", "validatingadmissionpolicies",
    "validatingadmissionpolicybindings", "validatingwebhookconfigurations"]]
])

const readAndWrite = ["get", "patch", "update"]
const localKind = (kind: string): GroupVersionKind => ({ group: "", version: "", kind })

/** Every other subresource reads and writes its parent. */
const specialSubresources: ReadonlyMap<string, Omit<Subresource, "name">> = new Map([
  ["attach", { verbs: ["create", "get"], kind: localKind("PodAttachOptions") }],
  ["binding", { verbs: ["create"], kind: localKind("Binding") }],
  ["eviction", { verbs: ["create"], kind: { group: "policy", version: "v1", kind: "Eviction" } }],
  ["exec", { verbs: ["create", "get"], kind: localKind("PodExecOptions") }],
  ["finalize", { verbs: ["update"] }],
  ["log", { verbs: ["get"] }],
  ["portforward", { verbs: ["create", "get"], kind: localKind("PodPortForwardOptions") }],
  ["scale", { verbs: readAndWrite, kind: { group: "autoscaling", version: "v1", kind: "Scale" } }],
  ["token", { verbs: ["create"], kind: { group: "authentication.k8s.io", version: "v1", kind: "TokenRequest" } }]
])

const unstored = (plural: string, kind: string, more: Pick<ApiResource, "namespaced" | "shortNames">): ApiResource => ({
  resource: plural as ApiResource["resource"], group: "", version: "v1", plural, kind, listKind: `${kind}List`,
  singular: kind.toLowerCase(), subresources: [], ...more
})
const bindings = unstored("bindings", "Binding", { namespaced: true, shortNames: [] })
const componentStatuses = unstored("componentstatuses", "ComponentStatus", { namespaced: false, shortNames: ["cs"] })

/** The HorizontalPodAutoscaler controller reads custom metrics only if discovery has their group. */
export const customMetrics: ApiResource = {
  ...unstored("metrics", "MetricValueList", { namespaced: true, shortNames: [] }),
  group: "custom.metrics.k8s.io", version: "v1beta2"
}

const compareText = (a: string, b: string): number => a < b ? -1 : a > b ? 1 : 0

export const subresourcesOf = ({ subresources }: ApiResource): ReadonlyArray<Subresource> =>
  subresources.toSorted().map((name) => ({ name, verbs: readAndWrite, ...specialSubresources.get(name) }))

export const verbsOf = ({ custom, resource }: ApiResource): ReadonlyArray<string> => {
  if ([...reviewResources, bindings].some((one) => one.resource === resource)) return ["create"]
  if (resource === componentStatuses.resource) return ["get", "list"]
  if (resource === customMetrics.resource) return ["get"]
  if (custom !== undefined && hasCondition(custom.definition.status ?? {}, "Terminating")) {
    return ["delete", "deletecollection", "get", "list", "watch"]
  }
  const verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"]
  return resource === "namespaces" ? verbs.filter((verb) => verb !== "deletecollection") : verbs
}

const categoriesOf = ({ custom, resource }: ApiResource): ReadonlyArray<string> => custom !== undefined
  ? custom.definition.spec.names.categories ?? []
  : [...builtInCategories].filter(([, members]) => members.includes(resource)).map(([category]) => category)

const compareGroups = (a: string, b: string): number => {
  const rank = (group: string): number =>
    builtInGroups.includes(group) ? builtInGroups.indexOf(group) : builtInGroups.length
  return rank(a) - rank(b) || compareText(a, b)
}

const groupsIn = (resources: ReadonlyArray<ApiResource>): ReadonlyArray<string> =>
  [...new Set(resources.map(({ group }) => group))].sort(compareGroups)

const versionsIn = (resources: ReadonlyArray<ApiResource>, group: string): ReadonlyArray<string> =>
  [...new Set(resources.filter((one) => one.group === group).map(({ version }) => version))].sort(compareVersions)

/** "/api/v1", "/apis/apps/v1" */
export const pathOf = (resource: Pick<ApiResource, "group" | "version">): string =>
  `${resource.group === "" ? "/api" : "/apis"}/${groupVersionOf(resource)}`

/** The resources of the group version at a path such as "/apis/apps/v1", sorted by plural. */
export const resourcesAt = (path: string, resources: ReadonlyArray<ApiResource>): ReadonlyArray<ApiResource> =>
  resources.filter((one) => pathOf(one) === path).sort((a, b) => compareText(a.plural, b.plural))

const unlessEmpty = (field: string, items: ReadonlyArray<unknown>): object =>
  items.length === 0 ? {} : { [field]: items }

const aliasesOf = (resource: ApiResource): object =>
  ({ ...unlessEmpty("shortNames", resource.shortNames), ...unlessEmpty("categories", categoriesOf(resource)) })

const plainResources = (resource: ApiResource): ReadonlyArray<object> => {
  const { kind, namespaced, plural, singular } = resource
  return [
    { name: plural, singularName: singular, namespaced, kind, verbs: verbsOf(resource), ...aliasesOf(resource) },
    ...subresourcesOf(resource).map(({ kind: own = localKind(kind), name, verbs }) => ({
      name: `${plural}/${name}`, singularName: "", namespaced, ...(own.version === "" ? { kind: own.kind } : own), verbs
    }))
  ]
}

const plainGroup = (group: string, resources: ReadonlyArray<ApiResource>): object => {
  const versions = versionsIn(resources, group).map((version) => ({ groupVersion: `${group}/${version}`, version }))
  return { name: group, versions, preferredVersion: versions[0] }
}

const aggregatedResource = (resource: ApiResource): object => {
  const { custom, group, kind, namespaced, plural, singular, version } = resource
  // kube-apiserver leaves the group and version of a built-in kind empty: clients take those of the enclosing entry.
  const responseKind = custom === undefined ? localKind(kind) : { group, version, kind }
  return {
    resource: plural, responseKind, scope: namespaced ? "Namespaced" : "Cluster", singularResource: singular,
    verbs: verbsOf(resource), ...aliasesOf(resource),
    ...unlessEmpty("subresources", subresourcesOf(resource).map((one) =>
      ({ subresource: one.name, responseKind: one.kind ?? responseKind, verbs: one.verbs })))
  }
}

const aggregated = (groups: ReadonlyArray<string>, resources: ReadonlyArray<ApiResource>): object => ({
  kind: "APIGroupDiscoveryList", apiVersion: "apidiscovery.k8s.io/v2", metadata: {},
  items: groups.map((group) => ({
    metadata: group === "" ? {} : { name: group },
    versions: versionsIn(resources, group).map((version) => ({
      version, resources: resourcesAt(pathOf({ group, version }), resources).map(aggregatedResource),
      freshness: "Current"
    }))
  }))
})

/** The subresources that the HTTP server answers itself. */
const answeredSubresources: ReadonlyMap<string, string> = new Map([["pods", "log"], ["serviceaccounts", "token"]])

const withAnswered = (served: ReadonlyArray<ApiResource>): ReadonlyArray<ApiResource> =>
  [...new Set([...served, ...reviewResources, bindings, componentStatuses])].map((one) => {
    const added = answeredSubresources.get(one.plural)
    return added === undefined || one.group !== "" ? one
      : { ...one, subresources: [...new Set([...one.subresources, added])] }
  })

/**
 * The document at a path without trailing slash or query, or undefined if there is none. Only "/api" and "/apis" have
 * an aggregated form; other paths ignore `isAggregated`.
 */
export const discoveryAt = (
  path: string, given: ReadonlyArray<ApiResource>, isAggregated: boolean, release?: string
): object | undefined => {
  if (path === "/version") return serverVersion(release)
  // Every request passes here, and most are for objects.
  if (!/^\/(api(\/[^/]+)?|apis(\/[^/]+){0,2})$/.test(path)) return undefined
  const resources = withAnswered(given)
  const groups = groupsIn(resources)
  const named = groups.filter((group) => group !== "")
  if (path === "/api") {
    return isAggregated ? aggregated(groups.filter((group) => group === ""), resources)
      : { kind: "APIVersions", versions: versionsIn(resources, ""), serverAddressByClientCIDRs: [] }
  }
  if (path === "/apis") {
    return isAggregated ? aggregated(named, resources)
      : { kind: "APIGroupList", apiVersion: "v1", groups: named.map((group) => plainGroup(group, resources)) }
  }
  const group = named.find((one) => path === `/apis/${one}`)
  if (group !== undefined) return { kind: "APIGroup", apiVersion: "v1", ...plainGroup(group, resources) }
  const served = resourcesAt(path, resources)
  return served[0] === undefined ? undefined : {
    kind: "APIResourceList", ...(served[0].group === "" ? {} : { apiVersion: "v1" }),
    groupVersion: groupVersionOf(served[0]), resources: served.flatMap(plainResources)
  }
}
