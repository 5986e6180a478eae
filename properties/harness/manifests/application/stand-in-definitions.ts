/** CustomResourceDefinitions without a schema, for kinds of other projects that the manifests do not define. */
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

export const certManagerGroup = "cert-manager.io"

const pluralOf = (kind: string): string =>
  kind
    .toLowerCase()
    .replace(/(?<=[^aeiou])y$/, "ie")
    .replace(/(s|x|ch|sh)$/, "$1e")
    .concat("s")

/** The first version is the storage version. A kind whose name begins with "Cluster" has no namespace. */
export const standInDefinition = (
  group: string,
  kind: string,
  versionNames: ReadonlyArray<string>,
  hasStatus = true
): ManifestObject => {
  const plural = pluralOf(kind)
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }
  const subresources = hasStatus ? { subresources: { status: {} } } : {}
  const versions = versionNames.map((name, i) => ({ name, served: true, storage: i === 0, schema, ...subresources }))
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, annotations: { "api-approved.kubernetes.io": "unapproved, simulated" } },
    spec: { group, scope: /^Cluster[A-Z]/.test(kind) ? "Cluster" : "Namespaced", names: { kind, plural }, versions }
  }
}

export const isStandIn = (definition: object): boolean =>
  Object.values(fieldOf(definition, "metadata.annotations") ?? {}).includes("unapproved, simulated")

/** cert-manager's kinds, if the objects use one and do not define them. */
export const certManagerDefinitions = (objects: ReadonlyArray<ManifestObject>): ReadonlyArray<ManifestObject> => {
  if (objects.some((object) => fieldOf(object, "spec.group") === certManagerGroup)) return []
  if (!objects.some(({ apiVersion }) => apiVersion.startsWith(`${certManagerGroup}/`))) return []
  const versions = ["v1", "v1beta1", "v1alpha3", "v1alpha2"]
  return ["Certificate", "Issuer", "ClusterIssuer"].map((kind) => standInDefinition(certManagerGroup, kind, versions))
}
