/**
 * The scale subresource of a workload or a custom object. It is derived from the object and not stored.
 *
 * Source: ScaleSpec and ScaleStatus in apis/autoscaling/v1; registry/apps/{deployment,replicaset}/storage ScaleREST,
 * apiextensions-apiserver registry/customresource/etcd.go, v1.36.
 */
import type { ApiObject, Kind } from "#model/kinds.ts"
import { type Causes, notNegative } from "#model/objects/causes.ts"
import { selectorText } from "#model/objects/label-selector.ts"
import type { LabelSelector, Schemas } from "#model/objects/metadata.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"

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

/** Where an object has the fields of its Scale, such as ".spec.replicas". */
export interface ScalePaths {
  readonly specReplicasPath: string
  readonly statusReplicasPath: string
  readonly labelSelectorPath?: string
}
export const builtInScale: ScalePaths =
  { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas", labelSelectorPath: ".spec.selector" }

type Fields = Readonly<Record<string, unknown>>
const keysOf = (path: string): ReadonlyArray<string> => path.split(".").slice(1)
export const valueAt = (object: unknown, path: string): unknown =>
  keysOf(path).reduce((value, key) => ownValue((value ?? {}) as Fields, key), object)
const withValue = (object: unknown, [key, ...rest]: ReadonlyArray<string>, value: unknown): unknown =>
  key === undefined ? value
    : { ...object as Fields, [key]: withValue(ownValue((object ?? {}) as Fields, key), rest, value) }

/** A custom object has its selector as a string, and a ReplicationController as a map of labels. */
const selectorOf = (object: ApiObject, paths: ScalePaths): string => {
  const found = paths.labelSelectorPath === undefined ? "" : valueAt(object, paths.labelSelectorPath)
  if (paths !== builtInScale) return typeof found === "string" ? found : ""
  return selectorText((object.apiVersion === "v1" ? { matchLabels: found } : found) as LabelSelector)
}

export const scaleOf = (object: ApiObject, paths = builtInScale): Scale => {
  const { creationTimestamp, name, namespace = "", resourceVersion, uid } = object.metadata
  const [replicas = 0, current = 0] =
    [paths.specReplicasPath, paths.statusReplicasPath].map((path) => Number(valueAt(object, path)) || 0)
  const selector = selectorOf(object, paths)
  return {
    kind: "Scale", apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: replicas === 0 ? {} : { replicas }, status: { replicas: current, ...(selector === "" ? {} : { selector }) }
  }
}

export const validateScale = ({ metadata = {}, spec: { replicas } = {} }: GivenScale): Causes =>
  [...validateMeta(metadata, metadata.namespace !== "", dnsSubdomain), ...notNegative("spec.replicas", replicas)]

/** The object with the Scale's replicas, and with its resourceVersion as the precondition. */
export const scaledTo = (
  object: ApiObject, { metadata = {}, spec: { replicas = 0 } = {} }: GivenScale, paths = builtInScale
): ApiObject => {
  const { resourceVersion = "" } = metadata
  return withValue({ ...object, metadata: { ...object.metadata, resourceVersion } }, keysOf(paths.specReplicasPath),
    replicas) as ApiObject
}
