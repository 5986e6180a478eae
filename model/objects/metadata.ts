/** The metadata of all objects, as sent and as stored, and helpers that derive a stored type from a published one. */
import type { components } from "#model/objects/generated.d.ts"

/** Every published schema of Kubernetes 1.36.3, by its full name. */
export type Schemas = components["schemas"]

/** Makes these fields required, for those that the server sets before it stores an object. */
export type With<T, K extends keyof T> = Omit<T, K> & { readonly [P in K]-?: NonNullable<T[P]> }
/** Replaces the types of these fields. */
export type Replace<T, R> = Omit<T, keyof R> & R

/** Quantities by resource name, in canonical form; see quantity.ts. */
export type Quantities = Readonly<Record<string, string>>

export type GivenMeta = Schemas["io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"]
/**
 * The metadata of a cluster-scoped object. `resourceVersion` is the revision of its last change, as a decimal string.
 */
export type ObjectMeta = With<GivenMeta, "name" | "uid" | "resourceVersion" | "creationTimestamp">
export type NamespacedMeta = With<ObjectMeta, "namespace">
export type OwnerReference = Schemas["io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference"]
export type LabelSelector = Schemas["io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector"]

/** Paths of the metadata that every stored object has. */
export const guaranteedMeta = ["metadata.name", "metadata.uid", "metadata.resourceVersion",
  "metadata.creationTimestamp"] as const
