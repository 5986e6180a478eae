/**
 * The type and validation of a stored ReplicaSet. Spec: model/controllers/replica-set.ts.
 *
 * Source: kubernetes apis/apps/v1/defaults.go (SetDefaults_ReplicaSet), registry/apps/replicaset/strategy.go,
 * apis/apps/validation ValidateReplicaSet and related, v1.36.
 */
import { type Causes, immutable, invalidValue, notNegative } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { requiredIf } from "#model/objects/field-rules.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { guaranteedPodSpec, type PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"
import { validateSelectedTemplate } from "#model/objects/workload.ts"

export type GivenReplicaSet = Schemas["io.k8s.api.apps.v1.ReplicaSet"]
export type ReplicaSetSpec = Replace<With<Schemas["io.k8s.api.apps.v1.ReplicaSetSpec"], "replicas">,
  { readonly template: PodTemplate }>
export type ReplicaSetStatus = Schemas["io.k8s.api.apps.v1.ReplicaSetStatus"]

export interface ReplicaSet {
  readonly apiVersion: "apps/v1"
  readonly kind: "ReplicaSet"
  readonly metadata: With<NamespacedMeta, "generation">
  readonly spec: ReplicaSetSpec
  readonly status: ReplicaSetStatus
}

export const guaranteedReplicaSet: ReadonlyArray<string> = ["metadata.namespace", "metadata.generation",
  "spec.replicas",
  "spec.selector", "spec.template.metadata", ...guaranteedPodSpec.map((path) => `spec.template.spec.${path}`),
  "status.replicas"]

export const defaultReplicaSet = (given: ReplicaSet): ReplicaSet => ({
  ...given,
  spec: { ...given.spec, replicas: given.spec.replicas ?? 1, template: defaultTemplate(given.spec.template) }
})

/** Validates the fields that ReplicaSets and Deployments share. */
export const validateReplicated = (
  { minReadySeconds, replicas, selector, template }: Omit<ReplicaSetSpec, "strategy">
): Causes => [
  ...notNegative("spec.replicas", replicas),
  ...notNegative("spec.minReadySeconds", minReadySeconds),
  // The type requires a selector, but decoding does not enforce that.
  ...requiredIf(selector === undefined, "spec.selector"),
  ...validateSelectedTemplate("ReplicaSet", selector, template)
]

export const validateReplicaSet = ({ metadata, spec }: ReplicaSet): Causes =>
  [...validateMeta(metadata, true, dnsSubdomain, true), ...validateReplicated(spec)]

export const validateReplicaSetUpdate = (set: ReplicaSet, existing: ReplicaSet): Causes => [
  ...validateMetaUpdate(set.metadata, existing.metadata),
  ...(set.spec === existing.spec ? [] : validateReplicated(set.spec)),
  ...(equal(set.spec.selector, existing.spec.selector) ? []
    : [invalidValue("spec.selector", set.spec.selector, immutable)])
]

const counted = ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration",
  "terminatingReplicas"] as const

export const validateReplicaSetStatusUpdate = ({ metadata, status }: ReplicaSet, existing: ReplicaSet): Causes => {
  const { availableReplicas = 0, readyReplicas = 0, replicas } = status
  const atMost = (name: "fullyLabeledReplicas" | "readyReplicas" | "availableReplicas"): Causes =>
    (status[name] ?? 0) <= replicas ? []
      : [invalidValue(`status.${name}`, status[name], "cannot be greater than status.replicas")]
  return [
    ...validateMetaUpdate(metadata, existing.metadata),
    ...counted.flatMap((name) => notNegative(`status.${name}`, status[name])),
    ...atMost("fullyLabeledReplicas"), ...atMost("readyReplicas"), ...atMost("availableReplicas"),
    ...(availableReplicas <= readyReplicas ? []
      : [invalidValue("status.availableReplicas", availableReplicas, "cannot be greater than readyReplicas")])
  ]
}
