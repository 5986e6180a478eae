/**
 * Recomputes a Deployment's next status from its ReplicaSets and its previous status. A status write is conditional on
 * the resourceVersion, so the previous status is known.
 * Source: pkg/controller/deployment/sync.go (checkPausedConditions, getNewReplicaSet, calculateStatus), progress.go,
 * util/deployment_util.go (SetDeploymentCondition), v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { millisOf } from "#model/objects/time.ts"
import type { View } from "#properties/controllers/deployment/set-writes.ts"
import { hasProgressed, isComplete, unlimited_s } from "#properties/controllers/deployment/progress.ts"
import { countsOf, newSetOf, prefix, revisionOf } from "#properties/controllers/deployment/sets.ts"
import { byAge, isOnlyScaled } from "#properties/controllers/deployment/sizes.ts"

type Condition = NonNullable<Deployment["status"]["conditions"]>[number]
type Conditions = ReadonlyArray<Condition>
type Update = Pick<Deployment, "metadata" | "status">

const conditionOfType = (conditions: Conditions = [], type: string): Condition | undefined =>
  conditions.find((one) => one.type === type)
const condition = (
  type: string, status: string, reason: string, message: string, time: string
): Condition => ({ type, status, reason, message, lastUpdateTime: time, lastTransitionTime: time })

/** Sets a condition. An equal one is kept unless `isRefreshed`. lastTransitionTime changes only with the status. */
const including = (conditions: Conditions = [], update: Condition, isRefreshed = false): Conditions => {
  const before = conditionOfType(conditions, update.type)
  const hasSameStatus = before?.status === update.status
  if (hasSameStatus && before.reason === update.reason && !isRefreshed) return conditions
  return [...conditions.filter((one) => one !== before),
    { ...update, ...hasSameStatus ? { lastTransitionTime: before.lastTransitionTime } : {} } as Condition]
}
const withCondition = (deployment: Deployment, update: Condition): Update => ({
  metadata: deployment.metadata,
  status: { ...deployment.status, conditions: including(deployment.status.conditions, update) } as Deployment["status"]
})
/** A Deployment without a progress deadline reports no progress. */
export const hasDeadline = ({ spec }: Deployment): boolean => spec.progressDeadlineSeconds !== unlimited_s

/** Updates the Progressing condition. `isLate` means that the progress deadline has passed. */
const withProgress = (
  before: Deployment, after: Deployment, subject: string, time: string, isLate: boolean
): Conditions => {
  const { conditions = [], replicas = 0, updatedReplicas = 0 } = after.status
  const progress = conditionOfType(conditions, "Progressing")
  if (!hasDeadline(before)) return conditions.filter((one) => one !== progress)
  const withProgressing = (status: string, reason: string, what: string): Condition =>
    condition("Progressing", status, reason, `${subject} ${what}`, time)
  if (progress?.reason === "NewReplicaSetAvailable" && replicas === updatedReplicas) return conditions
  if (isComplete(after)) {
    return including(conditions, withProgressing("True", "NewReplicaSetAvailable", "has successfully progressed."))
  }
  if (hasProgressed(before, after)) {
    return including(conditions, withProgressing("True", "ReplicaSetUpdated", "is progressing."), true)
  }
  const isExpected = progress !== undefined && progress.reason !== "NewReplicaSetAvailable"
  return isExpected && isLate
    ? including(conditions, withProgressing("False", "ProgressDeadlineExceeded", "has timed out progressing."))
    : conditions
}

/** Copies the first ReplicaFailure condition. The new ReplicaSet comes first in `sets`. */
const withFailure = (conditions: Conditions, sets: ReadonlyArray<ReplicaSet>): Conditions => {
  const failure = sets.flatMap(({ status }) => status.conditions ?? []).find(({ type }) => type === "ReplicaFailure")
  if (failure === undefined) return conditions.filter(({ type }) => type !== "ReplicaFailure")
  return including(conditions, { ...failure, lastUpdateTime: failure.lastTransitionTime } as Condition)
}

/** The status counts come from the ReplicaSets. Zero counts are omitted, except terminatingReplicas. */
const report = ({ deployment, sets }: View, time: string, isLate: boolean): Update => {
  const { metadata, spec, status: { collisionCount, conditions } } = deployment
  const { terminatingReplicas, ...counts } = countsOf(deployment, sets)
  const isAvailable = counts["availableReplicas"]! >= spec.replicas - maxUnavailableOf(deployment)
  const status = {
    ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    observedGeneration: metadata.generation, terminatingReplicas, collisionCount,
    conditions: including(conditions, isAvailable
      ? condition("Available", "True", "MinimumReplicasAvailable", "Deployment has minimum availability.", time)
      : condition("Available", "False", "MinimumReplicasUnavailable", "Deployment does not have minimum availability.",
        time))
  } as Deployment["status"]
  if (hasDeletionTimestamp(deployment) || isOnlyScaled(deployment, sets)) return { metadata, status }
  const current = newSetOf(deployment, sets)
  const subject = current === undefined ? `Deployment "${metadata.name}"` : `ReplicaSet "${current.metadata.name}"`
  const update = withProgress(deployment, { ...deployment, status }, subject, time, isLate)
  const ordered = [...current === undefined ? [] : [current], ...sets.filter((set) => set !== current).toSorted(byAge)]
  const all = withFailure(update, ordered)
  return { metadata, status: { ...status, conditions: all } as Deployment["status"] }
}

/** The actions of the sync so far that affect the next status. */
export interface Done {
  /** The ReplicaSet that the sync created and has not reported yet. */
  readonly created: ReplicaSet | undefined
  /** True if the sync updated the new ReplicaSet's annotations. The next sync reports that. */
  readonly hasAnnotated: boolean
}

/** The writes come in this order: paused or resumed, then the new ReplicaSet, then the counts and conditions. */
export const nextStatus = (view: View, { hasAnnotated, created }: Done, time: string, isLate: boolean): Update => {
  const { deployment, sets } = view
  const { metadata, spec: { paused = false }, status } = deployment
  const reason = conditionOfType(status.conditions, "Progressing")?.reason
  const withProgressing = (state: string, newReason: string, message: string): Update =>
    withCondition(deployment, condition("Progressing", state, newReason, message, time))
  const mayBePaused = !hasDeletionTimestamp(deployment) && hasDeadline(deployment)
    && reason !== "ProgressDeadlineExceeded"
  if (mayBePaused && paused !== (reason === "DeploymentPaused")) {
    return paused ? withProgressing("Unknown", "DeploymentPaused", "Deployment is paused")
      : withProgressing("Unknown", "DeploymentResumed", "Deployment is resumed")
  }
  const current = newSetOf(deployment, sets)
  if (current === undefined || hasAnnotated) return report(view, time, isLate)
  const which = `replica set "${current.metadata.name}"`
  const updated = !hasDeadline(deployment) || (created === undefined && reason !== undefined) ? deployment
    : created === undefined ? withProgressing("True", "FoundNewReplicaSet", `Found new ${which}`)
    : withProgressing("True", "NewReplicaSetCreated", `Created new ${which}`)
  const annotations = { ...metadata.annotations, [`${prefix}revision`]: `${revisionOf(current)}` }
  return equal(updated.status, status) && equal(annotations, metadata.annotations) ? report(view, time, isLate)
    : { metadata: { ...metadata, annotations }, status: updated.status }
}

/** The status after a failed creation: a higher collisionCount, or a ReplicaSetCreateError condition. */
export const statusAfterFailure = (deployment: Deployment, reason: string, after: Deployment, time: string): Update => {
  const { metadata, status } = deployment
  if (reason === "AlreadyExists") {
    return { metadata, status: { ...status, collisionCount: (status.collisionCount ?? 0) + 1 } }
  }
  const { message = "" } = conditionOfType(after.status.conditions, "Progressing") ?? {}
  const isWritten = message.startsWith(`Failed to create new replica set "${metadata.name}-`) && /": ./.test(message)
  return withCondition(deployment,
    condition("Progressing", "False", "ReplicaSetCreateError", isWritten ? message : "", time))
}

/** The time of the write by the controller's clock, taken from a condition that changed. */
export const timeOf = ({ status: before }: Deployment, { status: after }: Deployment): string => {
  const own = (after.conditions ?? []).filter(({ type }) => type === "Available" || type === "Progressing")
  const changedCondition = own.find((one) => !(before.conditions ?? []).some((other) => equal(one, other)))
  return (changedCondition ?? conditionOfType(before.conditions, "Progressing"))?.lastUpdateTime ?? ""
}
/** True if the deadline may have passed by then. Timestamps are truncated to seconds. */
export const mayBeLate = ({ spec, status }: Deployment, time: string): boolean => {
  const { lastUpdateTime } = conditionOfType(status.conditions, "Progressing") ?? {}
  return typeof lastUpdateTime === "string" && time !== ""
    && millisOf(time) >= millisOf(lastUpdateTime) + spec.progressDeadlineSeconds * 1_000
}
