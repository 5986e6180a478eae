/**
 * controllers/deployment/sets: identifies, builds and annotates the ReplicaSets of a Deployment.
 * Source: pkg/controller/deployment/util/deployment_util.go, sync.go getNewReplicaSet, v1.36.
 * Deviates: The pod template hash is computed over JSON instead of Go's printed form, so ReplicaSet names differ from
 * those of a real cluster. No property sees this, because the hash is a generated name, which a property can only
 * compare with another.
 * Deviates: Templates differ if a quantity has another format, as 1Gi and 1073741824. EqualIgnoreHash compares the
 * values. (row equal-quantities)
 */
import { ownerReference } from "#impl/controller.ts"
import { templateHash } from "#impl/controller/template-hash.ts"
import * as limits from "#model/limits/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import type { GivenReplicaSet, ReplicaSet } from "#model/objects/replica-set.ts"
import { millisOf } from "#model/objects/time.ts"

const prefix = "deployment.kubernetes.io/"
export const revisionAnnotation = `${prefix}revision`
const historyAnnotation = `${prefix}revision-history`
const desiredAnnotation = `${prefix}desired-replicas`
const maxAnnotation = `${prefix}max-replicas`
/** Deployment annotations that are not copied to its ReplicaSets. */
const uncopiedAnnotations = ["kubectl.kubernetes.io/last-applied-configuration", revisionAnnotation,
  historyAnnotation, desiredAnnotation, maxAnnotation, "deprecated.deployment.rollback.to"]
const name_max = 253 // DNS1123SubdomainMaxLength; sync.go generateReplicaSetName
const hashLabel = "pod-template-hash"

type Annotations = Readonly<Record<string, string>>
const annotationsOf = ({ metadata: { annotations = {} } }: Deployment | ReplicaSet): Annotations => annotations
const int32_max = 2 ** 31 - 1
const numberIn = (set: ReplicaSet, annotation: string): number | undefined => {
  const text = annotationsOf(set)[annotation]
  return text !== undefined && /^\d+$/.test(text) && Number(text) <= int32_max ? Number(text) : undefined
}
/** A revision has 64 bits. An empty one is 0. */
const parseRevision = (text = ""): bigint | undefined =>
  /^([+-]?\d+)?$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text) ? BigInt(text) : undefined
export const revisionOf = (set: ReplicaSet): bigint => parseRevision(annotationsOf(set)[revisionAnnotation]) ?? 0n
export const desiredOf = (set: ReplicaSet): number | undefined => numberIn(set, desiredAnnotation)
export const maxReplicasOf = (set: ReplicaSet): number | undefined => numberIn(set, maxAnnotation)

export const byAge = (a: ReplicaSet, b: ReplicaSet): number =>
  millisOf(a.metadata.creationTimestamp) - millisOf(b.metadata.creationTimestamp)
    || (a.metadata.name < b.metadata.name ? -1 : 1)

export const isRolling = ({ spec }: Deployment): boolean => spec.strategy.type === "RollingUpdate"
/** Resolves maxSurge and maxUnavailable to pod counts. If both resolve to 0, maxUnavailable becomes 1. */
export const margins = (deployment: Deployment): { readonly surge: number; readonly unavailable: number } => {
  const { replicas, strategy } = deployment.spec
  if (!isRolling(deployment)) return { surge: 0, unavailable: 0 }
  const surge = scaled(strategy.rollingUpdate?.maxSurge, replicas, "up")
  const unavailable = scaled(strategy.rollingUpdate?.maxUnavailable, replicas)
  return { surge, unavailable: Math.min(replicas, surge === 0 && unavailable === 0 ? 1 : unavailable) }
}

const withoutHash = ({ metadata, spec }: PodTemplate): PodTemplate => {
  const { [hashLabel]: _hash, ...labels } = metadata.labels ?? {}
  return { metadata: { ...metadata, labels }, spec }
}
export const isOfTemplate = ({ spec }: Deployment, set: ReplicaSet): boolean =>
  equal(withoutHash(spec.template), withoutHash(set.spec.template))

/** The pod-template-hash. */
export const hashOf = ({ spec, status }: Deployment): string => templateHash(spec.template, status.collisionCount)

const replicaAnnotations = ({ spec: { replicas } }: Deployment, surge: number): Annotations =>
  ({ [desiredAnnotation]: `${replicas}`, [maxAnnotation]: `${replicas + surge}` })

/** The new ReplicaSet's annotations: it gets the highest revision, and its previous one joins the history. */
const annotationsFor = (deployment: Deployment, before: Annotations, revision: bigint): Annotations => {
  const copied = Object.entries(annotationsOf(deployment)).filter(([name]) => !uncopiedAnnotations.includes(name))
  const old = before[revisionAnnotation]
  const merged = { ...before, ...Object.fromEntries(copied) }
  const number = parseRevision(old)
  if (number === undefined) return before
  if (number >= revision) return merged
  const revised = { ...merged, [revisionAnnotation]: `${revision}` }
  if (old === undefined) return revised
  const history = (before[historyAnnotation] ?? "").split(",")
  if (history[0] === "") return { ...revised, [historyAnnotation]: old }
  history.push(old)
  while (history.join(",").length > limits.revisionHistory_max) history.shift()
  return history.length === 0 ? revised : { ...revised, [historyAnnotation]: history.join(",") }
}

/** Returns the new ReplicaSet with current annotations and minReadySeconds; the same object if nothing changes. */
export const withCurrentAnnotations = (deployment: Deployment, set: ReplicaSet, revision: bigint): ReplicaSet => {
  const annotations = annotationsFor(deployment, annotationsOf(set), revision)
  const { minReadySeconds = 0 } = deployment.spec
  if (equal(annotations, annotationsOf(set)) && (set.spec.minReadySeconds ?? 0) === minReadySeconds) return set
  const { minReadySeconds: _before, ...spec } = set.spec
  return { ...set, metadata: { ...set.metadata, annotations },
    spec: minReadySeconds === 0 ? spec : { ...spec, minReadySeconds } }
}

/** Returns the ReplicaSet with the given replicas and current desired-replicas and max-replicas annotations. */
export const withReplicas = (deployment: Deployment, set: ReplicaSet, replicas: number): ReplicaSet => {
  const annotations = { ...annotationsOf(set), ...replicaAnnotations(deployment, margins(deployment).surge) }
  return set.spec.replicas === replicas && equal(annotations, annotationsOf(set)) ? set
    : { ...set, metadata: { ...set.metadata, annotations }, spec: { ...set.spec, replicas } }
}

export const newReplicaSet = (
  deployment: Deployment, hash: string, replicas: number, revision: bigint
): GivenReplicaSet => {
  const { metadata: { name, namespace }, spec: { minReadySeconds, selector, template } } = deployment
  const labels = { ...template.metadata.labels, [hashLabel]: hash }
  const hashSelector: LabelSelector = { ...selector, matchLabels: { ...selector.matchLabels, [hashLabel]: hash } }
  return {
    apiVersion: "apps/v1", kind: "ReplicaSet",
    metadata: {
      name: `${name.slice(0, name_max - 1 - hash.length)}-${hash}`,
      namespace, labels, ownerReferences: [ownerReference("deployments", deployment)],
      annotations: { ...annotationsFor(deployment, {}, revision),
        ...replicaAnnotations(deployment, margins(deployment).surge) }
    },
    spec: { replicas, selector: hashSelector, ...(minReadySeconds === undefined ? {} : { minReadySeconds }),
      template: { ...template, metadata: { ...template.metadata, labels } } }
  }
}
