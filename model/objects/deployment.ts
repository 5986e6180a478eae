/**
 * The type and validation of a stored Deployment. Spec: model/controllers/deployment.ts.
 *
 * Source: kubernetes apis/apps/v1/defaults.go (SetDefaults_Deployment), registry/apps/deployment/strategy.go,
 * apis/apps/validation ValidateDeployment and related, v1.36.
 */
import {
  type Causes, forbidden, immutable, invalidValue, notNegative, notSupported
} from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { atMost100Percent, numberOf, validateAmount } from "#model/objects/int-or-string.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { guaranteedPodSpec, type PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"
import { validateReplicated } from "#model/objects/replica-set.ts"

export type GivenDeployment = Schemas["io.k8s.api.apps.v1.Deployment"]
type Strategy = With<Schemas["io.k8s.api.apps.v1.DeploymentStrategy"], "type">
export type DeploymentSpec = Replace<
  With<Schemas["io.k8s.api.apps.v1.DeploymentSpec"], "progressDeadlineSeconds" | "replicas" | "revisionHistoryLimit">,
  { readonly strategy: Strategy; readonly template: PodTemplate }>
export type DeploymentStatus = Schemas["io.k8s.api.apps.v1.DeploymentStatus"]
export type DeploymentCondition = Schemas["io.k8s.api.apps.v1.DeploymentCondition"]

export interface Deployment {
  readonly apiVersion: "apps/v1"
  readonly kind: "Deployment"
  readonly metadata: With<NamespacedMeta, "generation">
  readonly spec: DeploymentSpec
  readonly status: DeploymentStatus
}

export const guaranteedDeployment: ReadonlyArray<string> = ["metadata.namespace", "metadata.generation",
  "spec.progressDeadlineSeconds", "spec.replicas", "spec.revisionHistoryLimit", "spec.selector", "spec.strategy.type",
  "spec.template.metadata", ...guaranteedPodSpec.map((path) => `spec.template.spec.${path}`), "status"]

const share = "25%" // maxSurge and maxUnavailable; SetDefaults_Deployment
const revisionHistoryLimit = 10 // same
const progressDeadlineSeconds = 600 // same

const defaultStrategy = ({ type = "RollingUpdate", rollingUpdate }: Partial<Strategy> = {}): Strategy =>
  type !== "RollingUpdate" ? { type, ...(rollingUpdate === undefined ? {} : { rollingUpdate }) }
    : { type, rollingUpdate: { maxUnavailable: share, maxSurge: share, ...rollingUpdate } }

export const defaultDeployment = (given: Deployment): Deployment => ({
  ...given,
  spec: {
    ...given.spec, replicas: given.spec.replicas ?? 1,
    revisionHistoryLimit: given.spec.revisionHistoryLimit ?? revisionHistoryLimit,
    progressDeadlineSeconds: given.spec.progressDeadlineSeconds ?? progressDeadlineSeconds,
    strategy: defaultStrategy(given.spec.strategy), template: defaultTemplate(given.spec.template)
  }
})

const field = "spec.strategy.rollingUpdate"

const validateStrategy = ({ rollingUpdate, type }: Strategy): Causes => {
  if (type === "Recreate") {
    return rollingUpdate === undefined ? []
      : [forbidden(field, "may not be specified when strategy `type` is 'Recreate'")]
  }
  if (type !== "RollingUpdate") {
    return [notSupported("spec.strategy", { type } as unknown as string, ["Recreate", "RollingUpdate"])]
  }
  const { maxSurge, maxUnavailable = 0 } = rollingUpdate ?? {}
  return [
    ...validateAmount(`${field}.maxUnavailable`, maxUnavailable), ...validateAmount(`${field}.maxSurge`, maxSurge),
    ...(numberOf(maxUnavailable) === 0 && numberOf(maxSurge) === 0
      ? [invalidValue(`${field}.maxUnavailable`, maxUnavailable, "may not be 0 when `maxSurge` is 0")] : []),
    ...atMost100Percent(`${field}.maxUnavailable`, maxUnavailable)
  ]
}

const validateSpec = (spec: DeploymentSpec): Causes => {
  const { minReadySeconds = 0, progressDeadlineSeconds: deadline, revisionHistoryLimit: limit, strategy } = spec
  return [
    ...validateReplicated(spec), ...validateStrategy(strategy), ...notNegative("spec.revisionHistoryLimit", limit),
    ...notNegative("spec.progressDeadlineSeconds", deadline),
    ...(deadline > minReadySeconds ? []
      : [invalidValue("spec.progressDeadlineSeconds", deadline, "must be greater than minReadySeconds")])
  ]
}

export const validateDeployment = ({ metadata, spec }: Deployment): Causes =>
  [...validateMeta(metadata, true, dnsSubdomain, true), ...validateSpec(spec)]

export const validateDeploymentUpdate = (deployment: Deployment, existing: Deployment): Causes => [
  ...validateMetaUpdate(deployment.metadata, existing.metadata), ...validateSpec(deployment.spec),
  ...(equal(deployment.spec.selector, existing.spec.selector) ? []
    : [invalidValue("spec.selector", deployment.spec.selector, immutable)])
]

const counted = ["observedGeneration", "replicas", "updatedReplicas", "readyReplicas", "availableReplicas",
  "unavailableReplicas", "terminatingReplicas", "collisionCount"] as const

export const validateDeploymentStatusUpdate = ({ metadata, status }: Deployment, existing: Deployment): Causes => {
  const { availableReplicas = 0, collisionCount = 0, readyReplicas = 0, replicas = 0 } = status
  const fieldsBoundedByReplicas = ["updatedReplicas", "readyReplicas", "availableReplicas"] as const
  return [
    ...validateMetaUpdate(metadata, existing.metadata),
    ...counted.flatMap((name) => notNegative(`status.${name}`, status[name])),
    ...fieldsBoundedByReplicas.filter((name) => (status[name] ?? 0) > replicas)
      .map((name) => invalidValue(`status.${name}`, status[name], "cannot be greater than status.replicas")),
    ...(availableReplicas <= readyReplicas ? []
      : [invalidValue("status.availableReplicas", availableReplicas, "cannot be greater than readyReplicas")]),
    ...(collisionCount >= (existing.status.collisionCount ?? 0) ? []
      : [invalidValue("status.collisionCount", collisionCount, "cannot be decremented")])
  ]
}
