/**
 * Checks a Deployment's Progressing condition. A status write is conditional on the resourceVersion, so the previous
 * status is the one that the controller used.
 *
 * Exemptions: a Deployment that is paused, stuck in scaling or has no deadline does not report progress.
 * Source: pkg/controller/deployment/progress.go, util/deployment_util.go (DeploymentComplete, DeploymentProgressing,
 * DeploymentTimedOut), v1.36.
 */
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { millisOf } from "#model/objects/time.ts"
import { isStuckInScaling } from "#properties/controllers/deployment/sets.ts"
import { committed } from "#properties/history.ts"
import { kept, type LeadsTo, type Obligation, type Said } from "#properties/property.ts"

export const unlimited_s = 2_147_483_647 // HasProgressDeadline: math.MaxInt32
const progressOf = ({ status }: Deployment) => status.conditions?.find(({ type }) => type === "Progressing")
const toldAt_ms = (deployment: Deployment): number => {
  const { lastUpdateTime } = progressOf(deployment) ?? {}
  return lastUpdateTime === undefined || lastUpdateTime === null ? 0 : millisOf(lastUpdateTime)
}

/** The messages for these reasons name the new ReplicaSet, or the Deployment if it has none. */
const rollOut: ReadonlyArray<string> = ["NewReplicaSetAvailable", "ReplicaSetUpdated", "ProgressDeadlineExceeded"]

export const isComplete = ({ metadata: { generation }, spec, status }: Deployment): boolean =>
  status.observedGeneration === generation
  && [status.replicas, status.updatedReplicas, status.availableReplicas].every((one) => (one ?? 0) === spec.replicas)

/** True if more pods are updated, ready or available, or fewer are old. */
export const hasMoved = ({ status: before }: Deployment, { status: now }: Deployment): boolean => {
  const old = ({ replicas = 0, updatedReplicas = 0 }: Deployment["status"]): number => replicas - updatedReplicas
  return old(now) < old(before) || (["updatedReplicas", "readyReplicas", "availableReplicas"] as const)
    .some((field) => (now[field] ?? 0) > (before[field] ?? 0))
}

export const tellsItsProgress = () => (line: Line): Said => {
  const change = committed(line, "deployments")
  if (change?.type !== "object.updated") return undefined
  const { object, previous } = change
  const [before, now] = [progressOf(previous), progressOf(object)]
  if (now === undefined || (now.reason === before?.reason && now.lastUpdateTime === before?.lastUpdateTime)) {
    return undefined
  }
  const { name } = object.metadata
  const { progressDeadlineSeconds = unlimited_s } = object.spec
  if (before === undefined && progressDeadlineSeconds === unlimited_s) {
    return `${name} has no progress deadline but has a Progressing condition with reason ${now.reason ?? ""}`
  }
  // "ReplicaSet "shop-6657c67694" is progressing."
  if (rollOut.includes(now.reason ?? "") && now.message?.includes(`"${name}`) !== true) {
    return `${name} reports ${now.reason} with a message about another object: "${now.message}"`
  }
  switch (now.reason) {
    case "NewReplicaSetAvailable":
      return isComplete(object) ? kept : `${name} reports NewReplicaSetAvailable, but its rollout is incomplete`
    case "ReplicaSetUpdated":
      return hasMoved(previous, object) && !isComplete(object) ? kept
        : `${name} reports ReplicaSetUpdated, but its rollout is complete or has not progressed`
    case "ProgressDeadlineExceeded":
      return !hasMoved(previous, object) && toldAt_ms(object) >= toldAt_ms(previous) + progressDeadlineSeconds * 1_000
        ? kept : `${name} reports ProgressDeadlineExceeded, but progressed within ${progressDeadlineSeconds} s`
    default:
      return undefined
  }
}

/** Allows for a sync, a status write, a retry, and the second that the controller adds to the deadline. */
const tells_ms = 60_000 // ASSUMED: a new leader may come first

/** The simulated time at which the condition must change, or undefined if no change is due. */
const dueSince_ms = (deployment: Deployment, at_ms: number): number | undefined => {
  const { metadata, spec: { paused, progressDeadlineSeconds = unlimited_s } } = deployment
  const reason = progressOf(deployment)?.reason
  const isSilent = metadata.deletionTimestamp !== undefined || paused === true || reason === undefined
    || progressDeadlineSeconds === unlimited_s || reason === "NewReplicaSetAvailable"
  if (isSilent) return undefined
  if (isComplete(deployment)) return at_ms
  return reason === "ProgressDeadlineExceeded" ? undefined
    : toldAt_ms(deployment) - epoch_ms + progressDeadlineSeconds * 1_000
}
/** A Deployment eventually reports that its rollout is complete or has exceeded its deadline. */
export const isSoonTold: LeadsTo["make"] = ({ calm, now }) => {
  const open = new Map<string, Obligation>()
  const mayBeStuck = (uid: string): boolean => {
    const deployment = now.deployments.get(uid)
    return deployment !== undefined && isStuckInScaling(deployment, now.replicasets.by("owner", uid))
  }
  return {
    line: (line) => {
      const { at_ms, entity, seq } = line
      const change = committed(line, "deployments")
      const since_ms = change === undefined || change.type === "object.deleted" ? undefined
        : dueSince_ms(change.object, at_ms)
      if (since_ms === undefined) return void open.delete(entity)
      const before = open.get(entity)
      if (before !== undefined && before.since_ms >= since_ms) return 0
      const { name, namespace } = change!.object.metadata
      open.set(entity, { entity: `deployment ${namespace}/${name}`, since_ms, seq, within_ms: tells_ms })
      return before === undefined ? 1 : 0
    },
    open: () => calm.doClocksAgree ? [...open].filter(([uid]) => !mayBeStuck(uid)).map(([, one]) => one) : []
  }
}
