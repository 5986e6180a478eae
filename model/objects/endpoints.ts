/** The type of stored Endpoints, and the names with which they are mirrored to EndpointSlices. */
import type { NamespacedMeta, Replace, Schemas } from "#model/objects/metadata.ts"

export type Endpoints = Replace<Schemas["io.k8s.api.core.v1.Endpoints"], { readonly metadata: NamespacedMeta }>

export const serviceNameLabel = "kubernetes.io/service-name"
export const managedByLabel = "endpointslice.kubernetes.io/managed-by"
export const skipMirrorLabel = "endpointslice.kubernetes.io/skip-mirror"
export const leaderAnnotation = "control-plane.alpha.kubernetes.io/leader"
export const mirroringManager = "endpointslicemirroring-controller.k8s.io"
