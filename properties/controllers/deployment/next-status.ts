/**
 * Recomputes a Deployment's next status from its ReplicaSets and its previous status. A status write is conditional on
 * the resourceVersion, so the previous status is known.
 * Source: pkg/controller/deployment/sync.go (checkPausedConditions, getNewReplicaSet, calculateStatus), progress.go,
 * util/deployment_util.go (SetDeploymentCondition), v1.36.
 */
import { isGoing } from "#model/api-server/life.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { millisOf } from "#model/objects/time.ts"
import type { View } from "#properties/controllers/deployment/set-writes.ts"
import { hasMoved, isComplete, unlimited_s } from "#properties/controllers/deployment/progress.ts"
import { figuresOf, newest, prefix, revisionOf } from "#properties/controllers/deployment/sets.ts"
import { byAge, isHeld } from "#properties/controllers/deployment/sizes.ts"

type Condition = NonNullable<Deployment["status"]["conditions"]>[number]
type Conditions = ReadonlyArray<Condition>
type Told = Pick<Deployment, "metadata" | "status">

const of = (conditions: Conditions = [], type: string): Condition | undefined =>
  conditions.find((one) => one.type === type)
const saying = (
  type: string, status: string, reason: string, message: string, time: string
): Condition => ({ type, status, reason, message, lastUpdateTime: time, lastTransitionTime: time })

/** Sets a condition. An equal one is kept unless `isNews`. lastTransitionTime changes only with the status. */
const including = (conditions: Conditions = [], told: Condition, isNews = false): Conditions => {
  const before = of(conditions, told.type)
  const isSo = before?.status === told.status
  if (isSo && before.reason === told.reason && !isNews) return conditions
  return [...conditions.filter((one) => one !== before),
    { ...told, ...isSo ? { lastTransitionTime: before.lastTransitionTime } : {} } as Condition]
}
const saidAlso = (deployment: Deployment, told: Condition): Told => ({
  metadata: deployment.metadata,
  status: { ...deployment.status, conditions: including(deployment.status.conditions, told) } as Deployment["status"]
})
/** A Deployment without a progress deadline reports no progress. */
export const measures = ({ spec }: Deployment): boolean => spec.progressDeadlineSeconds !== unlimited_s

/** Updates the Progressing condition. `isLate` means that the progress deadline has passed. */
const withProgress = (
  before: Deployment, after: Deployment, who: string, time: string, isLate: boolean
): Conditions => {
  const { conditions = [], replicas = 0, updatedReplicas = 0 } = after.status
  const progress = of(conditions, "Progressing")
  if (!measures(before)) return conditions.filter((one) => one !== progress)
  const say = (status: string, reason: string, what: string): Condition =>
    saying("Progressing", status, reason, `${who} ${what}`, time)
  if (progress?.reason === "NewReplicaSetAvailable" && replicas === updatedReplicas) return conditions
  if (isComplete(after)) {
    return including(conditions, say("True", "NewReplicaSetAvailable", "has successfully progressed."))
  }
  if (hasMoved(before, after)) {
    return including(conditions, say("True", "ReplicaSetUpdated", "is progressing."), true)
  }
  const isExpected = progress !== undefined && progress.reason !== "NewReplicaSetAvailable"
  return isExpected && isLate
    ? including(conditions, say("False", "ProgressDeadlineExceeded", "has timed out progressing.")) : conditions
}

/** Copies the first ReplicaFailure condition. The new ReplicaSet comes first in `sets`. */
const withFailure = (conditions: Conditions, sets: ReadonlyArray<ReplicaSet>): Conditions => {
  const failure = sets.flatMap(({ status }) => status.conditions ?? []).find(({ type }) => type === "ReplicaFailure")
  if (failure === undefined) return conditions.filter(({ type }) => type !== "ReplicaFailure")
  return including(conditions, { ...failure, lastUpdateTime: failure.lastTransitionTime } as Condition)
}

/** The status counts come from the ReplicaSets. Zero counts are omitted, except terminatingReplicas. */
const report = ({ deployment, sets }: View, time: string, isLate: boolean): Told => {
  const { metadata, spec, status: { collisionCount, conditions } } = deployment
  const { terminatingReplicas, ...figures } = figuresOf(deployment, sets)
  const isAvailable = figures["availableReplicas"]! >= spec.replicas - maxUnavailableOf(deployment)
  const status = {
    ...Object.fromEntries(Object.entries(figures).filter(([, figure]) => figure > 0)),
    observedGeneration: metadata.generation, terminatingReplicas, collisionCount,
    conditions: including(conditions, isAvailable
      ? saying("Available", "True", "MinimumReplicasAvailable", "Deployment has minimum availability.", time)
      : saying("Available", "False", "MinimumReplicasUnavailable", "Deployment does not have minimum availability.",
        time))
  } as Deployment["status"]
  if (isGoing(deployment) || isHeld(deployment, sets)) return { metadata, status }
  const current = newest(deployment, sets)
  const who = current === undefined ? `Deployment "${metadata.name}"` : `ReplicaSet "${current.metadata.name}"`
  const told = withProgress(deployment, { ...deployment, status }, who, time, isLate)
  const inTurn = [...current === undefined ? [] : [current], ...sets.filter((set) => set !== current).toSorted(byAge)]
  const all = withFailure(told, inTurn)
  return { metadata, status: { ...status, conditions: all } as Deployment["status"] }
}

/** The actions of the sync so far that affect the next status. */
export interface Done {
  /** The ReplicaSet that the sync created and has not reported yet. */
  readonly made: ReplicaSet | undefined
  /** True if the sync updated the new ReplicaSet's annotations. The next sync reports that. */
  readonly hasNoted: boolean
}

/** The writes come in this order: paused or resumed, then the new ReplicaSet, then the counts and conditions. */
export const nextTold = (view: View, { hasNoted, made }: Done, time: string, isLate: boolean): Told => {
  const { deployment, sets } = view
  const { metadata, spec: { paused = false }, status } = deployment
  const reason = of(status.conditions, "Progressing")?.reason
  const say = (state: string, why: string, message: string): Told =>
    saidAlso(deployment, saying("Progressing", state, why, message, time))
  const mayBePaused = !isGoing(deployment) && measures(deployment) && reason !== "ProgressDeadlineExceeded"
  if (mayBePaused && paused !== (reason === "DeploymentPaused")) {
    return paused ? say("Unknown", "DeploymentPaused", "Deployment is paused")
      : say("Unknown", "DeploymentResumed", "Deployment is resumed")
  }
  const current = newest(deployment, sets)
  if (current === undefined || hasNoted) return report(view, time, isLate)
  const which = `replica set "${current.metadata.name}"`
  const said = !measures(deployment) || (made === undefined && reason !== undefined) ? deployment
    : made === undefined ? say("True", "FoundNewReplicaSet", `Found new ${which}`)
    : say("True", "NewReplicaSetCreated", `Created new ${which}`)
  const annotations = { ...metadata.annotations, [`${prefix}revision`]: `${revisionOf(current)}` }
  return equal(said.status, status) && equal(annotations, metadata.annotations) ? report(view, time, isLate)
    : { metadata: { ...metadata, annotations }, status: said.status }
}

/** The status after a failed creation: a higher collisionCount, or a ReplicaSetCreateError condition. */
export const nextRefused = (deployment: Deployment, reason: string, after: Deployment, time: string): Told => {
  const { metadata, status } = deployment
  if (reason === "AlreadyExists") {
    return { metadata, status: { ...status, collisionCount: (status.collisionCount ?? 0) + 1 } }
  }
  const { message = "" } = of(after.status.conditions, "Progressing") ?? {}
  const isTold = message.startsWith(`Failed to create new replica set "${metadata.name}-`) && /": ./.test(message)
  return saidAlso(deployment, saying("Progressing", "False", "ReplicaSetCreateError", isTold ? message : "", time))
}

/** The time of the write by the controller's clock, taken from a condition that changed. */
export const timeOf = ({ status: before }: Deployment, { status: after }: Deployment): string => {
  const own = (after.conditions ?? []).filter(({ type }) => type === "Available" || type === "Progressing")
  const news = own.find((one) => !(before.conditions ?? []).some((other) => equal(one, other)))
  return (news ?? of(before.conditions, "Progressing"))?.lastUpdateTime ?? ""
}
/** True if the deadline may have passed by then. Timestamps are truncated to seconds. */
export const mayBeLate = ({ spec, status }: Deployment, time: string): boolean => {
  const { lastUpdateTime } = of(status.conditions, "Progressing") ?? {}
  return typeof lastUpdateTime === "string" && time !== ""
    && millisOf(time) >= millisOf(lastUpdateTime) + spec.progressDeadlineSeconds * 1_000
}
