/**
 * The share of an adopted ReplicaSet without size annotations is based on the Deployment's status.replicas, which may
 * be far lower. So it can grow when all should shrink. The shares of ReplicaSets that were each sized without the
 * others also add up to more than the whole. Only the largest gives up the excess, and its size may not suffice.
 */
import { annotationOf, isActive, sum, surgeOf } from "#model/controllers/deployment/sets.ts"
import type { View } from "#model/controllers/deployment/view.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { deploymentController } from "#properties/kubernetes/controllers/deployment/component.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

/** True if the written size is the ReplicaSet's share, and the shares exceed the limit even without the largest. */
export const isExcessiveShare = (
  { deployment, sets }: Pick<View, "deployment" | "sets">,
  written: ReplicaSet
): boolean => {
  const limit = deployment.spec.replicas + surgeOf(deployment)
  const shareOf = (set: ReplicaSet): number => {
    const total = annotationOf(set, "max-replicas") || (deployment.status.replicas ?? 0)
    return total === 0 ? set.spec.replicas : Math.round((set.spec.replicas * limit) / total)
  }
  const active = sets.filter(isActive)
  const own = active.find(({ metadata }) => metadata.uid === written.metadata.uid)
  if (own === undefined || written.spec.replicas !== shareOf(own)) return false
  const sizes = active.map(({ spec }) => spec.replicas)
  if (sum(sizes) <= limit) return false
  const largest = active.filter((set) => set !== own && set.spec.replicas === Math.max(...sizes))
  return largest.some((set) => sum(active.map(shareOf)) - shareOf(set) > limit)
}

const cause = ({ line }: Finding, history: History): boolean => {
  const write = line && committed(line, "replicasets")
  if (write?.type !== "object.updated") return false
  const decision = deploymentController.observer(history).decisionAt(line!)
  if (decision === undefined || !("write" in decision)) return false
  return decision.someView((view) => isExcessiveShare(view, write.object)) === true
}

export const guessedShare: KnownDefect = {
  name: "guessed-share",
  says: "scaling a Deployment exceeds maxSurge, because its ReplicaSets' shares come from stale totals",
  requires: "The new size is the ReplicaSet's share, and the shares of all but the largest already exceed the limit",
  source: "pkg/controller/deployment/util/deployment_util.go getReplicaSetFraction",
  scenario: "examples/known-defects/guessed-share.scenario.yaml",
  isSimulated: true,
  breaks: ["deployment.max-surge-respected"],
  cause
}
