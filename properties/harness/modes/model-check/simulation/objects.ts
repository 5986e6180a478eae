/** Converts between a design's objects and those of the simulated API server. */
import { templateHash } from "#impl/controller/template-hash.ts"
import { isCustomKind, type Stored } from "#model/composition/requests.ts"
import { givenHash } from "#model/composition/new-objects.ts"
import { claimDefaults } from "#model/composition/whole-cluster/validation.ts"
import type { Manifest, OpenObject } from "#model/kinds/catalogue.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import type { PodTemplate } from "#model/objects/pod.ts"

/** The uid of the committed object with this kind and key. */
export type UidOf = (kind: string, name: string) => string | undefined

/** Pairs such as ["Database.example.com", "databases.example.com"] differ only for custom resources. */
export const apiResourceOf = (resource: string): string => {
  if (!isCustomKind(resource)) return resource
  const [kind, ...group] = resource.toLowerCase().split(".")
  const plural = `${kind!.replace(/([^aeiou])y$/, "$1ie").replace(/(s|x|z|ch|sh)$/, "$1e")}s`
  return [plural, ...group].join(".")
}

const apiKindOf = (kind: string): string => kind.split(".")[0]!

/** It accepts any contents. */
export const definitionOf = (kind: string, hasStatus: boolean): Manifest => {
  const name = apiResourceOf(kind)
  const [plural, ...group] = name.split(".")
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }
  const subresources = hasStatus ? { subresources: { status: {} } } : {}
  // The groups of Kubernetes need this annotation.
  const annotations = { "api-approved.kubernetes.io": "unapproved, a design" }
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name, ...(/\.(?:k8s|kubernetes)\.io$/.test(name) && { annotations }) },
    spec: {
      group: group.join("."),
      scope: "Namespaced",
      names: { kind: apiKindOf(kind), plural },
      versions: [{ name: "v1", served: true, storage: true, schema, ...subresources }]
    }
  } as Manifest
}

/** False for what every cluster has, and the search lacks. */
export const isOfScope = ({ kind, metadata: { name, namespace } }: OpenObject): boolean => {
  if ((kind === "Namespace" ? name : (namespace ?? "")).startsWith("kube-")) return false
  if (kind === "Namespace" || kind === "ServiceAccount") return name !== "default"
  return !["Service", "EndpointSlice", "ServiceCIDR"].includes(kind) || name !== "kubernetes"
}

/** `customKinds` are those of the design. */
export const asDesigned = (object: OpenObject, customKinds: ReadonlyArray<string>): Stored => {
  const kindOf = ({ apiVersion, kind }: Pick<OwnerReference, "apiVersion" | "kind">): string => {
    const custom = `${kind}.${apiVersion.split("/")[0]}`
    return customKinds.includes(custom) ? custom : kind
  }
  const kind = kindOf(object)
  const ownerReferences = object.metadata.ownerReferences?.map((owner) => ({ ...owner, kind: kindOf(owner) }))
  const metadata = { ...object.metadata, ...(ownerReferences && { ownerReferences }) }
  const designed = { ...(isCustomKind(kind) && { spec: {}, status: {} }), ...object, kind, metadata }
  const { spec, status } = designed as { spec?: { template?: PodTemplate }; status?: { collisionCount?: number } }
  if (isCustomKind(kind) || spec?.template === undefined) return designed as Stored
  const value = templateHash(spec.template, status?.collisionCount)
  const template = Object.defineProperty({ ...spec.template }, givenHash, { value })
  return { ...designed, spec: { ...spec, template } } as Stored
}

/** An owner that the design has written as a constant has its name as its uid. */
export const apiMetadataOf = <Metadata extends object>(metadata: Metadata, uidOf: UidOf): Metadata => {
  const { ownerReferences } = metadata as { readonly ownerReferences?: ReadonlyArray<OwnerReference> }
  if (ownerReferences === undefined) return metadata
  const converted = ownerReferences.map(({ kind, name, uid, ...others }) => ({
    ...others,
    kind: apiKindOf(kind),
    name,
    uid: uid === name ? (uidOf(kind, name) ?? uid) : uid
  }))
  return { ...metadata, ownerReferences: converted }
}

export const apiObjectOf = (object: Stored, uidOf: UidOf): OpenObject =>
  ({ ...object, kind: apiKindOf(object.kind), metadata: apiMetadataOf(object.metadata, uidOf) }) as OpenObject

/** Without the metadata that the API server sets. */
export const asNew = (object: OpenObject): OpenObject => {
  const { creationTimestamp: _time, generation: _generation, resourceVersion: _version, ...given } = object.metadata
  const { name, uid: _uid, ...metadata } = given
  const { spec } = object as { readonly spec?: object }
  return {
    ...object,
    metadata: metadata.generateName === undefined ? { name, ...metadata } : metadata,
    ...(object.kind === "PersistentVolumeClaim" && { spec: { ...claimDefaults, ...spec } }),
    // A sample has the selector that the API server would make from its uid.
    ...(object.kind === "Job" &&
      spec !== undefined &&
      "selector" in spec && { spec: { ...spec, manualSelector: true } })
  } as OpenObject
}
