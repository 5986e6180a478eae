/** The column of the table of fields that says which fields select or name other objects. */
import { builtInKind, locate } from "#model/kinds/catalogue.ts"
import { resolved, type Schema } from "#model/objects/zero-values.ts"

export type Reference =
  /** A label selector of pods. A peer is often a pod of another application. */
  | { readonly type: "pods"; readonly isPeer?: true }
  /** The name of an object of this kind. The struct that has the field may give a kind and a namespace. */
  | { readonly type: "name"; readonly kind: string }
  /** Says why no warning about this field follows from the table. */
  | { readonly type: "other"; readonly why: string }

const pods: Reference = { type: "pods" }
const named = (kind: string): Reference => ({ type: "name", kind })
const other = (why: string): Reference => ({ type: "other", why })

const ofOwnPods = other("The API server requires it to select the workload's own template")
const ofWholeCluster = other("It selects among the objects of the whole cluster")
const ofOwnCheck = other("It has a check of its own")
const stopsPod = other("A pod does not start without the object")

/** By type and field. Each label selector has a row. */
export const fieldReferences: Readonly<Record<string, Reference>> = {
  "PodAffinityTerm.labelSelector": pods,
  "TopologySpreadConstraint.labelSelector": pods,
  "NetworkPolicySpec.podSelector": pods,
  "NetworkPolicyPeer.podSelector": { type: "pods", isPeer: true },
  "StatefulSetSpec.serviceName": named("Service"),
  "PodSpec.subdomain": named("Service"),
  "ServiceReference.name": named("Service"),
  "RoleRef.name": named("Role"),
  "Subject.name": named("ServiceAccount"),
  "DaemonSetSpec.selector": ofOwnPods,
  "DeploymentSpec.selector": ofOwnPods,
  "JobSpec.selector": ofOwnPods,
  "ReplicaSetSpec.selector": ofOwnPods,
  "StatefulSetSpec.selector": ofOwnPods,
  "PodDisruptionBudgetSpec.selector": ofOwnCheck,
  "PersistentVolumeClaimSpec.selector": stopsPod,
  "ClusterTrustBundleProjection.labelSelector": ofWholeCluster,
  "AggregationRule.clusterRoleSelectors": ofWholeCluster,
  "CSIStorageCapacity.nodeTopology": ofWholeCluster,
  "MatchResources.namespaceSelector": ofWholeCluster,
  "MatchResources.objectSelector": ofWholeCluster,
  "MetricIdentifier.selector": other("It selects the series of a metric"),
  "MutatingWebhook.namespaceSelector": ofWholeCluster,
  "MutatingWebhook.objectSelector": ofWholeCluster,
  "NetworkPolicyPeer.namespaceSelector": ofWholeCluster,
  "ParamRef.selector": ofWholeCluster,
  "PodAffinityTerm.namespaceSelector": ofWholeCluster,
  "ValidatingWebhook.namespaceSelector": ofWholeCluster,
  "ValidatingWebhook.objectSelector": ofWholeCluster
}

export interface FoundReference {
  readonly reference: Reference
  /** The path as the API server writes it. */
  readonly field: string
  readonly value: unknown
  /** The struct that has the field. */
  readonly parent: Readonly<Record<string, unknown>>
}

function* referencesBelow(schema: Schema, value: unknown, path: string): Iterable<FoundReference> {
  if (typeof value !== "object" || value === null) return
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) yield* referencesBelow(schema.items ?? {}, item, `${path}[${index}]`)
    return
  }
  const name = schema.$ref ?? schema.allOf?.[0]?.$ref
  if (name === undefined) return
  const parent = value as FoundReference["parent"]
  const type = name.slice(name.lastIndexOf(".") + 1)
  for (const [key, inner] of Object.entries(resolved({ $ref: name }).properties ?? {})) {
    if (parent[key] === undefined || parent[key] === null) continue
    const field = path === "" ? key : `${path}.${key}`
    const reference = fieldReferences[`${type}.${key}`]
    if (reference === undefined) yield* referencesBelow(inner, parent[key], field)
    else yield { reference, field, value: parent[key], parent }
  }
}

/** The object need not be valid. A custom object has no references. */
export const referencesIn = (object: { readonly apiVersion: string; readonly kind: string }): Array<FoundReference> => {
  const kind = builtInKind(locate(object.apiVersion, object.kind)?.resource ?? "")
  return kind === undefined ? [] : [...referencesBelow({ $ref: kind.schema }, object, "")]
}
