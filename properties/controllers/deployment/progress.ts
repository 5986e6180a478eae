/**
 * Checks a Deployment's Progressing condition. A status write is conditional on the resourceVersion, so the previous
 * status is the one that the controller used.
 * Source: pkg/controller/deployment/progress.go, util/deployment_util.go (DeploymentComplete, DeploymentProgressing,
 * DeploymentTimedOut), v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { millisOf } from "#model/objects/time.ts"
import { deploymentsOf, setCreationRejected } from "#properties/controller/rejections.ts"
import { deploymentOf } from "#properties/controllers/deployment/sets.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { retried_ms } from "#properties/history/bounds.ts"
import { always, leadsTo, type Property } from "#properties/property.ts"

export const unlimited_s = 2_147_483_647 // HasProgressDeadline: math.MaxInt32
const progressOf = ({ status }: Deployment) => status.conditions?.find(({ type }) => type === "Progressing")
const updatedAt_ms = (deployment: Deployment): number => {
  const { lastUpdateTime } = progressOf(deployment) ?? {}
  return lastUpdateTime === undefined || lastUpdateTime === null ? 0 : millisOf(lastUpdateTime)
}

/** The messages for these reasons name the new ReplicaSet, or the Deployment if it has none. */
const rollOut: ReadonlyArray<string> = ["NewReplicaSetAvailable", "ReplicaSetUpdated", "ProgressDeadlineExceeded"]

export const isComplete = ({ metadata: { generation }, spec, status }: Deployment): boolean =>
  status.observedGeneration === generation
  && [status.replicas, status.updatedReplicas, status.availableReplicas].every((one) => (one ?? 0) === spec.replicas)

/** True if more pods are updated, ready or available, or fewer are old. */
export const hasProgressed = ({ status: before }: Deployment, { status: current }: Deployment): boolean => {
  const old = ({ replicas = 0, updatedReplicas = 0 }: Deployment["status"]): number => replicas - updatedReplicas
  return old(current) < old(before) || (["updatedReplicas", "readyReplicas", "availableReplicas"] as const)
    .some((field) => (current[field] ?? 0) > (before[field] ?? 0))
}

const conditionMatchesCounts = always({
  id: "deployment.conditions-match-counts",
  says: "a Deployment's Progressing condition agrees with its replica counts and its progress deadline",
  each: "deployments.updated",
  while: (deployment, { previous }) => {
    const [before, current] = [progressOf(previous), progressOf(deployment)]
    return current !== undefined
      && (current.reason !== before?.reason || current.lastUpdateTime !== before?.lastUpdateTime)
  },
  check: (deployment, { previous }) => {
    const { message, reason = "" } = progressOf(deployment)!
    const { progressDeadlineSeconds = unlimited_s } = deployment.spec
    if (progressOf(previous) === undefined && progressDeadlineSeconds === unlimited_s) {
      return `has no progress deadline but has a Progressing condition with reason ${reason}`
    }
    // "ReplicaSet "shop-6657c67694" is progressing."
    if (rollOut.includes(reason) && message?.includes(`"${deployment.metadata.name.slice(0, 200)}`) !== true) {
      return `reports ${reason} with a message about another object: "${message}"`
    }
    if (reason === "NewReplicaSetAvailable") {
      return isComplete(deployment) || "reports NewReplicaSetAvailable, but its rollout is incomplete"
    }
    if (reason === "ReplicaSetUpdated") {
      return (hasProgressed(previous, deployment) && !isComplete(deployment))
        || "reports ReplicaSetUpdated, but its rollout is complete or has not progressed"
    }
    return reason !== "ProgressDeadlineExceeded" || (!hasProgressed(previous, deployment)
      && updatedAt_ms(deployment) >= updatedAt_ms(previous) + progressDeadlineSeconds * 1_000)
      || `reports ProgressDeadlineExceeded, but progressed within ${progressDeadlineSeconds} s`
  }
})

const progressReported = leadsTo({
  id: "deployment.progress-reported",
  says: "a Deployment eventually reports that its rollout is complete or has exceeded its progress deadline",
  trust: { unchecked: "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, and no "
    + "event shows it" },
  each: "deployments", optional: ["resourcequotas"],
  while: (deployment) => {
    const { paused, progressDeadlineSeconds = unlimited_s } = deployment.spec
    const reason = progressOf(deployment)?.reason
    return !hasDeletionTimestamp(deployment) && paused !== true && progressDeadlineSeconds !== unlimited_s
      && reason !== undefined
      && reason !== "NewReplicaSetAvailable" && (reason !== "ProgressDeadlineExceeded" || isComplete(deployment))
  },
  restarts: (deployment, previous) => isComplete(deployment) !== isComplete(previous)
    || deployment.metadata.generation !== previous.metadata.generation,
  related: { replicasets: (set, { history }) => [deploymentOf(history, set)], resourcequotas: deploymentsOf },
  from_ms: (deployment, { history }) => isComplete(deployment) ? -Infinity
    : updatedAt_ms(deployment) - history.epoch_ms + deployment.spec.progressDeadlineSeconds * 1_000,
  by: "controller-manager", reads: ["deployments", "replicasets"], queue: "deployment", within_ms: retried_ms,
  unless: [clockSkew, setCreationRejected],
  detail: (deployment) => `its Progressing condition has the reason ${progressOf(deployment)?.reason}, expected `
    + (isComplete(deployment) ? "NewReplicaSetAvailable" : "ProgressDeadlineExceeded")
})

export const progress: ReadonlyArray<Property> = [conditionMatchesCounts, progressReported]
