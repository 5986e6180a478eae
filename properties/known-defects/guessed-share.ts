/**
 * The share of an adopted ReplicaSet without size annotations is based on the Deployment's status.replicas, which may
 * be far lower. So it can grow when all should shrink. The shares of ReplicaSets that were each sized without the
 * others also add up to more than the whole. Only the largest gives up the excess, and its size may not suffice.
 */
import { controllerOf } from "#model/controller.ts"
import { annotationOf, isActive } from "#model/controllers/deployment/sets.ts"
import { isOnlyScaled, sizesOf } from "#model/controllers/deployment/sizes.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { deploymentController } from "#properties/controllers/deployment/component.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const hasNoBasis = (set: ReplicaSet | undefined): boolean =>
  set !== undefined && isActive(set) && (annotationOf(set, "max-replicas") ?? 0) < set.spec.replicas

const hasProportionalSize = ({ metadata, spec }: ReplicaSet, line: Line, history: History): boolean => {
  const decision = deploymentController.observer(history).decisionAt(line)
  if (decision === undefined || !("write" in decision)) return false
  const isPlanned = decision.someView(
    ({ deployment, sets }) =>
      isOnlyScaled(deployment, sets) && sizesOf(deployment, sets).get(metadata.uid)?.[0] === spec.replicas
  )
  return isPlanned === true
}

const cause = ({ line }: Finding, history: History): boolean => {
  const write = line && committed(line, "replicasets")
  if (write?.type !== "object.updated" || !isActive(write.previous)) return false
  if (hasProportionalSize(write.object, line!, history)) return true
  const views = history.views.of(line!)
  const sets = history.now.replicasets.by("owner", controllerOf(write.object)?.uid ?? "")
  return sets.length > 1 && sets.some((set) => views.versions("replicasets", keyOf(set)).some(hasNoBasis))
}

export const guessedShare: KnownDefect = {
  name: "guessed-share",
  says: "scaling a Deployment exceeds maxSurge, because its ReplicaSets' shares come from stale totals",
  requires: "The new size is the proportional one, or an active ReplicaSet has no `max-replicas` or exceeds it",
  source: "pkg/controller/deployment/util/deployment_util.go getReplicaSetFraction",
  scenario: "examples/known-defects/guessed-share.scenario.yaml",
  isSimulated: true,
  breaks: ["deployment.max-surge-respected"],
  cause
}
