/**
 * controllers/deployment/status: computes a Deployment's replica counts and rollout conditions.
 * Source: pkg/controller/deployment/{sync,progress}.go, util/deployment_util.go, v1.36.
 */
import { type Sets, allOf } from "#impl/controllers/deployment/scaling.ts"
import { margins } from "#impl/controllers/deployment/sets.ts"
import type { Deployment, DeploymentCondition, DeploymentStatus } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

const progressing = "Progressing"
const unlimited_s = 2_147_483_647 // HasProgressDeadline: math.MaxInt32 means no deadline
export const hasDeadline = ({ spec }: Deployment): boolean => spec.progressDeadlineSeconds !== unlimited_s

export const conditionIn = ({ conditions = [] }: DeploymentStatus, type: string): DeploymentCondition | undefined =>
  conditions.find((one) => one.type === type)
const withoutCondition = (status: DeploymentStatus, type: string): DeploymentStatus => {
  const { conditions = [], ...rest } = status
  const others = conditions.filter((one) => one.type !== type)
  return others.length === conditions.length ? status : others.length === 0 ? rest : { ...rest, conditions: others }
}
/** Sets the condition unless its status and reason are unchanged. lastTransitionTime changes only with the status. */
export const withCondition = (status: DeploymentStatus, condition: DeploymentCondition): DeploymentStatus => {
  const before = conditionIn(status, condition.type)
  if (before?.status === condition.status && before.reason === condition.reason) return status
  const since = before?.status === condition.status ? before.lastTransitionTime : condition.lastTransitionTime
  const { conditions = [] } = withoutCondition(status, condition.type)
  const updated = since === undefined ? condition : { ...condition, lastTransitionTime: since }
  return { ...status, conditions: [...conditions, updated] }
}
const newCondition = (
  type: string, status: "True" | "False" | "Unknown", reason: string, message: string, now_ms: number
): DeploymentCondition =>
  ({ type, status, reason, message, lastUpdateTime: timeOf(now_ms), lastTransitionTime: timeOf(now_ms) })
export const progressingCondition = (
  status: "True" | "False" | "Unknown", reason: string, message: string, now_ms: number
): DeploymentCondition => newCondition(progressing, status, reason, message, now_ms)

const sum = (sets: ReadonlyArray<ReplicaSet>, countOf: (set: ReplicaSet) => number | undefined): number =>
  sets.reduce((total, set) => total + (countOf(set) ?? 0), 0)

/** The status with the replica counts and the Available condition. */
export const countedStatus = (deployment: Deployment, sets: Sets, now_ms: number): DeploymentStatus => {
  const { metadata, spec, status } = deployment
  const all = allOf(sets)
  const available = sum(all, (set) => set.status.availableReplicas)
  const missing = Math.max(0, sum(all, (set) => set.spec.replicas) - available)
  const numbers = {
    observedGeneration: metadata.generation, replicas: sum(all, (set) => set.status.replicas),
    updatedReplicas: sets.current?.status.replicas ?? 0, readyReplicas: sum(all, (set) => set.status.readyReplicas),
    availableReplicas: available, unavailableReplicas: missing
  }
  const counted: DeploymentStatus = {
    ...Object.fromEntries(Object.entries(numbers).filter(([, number]) => number !== 0)),
    terminatingReplicas: sum(all, (set) => set.status.terminatingReplicas),
    ...(status.collisionCount === undefined ? {} : { collisionCount: status.collisionCount }),
    ...(status.conditions === undefined ? {} : { conditions: status.conditions })
  }
  const isAvailable = available >= spec.replicas - margins(deployment).unavailable
  return withCondition(counted, isAvailable
    ? newCondition("Available", "True", "MinimumReplicasAvailable", "Deployment has minimum availability.", now_ms)
    : newCondition("Available", "False", "MinimumReplicasUnavailable", "Deployment does not have minimum availability.",
      now_ms))
}

export const isComplete = ({ metadata, spec: { replicas } }: Deployment, status: DeploymentStatus): boolean =>
  [status.updatedReplicas, status.replicas, status.availableReplicas].every((number) => (number ?? 0) === replicas)
    && (status.observedGeneration ?? 0) >= metadata.generation

const hasProgressed = ({ status: before }: Deployment, after: DeploymentStatus): boolean => {
  const old = ({ replicas = 0, updatedReplicas = 0 }: DeploymentStatus): number => replicas - updatedReplicas
  return (after.updatedReplicas ?? 0) > (before.updatedReplicas ?? 0) || old(after) < old(before)
    || (after.readyReplicas ?? 0) > (before.readyReplicas ?? 0)
    || (after.availableReplicas ?? 0) > (before.availableReplicas ?? 0)
}

/** Time left until the progress deadline. Undefined if no deadline applies. */
export const progressDeadlineIn_ms =
  (deployment: Deployment, status: DeploymentStatus, now_ms: number): number | undefined => {
  const condition = conditionIn(status, progressing)
  const since = condition?.lastUpdateTime
  if (!hasDeadline(deployment) || condition === undefined || since === undefined || since === null) return undefined
  if (condition.reason === "NewReplicaSetAvailable" || condition.reason === "ProgressDeadlineExceeded") return undefined
  return millisOf(since) + deployment.spec.progressDeadlineSeconds * 1_000 - now_ms
}

const withProgress = (
  deployment: Deployment, status: DeploymentStatus, name: string, now_ms: number
): DeploymentStatus => {
  const before = conditionIn(deployment.status, progressing)
  const isOver = (status.replicas ?? 0) === (status.updatedReplicas ?? 0) && before?.reason === "NewReplicaSetAvailable"
  if (isOver) return status
  if (isComplete(deployment, status)) {
    return withCondition(status,
      progressingCondition("True", "NewReplicaSetAvailable", `${name} has successfully progressed.`, now_ms))
  }
  if (hasProgressed(deployment, status)) {
    const condition = progressingCondition("True", "ReplicaSetUpdated", `${name} is progressing.`, now_ms)
    const since = before?.status === "True" ? before.lastTransitionTime : undefined
    return withCondition(withoutCondition(status, progressing),
      since === undefined ? condition : { ...condition, lastTransitionTime: since })
  }
  return (progressDeadlineIn_ms(deployment, status, now_ms) ?? 1) >= 0 ? status
    : withCondition(status,
      progressingCondition("False", "ProgressDeadlineExceeded", `${name} has timed out progressing.`, now_ms))
}

/** Like `countedStatus`, with the Progressing and ReplicaFailure conditions. */
export const rolloutStatus = (deployment: Deployment, sets: Sets, now_ms: number): DeploymentStatus => {
  const counted = countedStatus(deployment, sets, now_ms)
  const name = sets.current === undefined ? `Deployment "${deployment.metadata.name}"`
    : `ReplicaSet "${sets.current.metadata.name}"`
  const status = hasDeadline(deployment) ? withProgress(deployment, counted, name, now_ms)
    : withoutCondition(counted, progressing)
  const failure = [...sets.current === undefined ? [] : [sets.current], ...sets.old]
    .flatMap((set) => set.status.conditions ?? []).find(({ type }) => type === "ReplicaFailure")
  if (failure === undefined) return withoutCondition(status, "ReplicaFailure")
  const since = failure.lastTransitionTime
  return withCondition(status, { ...failure, ...(since === undefined ? {} : { lastUpdateTime: since }) })
}
