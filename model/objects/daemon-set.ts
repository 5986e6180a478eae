/**
 * The type, defaults and validation of a stored DaemonSet. Spec: model/controllers/daemon-set.ts.
 *
 * Source: kubernetes apis/apps/v1/defaults.go SetDefaults_DaemonSet, apis/apps/validation ValidateDaemonSet and
 * related, v1.36.
 */
import { type Causes, immutable, invalidValue, notNegative, notSupported, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { atMost100Percent, numberOf, validateAmount } from "#model/objects/int-or-string.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"
import { validateCollisionCount, validateSelectedTemplate } from "#model/objects/workload.ts"

export type GivenDaemonSet = Schemas["io.k8s.api.apps.v1.DaemonSet"]
export type DaemonSetSpec = Replace<With<Schemas["io.k8s.api.apps.v1.DaemonSetSpec"], "updateStrategy"
  | "revisionHistoryLimit">, { readonly template: PodTemplate }>
export type DaemonSetStatus = Schemas["io.k8s.api.apps.v1.DaemonSetStatus"]
export interface DaemonSet {
  readonly apiVersion: "apps/v1"
  readonly kind: "DaemonSet"
  readonly metadata: With<NamespacedMeta, "generation">
  readonly spec: DaemonSetSpec
  readonly status: DaemonSetStatus
}

export const guaranteedDaemonSet: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]
/** The API server counts the changes of the template in this annotation. */
export const templateGenerationAnnotation = "deprecated.daemonset.template.generation"

type Strategy = DaemonSetSpec["updateStrategy"]
const defaultStrategy = (given: Strategy = {}): Strategy => (given.type ?? "RollingUpdate") !== "RollingUpdate" ? given
  : { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1, maxSurge: 0, ...given.rollingUpdate } }

export const defaultDaemonSet = (given: DaemonSet): DaemonSet => ({ ...given, spec: {
  ...given.spec, revisionHistoryLimit: given.spec.revisionHistoryLimit ?? 10,
  updateStrategy: defaultStrategy(given.spec.updateStrategy), template: defaultTemplate(given.spec.template)
} })

const validateStrategy = (strategy: Strategy): Causes => {
  const { rollingUpdate: { maxSurge = 0, maxUnavailable = 0 } = {}, type } = strategy
  if (type === "OnDelete") return []
  if (type !== "RollingUpdate") return [notSupported("spec.updateStrategy", strategy, ["RollingUpdate", "OnDelete"])]
  const field = "spec.updateStrategy.rollingUpdate"
  const [unavailable, surge] = [`${field}.maxUnavailable`, `${field}.maxSurge`]
  const nonZero = [maxSurge, maxUnavailable].filter((one) => numberOf(one) !== 0).length
  return [
    ...validateAmount(unavailable, maxUnavailable), ...validateAmount(surge, maxSurge),
    ...atMost100Percent(unavailable, maxUnavailable), ...atMost100Percent(surge, maxSurge),
    ...(nonZero === 2 ? [invalidValue(surge, maxSurge, "may not be set when maxUnavailable is non-zero")] : []),
    ...(nonZero === 0 ? [required(unavailable, "cannot be 0 when maxSurge is 0")] : [])
  ]
}

const validateSpec = (spec: DaemonSetSpec): Causes => [
  ...validateSelectedTemplate("DaemonSet", spec.selector, spec.template),
  ...notNegative("spec.minReadySeconds", spec.minReadySeconds), ...validateStrategy(spec.updateStrategy),
  ...notNegative("spec.revisionHistoryLimit", spec.revisionHistoryLimit)
]

export const validateDaemonSet = ({ metadata, spec }: DaemonSet): Causes =>
  [...validateMeta(metadata, true, dnsSubdomain, true), ...validateSpec(spec)]

export const validateDaemonSetUpdate = ({ metadata, spec }: DaemonSet, existing: DaemonSet): Causes => [
  ...validateMetaUpdate(metadata, existing.metadata),
  ...(equal(spec.selector, existing.spec.selector) ? [] : [invalidValue("spec.selector", spec.selector, immutable)]),
  ...validateSpec(spec)
]

const counted = ["currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady",
  "observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable", "collisionCount"] as const

export const validateDaemonSetStatusUpdate = ({ metadata, status }: DaemonSet, existing: DaemonSet): Causes => [
  ...validateMetaUpdate(metadata, existing.metadata),
  ...counted.flatMap((name) => notNegative(`status.${name}`, status[name])),
  ...validateCollisionCount(status, existing.status)
]
