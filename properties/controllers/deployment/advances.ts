/**
 * A rollout never rests while its strategy allows another step.
 * Source: pkg/controller/deployment/rolling.go reconcileNewReplicaSet, reconcileOldReplicaSets; recreate.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isOver } from "#model/pod/phase.ts"
import { isRolling, newSetOf, sum } from "#properties/controllers/deployment/sets.ts"
import type { History } from "#properties/history.ts"
import { eventually, type Property } from "#properties/property.ts"

const nextStep = ({ now }: History, deployment: Deployment, sets: ReadonlyArray<ReplicaSet>): string | undefined => {
  const current = newSetOf(deployment, sets)
  if (current === undefined) return undefined
  const { replicas: desired = 1, strategy } = deployment.spec
  const [size, old] = [current.spec.replicas, sets.filter((set) => set !== current)]
  const oldSize = sum(old.map(({ spec }) => spec.replicas))
  const resize = `scaled ${current.metadata.name} from ${size} toward ${desired}`
  const scaleDown = `scaled down its old ReplicaSets, which request ${oldSize} pods`
  if (!isRolling(deployment)) {
    const hasOldPods = old.some(({ metadata }) => !now.pods.by("owner", metadata.uid).every(isOver))
    return oldSize > 0 ? scaleDown : size === desired || hasOldPods ? undefined : resize
  }
  const most = desired + scaled(strategy.rollingUpdate?.maxSurge, desired, "up")
  if (size > desired || (size < desired && size + oldSize < most)) return resize
  const spare = oldSize + (current.status.availableReplicas ?? 0) - (desired - maxUnavailableOf(deployment))
  return oldSize > 0 && spare > 0 ? scaleDown : undefined
}

export const rolloutAdvances: Property = eventually({
  id: "deployment.rollout-advances",
  says: "at quiescence a Deployment has taken every step of its rollout that maxSurge and maxUnavailable allow",
  each: "deployments", needs: ["replicasets", "pods"],
  while: (deployment) => !hasDeletionTimestamp(deployment) && deployment.spec.paused !== true,
  check: (deployment, { history, now }) => {
    const step = nextStep(history, deployment, now.replicasets.by("owner", deployment.metadata.uid))
    return step && `has not ${step}`
  }
})
