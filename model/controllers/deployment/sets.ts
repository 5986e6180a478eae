/**
 * A Deployment's ReplicaSets: which is the new one, and which annotations they get.
 * Source: pkg/controller/deployment/util/deployment_util.go, v1.36.
 */
import { revisionHistory_max } from "#model/limits/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

export type Sets = ReadonlyArray<ReplicaSet>
type Annotations = Readonly<Record<string, string>>

export const prefix = "deployment.kubernetes.io/"
export const hashLabel = "pod-template-hash"

export const sum = (numbers: ReadonlyArray<number>): number => numbers.reduce((total, number) => total + number, 0)
export const isRolling = ({ spec }: Deployment): boolean => spec.strategy.type === "RollingUpdate"
export const isActive = ({ spec }: ReplicaSet): boolean => spec.replicas > 0

export const surgeOf = (deployment: Deployment): number => {
  const { replicas, strategy } = deployment.spec
  return isRolling(deployment) ? scaled(strategy.rollingUpdate?.maxSurge, replicas, "up") : 0
}

export const annotationOf = ({ metadata }: ReplicaSet, name: string): number | undefined => {
  const text = metadata.annotations?.[prefix + name] ?? ""
  return /^\d+$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : undefined
}

export const revisionTextOf = ({ metadata }: Deployment | ReplicaSet): string =>
  metadata.annotations?.[`${prefix}revision`] ?? ""

const isInt64 = (text: string): boolean =>
  /^[+-]?\d+$/.test(text) && -(2n ** 63n) <= BigInt(text) && BigInt(text) < 2n ** 63n

export const revisionOf = (object: Deployment | ReplicaSet): bigint => {
  const text = revisionTextOf(object)
  return isInt64(text) ? BigInt(text) : 0n
}

const age = ({ metadata }: ReplicaSet): string => `${metadata.creationTimestamp} ${metadata.name}`
export const byAge = (a: ReplicaSet, b: ReplicaSet): number => (age(a) < age(b) ? -1 : 1)

const withoutHash = (template: ReplicaSet["spec"]["template"]): object => {
  const { [hashLabel]: _, ...labels } = template.metadata.labels ?? {}
  return { ...template, metadata: { ...template.metadata, labels } }
}

/** True if the templates are equal, apart from the label pod-template-hash. */
export const isOf = (deployment: Deployment, set: ReplicaSet): boolean =>
  equal(withoutHash(deployment.spec.template), withoutHash(set.spec.template))

export const newSetOf = (deployment: Deployment, sets: Sets): ReplicaSet | undefined =>
  sets.toSorted(byAge).find((set) => isOf(deployment, set))

/** Oldest first. */
export const oldSetsOf = (deployment: Deployment, sets: Sets): Sets => {
  const current = newSetOf(deployment, sets)
  return sets.filter((set) => set !== current).toSorted(byAge)
}

export const sizeAnnotations = (deployment: Deployment): Annotations => ({
  [`${prefix}desired-replicas`]: `${deployment.spec.replicas}`,
  [`${prefix}max-replicas`]: `${deployment.spec.replicas + surgeOf(deployment)}`
})

export const hasAll = (found: Annotations | undefined, expected: Annotations): boolean =>
  Object.entries(expected).every(([name, value]) => found?.[name] === value)

const uncopied: ReadonlySet<string> = new Set([
  "kubectl.kubernetes.io/last-applied-configuration",
  "deprecated.deployment.rollback.to",
  ...["revision", "revision-history", "desired-replicas", "max-replicas"].map((name) => prefix + name)
])

/** The revision history after the ReplicaSet gets a new revision. Undefined if it stays as it is. */
const nextHistoryOf = ({ metadata: { annotations = {} } }: ReplicaSet): string | undefined => {
  const revision = annotations[`${prefix}revision`]
  const earlier = (annotations[`${prefix}revision-history`] ?? "").split(",")
  if (revision === undefined || earlier[0] === "") return revision
  const entries = [...earlier, revision]
  return entries.map((_, first) => entries.slice(first).join()).find(({ length }) => length <= revisionHistory_max)
}

/** The annotations that the new ReplicaSet must have beside its others. `set` is undefined before its creation. */
export const rolloutAnnotations = (deployment: Deployment, sets: Sets, set?: ReplicaSet): Annotations => {
  // SetNewReplicaSetAnnotations reports no change for a revision that is no number.
  if (set !== undefined && revisionTextOf(set) !== "" && !isInt64(revisionTextOf(set))) return {}
  const copied = Object.entries(deployment.metadata.annotations ?? {}).filter(([name]) => !uncopied.has(name))
  const revisions = oldSetsOf(deployment, sets).map(revisionOf)
  const revision = 1n + revisions.reduce((highest, other) => (other > highest ? other : highest), 0n)
  if (set !== undefined && revisionOf(set) >= revision) return Object.fromEntries(copied)
  const history = set && nextHistoryOf(set)
  return {
    ...Object.fromEntries(copied),
    [`${prefix}revision`]: `${revision}`,
    ...(history !== undefined && { [`${prefix}revision-history`]: history })
  }
}
