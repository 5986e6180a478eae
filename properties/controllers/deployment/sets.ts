/** Queries about a Deployment's ReplicaSets that its properties share. */
import { controllerOf } from "#model/controller.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { recentStates } from "#properties/controller/recent.ts"
import type { History } from "#properties/history.ts"
import type { Exemption } from "#properties/property.ts"

export const isRolling = ({ spec }: Deployment): boolean => spec.strategy?.type === "RollingUpdate"

export const prefix = "deployment.kubernetes.io/"
export const annotationOf = ({ metadata }: ReplicaSet, name: string): number | undefined => {
  const text = metadata.annotations?.[prefix + name]
  return text === undefined ? undefined : Number(text)
}
export const sum = (numbers: ReadonlyArray<number>): number => numbers.reduce((total, one) => total + one, 0)
export const revisionOf = ({ metadata }: ReplicaSet): bigint =>
  BigInt(metadata.annotations?.[`${prefix}revision`]?.match(/^\d{1,19}$/)?.[0] ?? 0)
export const highestRevision = (sets: ReadonlyArray<ReplicaSet>): bigint =>
  sets.map(revisionOf).reduce((highest, revision) => revision > highest ? revision : highest, 0n)

const name_max = 253 // DNS1123SubdomainMaxLength; sync.go generateReplicaSetName
/** The name of a Deployment's ReplicaSet with that pod-template-hash. */
export const setName = (deployment: string, hash: string): string =>
  `${deployment.slice(0, name_max - hash.length - 1)}-${hash}`

/** True if the templates are equal, ignoring pod-template-hash. */
export const isOf = ({ spec: { template } }: Deployment, { spec }: ReplicaSet): boolean => {
  const { "pod-template-hash": _, ...labels } = spec.template.metadata.labels ?? {}
  return equal({ ...spec.template, metadata: { ...spec.template.metadata, labels } },
    { ...template, metadata: { ...template.metadata, labels: template.metadata?.labels ?? {} } })
}

/** The new ReplicaSet: the oldest of those that have the Deployment's template. */
export const newSetOf = (deployment: Deployment, sets: ReadonlyArray<ReplicaSet>): ReplicaSet | undefined => {
  const age = ({ metadata }: ReplicaSet): string => `${metadata.creationTimestamp} ${metadata.name}`
  return sets.filter((set) => isOf(deployment, set)).sort((a, b) => age(a) < age(b) ? -1 : 1)[0]
}

/** The Deployment that controls the ReplicaSet, if it exists and is not terminating. */
export const deploymentOf = ({ now }: History, set: ReplicaSet): Deployment | undefined => {
  const reference = controllerOf(set)
  const deployment = reference?.kind === "Deployment" ? now.deployments.get(reference.uid) : undefined
  return deployment?.metadata.deletionTimestamp === undefined ? deployment : undefined
}
export const specChanged: Exemption = { name: "spec-changed" }
/** True if these spec fields have not changed within the allowed cache lag. */
export const isSteady = (
  { now }: History, { metadata, spec }: Deployment, at_ms: number, fields: ReadonlyArray<keyof Deployment["spec"]>
): boolean => [...recentStates(now.deployments, metadata.uid, at_ms)].every((one) =>
  one === undefined || fields.every((field) => equal(one.spec[field], spec[field])))

/** A paused Deployment scales its latest ReplicaSet to full size at once, regardless of others (sync.go sync). */
export const wasPaused = ({ now }: History, { metadata }: Deployment, at_ms: number): boolean =>
  [...recentStates(now.deployments, metadata.uid, at_ms)].some((one) => one?.spec.paused === true)

/** The status counts that follow from the ReplicaSets, in the order in which they are checked. */
export const countsOf = (
  deployment: Deployment, sets: ReadonlyArray<ReplicaSet>
): Readonly<Record<string, number>> => {
  const total = (count: (set: ReplicaSet) => number | undefined): number => sum(sets.map((set) => count(set) ?? 0))
  const available = total(({ status }) => status.availableReplicas)
  return {
    replicas: total(({ status }) => status.replicas), readyReplicas: total(({ status }) => status.readyReplicas),
    availableReplicas: available,
    unavailableReplicas: Math.max(0, total(({ spec }) => spec.replicas) - available),
    updatedReplicas: newSetOf(deployment, sets)?.status.replicas ?? 0,
    terminatingReplicas: total(({ status }) => status.terminatingReplicas)
  }
}
