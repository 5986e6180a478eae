/**
 * replica-set: keeps the number of a ReplicaSet's active pods at spec.replicas. Spec: model/controllers/replica-set.ts.
 * The same code serves ReplicationControllers.
 *
 * Source: pkg/controller/replicaset/replica_set.go manageReplicas, replica_set_utils.go calculateStatus, v1.36.
 * Deviates: A ReplicaSet whose template has no labels gets its pods. Kubernetes' controller refuses to create them.
 * (row template-without-labels)
 */
import { controller as make, controllerOf, type Plan, type Seen, type Write } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { victims } from "#impl/controllers/replica-set/ranking.ts"
import { perObjectCacheBy } from "#model/objects/per-object-cache.ts"
import { podFromTemplate } from "#impl/controller/pod-template.ts"
import { readySince } from "#impl/controller/pod-progress.ts"
import { isSelected } from "#impl/controller/references.ts"
import { type ApiError, messageOf } from "#impl/client/errors.ts"
import { isOn } from "#model/kinds/releases.ts"
import * as limits from "#model/limits/controllers/replica-set.ts"
import { selects } from "#model/objects/label-selector.ts"
import { timeOf } from "#model/objects/time.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isTerminating } from "#model/objects/pod/phase.ts"
import type { ReplicaSet, ReplicaSetStatus } from "#model/objects/replica-set.ts"
import { asReplicaSet } from "#model/objects/replication-controller.ts"

export interface Parts extends framework.Parts {
  readonly victims: typeof victims
  readonly release?: string | undefined
}
type OwnParts = Omit<Parts, keyof framework.Parts>

/** The active pods of all ReplicaSets with the same controller. Empty for a ReplicaSet without a controller. */
const relatedPods = (set: ReplicaSet, view: Seen<"replicasets", "pods", object>["view"]): ReadonlyArray<Pod> => {
  const owner = controllerOf(set)?.uid
  if (owner === undefined) return []
  const siblings = [...view.of("replicasets").values()].filter((other) => controllerOf(other)?.uid === owner)
  return [...view.of("pods").values()].filter((pod) => isActive(pod) && siblings.some((sibling) =>
    sibling.metadata.namespace === pod.metadata.namespace && isSelected(sibling.spec.selector, pod)))
}

const failureType = "ReplicaFailure"
/** Adds the ReplicaFailure condition on the first failed creation or deletion, and removes it after a clean sync. */
const conditionsOf = (
  { status: { conditions = [] } }: ReplicaSet, difference: number, now_ms: number, failure: ApiError | undefined
): Pick<ReplicaSetStatus, "conditions"> => {
  if (conditions.some(({ type }) => type === failureType) === (failure !== undefined)) return {}
  if (failure === undefined) return { conditions: conditions.filter(({ type }) => type !== failureType) }
  return { conditions: [...conditions, {
    type: failureType, status: "True", lastTransitionTime: timeOf(now_ms), message: messageOf(failure),
    ...(difference === 0 ? {} : { reason: difference < 0 ? "FailedCreate" : "FailedDelete" })
  }] }
}

interface Counts {
  readonly status: Pick<ReplicaSetStatus, "replicas" | "fullyLabeledReplicas" | "readyReplicas" | "availableReplicas"
    | "terminatingReplicas">
  /** Time until the next ready pod reaches minReadySeconds (FindMinNextPodAvailabilityCheck). */
  readonly nextAvailableIn_ms: number
}
const podsOf = perObjectCacheBy(({ template }: ReplicaSet["spec"], pod: Pod) => ({
  isActive: isActive(pod), isTerminating: isTerminating(pod), ready_ms: readySince(pod),
  isFullyLabeled: selects({ matchLabels: template.metadata.labels ?? {} }, pod.metadata.labels ?? {})
}))
const countsOf = ({ spec }: ReplicaSet, owned: ReadonlyArray<Pod>, now_ms: number): Counts => {
  const minReady_ms = (spec.minReadySeconds ?? 0) * 1000
  let [replicas, fullyLabeledReplicas, readyReplicas, availableReplicas, terminatingReplicas] = [0, 0, 0, 0, 0]
  let nextAvailableIn_ms = Infinity
  for (const pod of podsOf(spec).of(owned)) {
    if (pod.isTerminating) terminatingReplicas++
    if (!pod.isActive) continue
    replicas++
    if (pod.isFullyLabeled) fullyLabeledReplicas++
    if (pod.ready_ms === undefined) continue
    readyReplicas++
    const availableIn_ms = minReady_ms === 0 ? 0 : pod.ready_ms + minReady_ms - now_ms
    if (availableIn_ms <= 0) availableReplicas++
    else nextAvailableIn_ms = Math.min(nextAvailableIn_ms, availableIn_ms)
  }
  const status = { replicas, fullyLabeledReplicas, readyReplicas, availableReplicas, terminatingReplicas }
  return { status, nextAvailableIn_ms }
}

const countFields = ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas",
  "observedGeneration"] as const
const isSame = (a: ReplicaSetStatus, b: ReplicaSetStatus): boolean =>
  a.terminatingReplicas === b.terminatingReplicas && a.conditions === b.conditions &&
    countFields.every((field) => (a[field] ?? 0) === (b[field] ?? 0))

export const plan = (
  { expectationsSatisfied, object, owned, parts, view, wall_ms }: Seen<"replicasets", "pods", OwnParts>,
  resource: "replicasets" | "replicationcontrollers" = "replicasets"
): Plan<"replicasets"> => {
  const { nextAvailableIn_ms, status } = countsOf(object, owned, wall_ms)
  const difference = status.replicas - object.spec.replicas
  const count = Math.min(Math.abs(difference), limits.burstReplicas_max)
  let writes: ReadonlyArray<Write> = []
  if (expectationsSatisfied && object.metadata.deletionTimestamp === undefined) {
    if (difference < 0) {
      const pod = podFromTemplate(resource, object, object.spec.template)
      writes = Array.from({ length: count }, () => ({ verb: "create", resource: "pods", object: pod }))
    } else if (difference > 0) {
      writes = parts.victims(owned.filter(isActive), relatedPods(object, view), count, wall_ms)
        .map((pod) => ({ verb: "delete", resource: "pods", object: pod }))
    }
  }
  return {
    writes,
    status: (failure) => {
      const after = { ...object.status, ...status,
        observedGeneration: object.metadata.generation, ...conditionsOf(object, difference, wall_ms, failure) }
      const { terminatingReplicas: _, ...withoutTerminating } = after
      const hasField = resource === "replicasets" && isOn("DeploymentReplicaSetTerminatingReplicas", parts.release)
      const reported = hasField ? after : withoutTerminating
      return isSame(object.status, reported) ? undefined : reported
    },
    ...(nextAvailableIn_ms === Infinity ? {} : { again_ms: nextAvailableIn_ms })
  }
}

export const controller = make<"replicasets", "pods", OwnParts>("replicaset-controller", {
  queue: "replicaset", of: "replicasets", owns: "pods",
  selector: ({ spec }) => spec.selector, counts: isActive,
  workers: limits.workers, expects: true, isConsistent: true,
  parts: { victims }, plan
})

/**
 * Source: pkg/controller/replication/replication_controller.go, v1.36.
 * Deviates: When a ReplicationController scales down, it ignores the pods of others that have the same owner.
 * (row related-pods-of-replication-controller)
 */
export const replicationController = make<"replicationcontrollers", "pods", OwnParts>(
  "replicationcontroller-controller", {
    queue: "replicationmanager", of: "replicationcontrollers", owns: "pods",
    selector: ({ spec }) => ({ matchLabels: spec.selector }), counts: isActive,
    workers: limits.workers, expects: true, isConsistent: true, parts: { victims },
    plan: (seen) => {
      const ofSet = plan({ ...seen, object: asReplicaSet(seen.object) }, "replicationcontrollers")
      return { ...ofSet }
    }
  })
