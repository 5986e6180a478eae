/**
 * The scale subresource of a Deployment or a ReplicaSet. It is derived from the object and not stored.
 *
 * Source: ScaleSpec and ScaleStatus in apis/autoscaling/v1; registry/apps/{deployment,replicaset}/storage ScaleREST,
 * v1.36.
 */
import { type ApiObject, isResource, type Kind, kinds, type Resource } from "#model/kinds.ts"
import { type Causes, notNegative } from "#model/objects/causes.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { selectorText } from "#model/objects/label-selector.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

export type GivenScale = Schemas["io.k8s.api.autoscaling.v1.Scale"]
export interface Scale {
  readonly apiVersion: "autoscaling/v1"
  readonly kind: "Scale"
  readonly metadata: { readonly name: string; readonly namespace: string; readonly uid: string
    readonly resourceVersion: string; readonly creationTimestamp: string }
  /** Absent replicas mean 0. */
  readonly spec: { readonly replicas?: number }
  readonly status: { readonly replicas: number; readonly selector?: string }
}
/** The kind and schema with which its bodies are decoded. */
export const scaleKind: Pick<Kind, "group" | "version" | "kind" | "schema"> =
  { group: "autoscaling", version: "v1", kind: "Scale", schema: "io.k8s.api.autoscaling.v1.Scale" }

type Scaled = Deployment | ReplicaSet
export const hasScale = (resource: Resource): boolean =>
  isResource(resource) && kinds[resource].subresources.includes("scale")

/** The Scale of a Deployment or a ReplicaSet. */
export const scaleOf = (object: ApiObject): Scale => {
  const { metadata: { creationTimestamp, name, namespace, resourceVersion, uid }, spec, status } = object as Scaled
  const selector = selectorText(spec.selector)
  return {
    kind: "Scale", apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: spec.replicas === 0 ? {} : { replicas: spec.replicas },
    status: { replicas: status.replicas ?? 0, ...(selector === "" ? {} : { selector }) }
  }
}

export const validateScale = ({ metadata = {}, spec: { replicas } = {} }: GivenScale): Causes =>
  [...validateMeta(metadata, true, dnsSubdomain), ...notNegative("spec.replicas", replicas)]

/** The object with the Scale's replicas, and with its resourceVersion as the precondition. */
export const scaledTo = (object: ApiObject, { metadata = {}, spec: { replicas = 0 } = {} }: GivenScale): ApiObject => {
  const scaled = object as Scaled
  const { resourceVersion = "" } = metadata
  return { ...scaled, metadata: { ...scaled.metadata, resourceVersion }, spec: { ...scaled.spec, replicas } } as Scaled
}
