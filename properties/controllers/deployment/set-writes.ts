/**
 * Recomputes, from the controller's caches, how a Deployment's ReplicaSets must be created, annotated, scaled and
 * cleaned up.
 * Source: pkg/controller/deployment/sync.go (getNewReplicaSet, scaleReplicaSet, cleanupDeployment),
 * util/deployment_util.go (SetNewReplicaSetAnnotations, SetReplicasAnnotations), v1.36; kubernetes.io, "Deployments",
 * section "Clean up Policy".
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isComplete } from "#properties/controllers/deployment/progress.ts"
import {
  highestRevision, isRolling, newSetOf, prefix, revisionOf, setName
} from "#properties/controllers/deployment/sets.ts"
import { byAge, isOnlyScaled, scaleUpLimit, sizesOf, surgeOf } from "#properties/controllers/deployment/sizes.ts"

/** The Deployment and its ReplicaSets as the controller has observed them. */
export interface View {
  readonly deployment: Deployment
  readonly sets: ReadonlyArray<ReplicaSet>
}
type Strings = Readonly<Record<string, string>>

const hash = "pod-template-hash"
/** The annotations that are not copied from a Deployment to its ReplicaSet. */
const uncopied: ReadonlySet<string> = new Set(["kubectl.kubernetes.io/last-applied-configuration",
  "deprecated.deployment.rollback.to",
  ...["revision", "revision-history", "desired-replicas", "max-replicas"].map((name) => prefix + name)])

const copiedAnnotations = ({ metadata: { annotations = {} } }: Deployment): Strings =>
  Object.fromEntries(Object.entries(annotations).filter(([name]) => !uncopied.has(name)))
const sizeAnnotations = (deployment: Deployment): Strings => ({
  [`${prefix}desired-replicas`]: `${deployment.spec.replicas}`,
  [`${prefix}max-replicas`]: `${deployment.spec.replicas + surgeOf(deployment)}`
})

const othersOf = ({ deployment, sets }: View): ReadonlyArray<ReplicaSet> => {
  const current = newSetOf(deployment, sets)
  return sets.filter((set) => set !== current)
}
const nextRevision = (view: View): bigint => 1n + highestRevision(othersOf(view))

/** A ReplicaSet that gets a new revision records the old one in revision-history. */
const revisionAnnotations = (set: ReplicaSet, revision: bigint): Strings => {
  if (revisionOf(set) >= revision) return {}
  const history = ["revision-history", "revision"].flatMap((name) => set.metadata.annotations?.[prefix + name] ?? [])
  return { [`${prefix}revision`]: `${revision}`,
    ...history.length === 0 ? {} : { [`${prefix}revision-history`]: history.join() } }
}

/** The object without the fields that the API server sets. */
const written = ({ metadata, spec }: Pick<ReplicaSet, "metadata" | "spec">): object => {
  const { creationTimestamp: _, generation: __, managedFields: ___, resourceVersion: ____, uid: _____, ...rest } =
    metadata
  return { metadata: rest, spec: { ...spec, minReadySeconds: spec.minReadySeconds ?? 0 } }
}

const expectedSet = (view: View, named: string): object => {
  const { metadata: { name, namespace, uid }, spec: { minReadySeconds = 0, selector, template } } = view.deployment
  const labels = { ...template.metadata.labels, [hash]: named }
  return {
    metadata: {
      name: setName(name, named), namespace, labels,
      annotations: { ...copiedAnnotations(view.deployment), ...sizeAnnotations(view.deployment),
        [`${prefix}revision`]: `${nextRevision(view)}` },
      ownerReferences: [{ apiVersion: "apps/v1", kind: "Deployment", name, uid, controller: true,
        blockOwnerDeletion: true }]
    },
    spec: {
      replicas: scaleUpLimit(view.deployment, view.sets, 0), minReadySeconds,
      selector: { ...selector, matchLabels: { ...selector.matchLabels, [hash]: named } },
      template: { ...template, metadata: { ...template.metadata, labels } }
    }
  }
}

/** Describes what is wrong with a newly created ReplicaSet, if anything. */
export const checkCreation = (view: View, set: ReplicaSet): string | undefined => {
  const { deployment, sets } = view
  const isDue = !hasDeletionTimestamp(deployment) && !isOnlyScaled(deployment, sets)
    && newSetOf(deployment, sets) === undefined
    && (isRolling(deployment) || sets.every(({ spec }) => spec.replicas === 0))
  if (!isDue) return "was created although no new ReplicaSet was needed"
  const named = set.metadata.labels?.[hash] ?? ""
  return equal(written(set), expectedSet(view, named)) ? undefined
    : `was created as ${JSON.stringify(written(set))}, expected ${JSON.stringify(expectedSet(view, named))}`
}

/** The ReplicaSet with the annotations and minReadySeconds that it must have as the new ReplicaSet. */
const asNewSet = (view: View, set: ReplicaSet): object => {
  const notes = { ...copiedAnnotations(view.deployment), ...revisionAnnotations(set, nextRevision(view)) }
  return written({ metadata: { ...set.metadata, annotations: { ...set.metadata.annotations, ...notes } },
    spec: { ...set.spec, minReadySeconds: view.deployment.spec.minReadySeconds ?? 0 } })
}

export const isAnnotated = (view: View): boolean => {
  const current = newSetOf(view.deployment, view.sets)
  return current === undefined || equal(written(current), asNewSet(view, current))
}

/** An update annotates the new ReplicaSet or scales any of them. A terminating Deployment scales none. */
export const checkChange = (view: View, before: ReplicaSet, after: ReplicaSet): string | undefined => {
  const { deployment, sets } = view
  const { metadata: { annotations = {}, uid }, spec } = before
  const isNew = newSetOf(deployment, sets)?.metadata.uid === uid
  const scaled = (replicas: number) => ({
    metadata: { ...before.metadata, annotations: { ...annotations, ...sizeAnnotations(deployment) } },
    spec: { ...spec, replicas } })
  const sizes = hasDeletionTimestamp(deployment) ? [] : sizesOf(deployment, sets).get(uid) ?? []
  const valid = [...isNew ? [asNewSet(view, before)] : [], ...sizes.map(scaled).map(written)]
  return valid.some((one) => equal(written(after), one)) ? undefined
    : `was updated to ${JSON.stringify(written(after))}, expected one of ${JSON.stringify(valid)}`
}

/** Returns a ReplicaSet that this sync should have scaled but did not. Recreate may wait for the old pods. */
export const unscaled = ({ deployment, sets }: View, done: ReadonlyMap<string, number>): ReplicaSet | undefined => {
  const current = newSetOf(deployment, sets)
  const isRollingOut = !isOnlyScaled(deployment, sets)
  if (hasDeletionTimestamp(deployment)) return undefined
  const sizes = sizesOf(deployment, sets)
  return sets.find((set) => {
    const { metadata: { uid }, spec: { replicas } } = set
    return (sizes.get(uid)?.at(-1) ?? replicas) !== (done.get(uid) ?? replicas)
      && !(isRollingOut && !isRolling(deployment) && set === current)
  })
}

/** The old ReplicaSets beyond revisionHistoryLimit. */
const surplusOf = (view: View): ReadonlyArray<ReplicaSet> => {
  const others = othersOf(view).filter((set) => !hasDeletionTimestamp(set))
    .toSorted((a, b) => Number(revisionOf(a) - revisionOf(b)) || byAge(a, b))
  return others.slice(0, Math.max(0, others.length - (view.deployment.spec.revisionHistoryLimit ?? Infinity)))
}
const isIdle = ({ metadata, spec, status }: ReplicaSet): boolean =>
  spec.replicas === 0 && status.replicas === 0 && (status.observedGeneration ?? 0) >= metadata.generation
export const prunable = (view: View): ReplicaSet | undefined => surplusOf(view).find(isIdle)

/** Old ReplicaSets are cleaned up only when the rollout is complete or paused. */
export const checkRemoval = (view: View, uid: string, hasScaled: boolean): string | undefined => {
  const { deployment, sets } = view
  const isDue = deployment.spec.paused === true
    || (!isOnlyScaled(deployment, sets) && isComplete(deployment) && !(isRolling(deployment) && hasScaled))
  const chosen = surplusOf(view).find(({ metadata }) => metadata.uid === uid)
  if (hasDeletionTimestamp(deployment) || !isDue || chosen === undefined) return "was deleted but should have been kept"
  return isIdle(chosen) ? undefined : "was deleted but still has pods"
}
