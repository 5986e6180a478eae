/**
 * An active ReplicaSet whose desired-replicas annotation differs from the Deployment's replicas makes every sync a
 * scaling event, and scaling can be a no-op that leaves the annotation as it is. With one active ReplicaSet that is
 * because it already has the right size; with several, because only a rolling update scales proportionally
 * (isScalingEvent and scale in sync.go).
 */
import { annotationOf, isActive, isRolling, newSetOf } from "#model/controllers/deployment/sets.ts"
import { viewIn } from "#model/controllers/deployment/view.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** The controller's rules, which another property checks, require the annotation in each write of a size. */
const cause = (finding: Finding, history: History): boolean => {
  const deployment = objectOf(finding, history, "deployments")
  if (deployment === undefined) return false
  const { replicas } = deployment.spec
  const { sets } = viewIn(history.now, deployment)
  const active = sets.filter(isActive)
  if (active.every((set) => (annotationOf(set, "desired-replicas") ?? replicas) === replicas)) return false
  if (active.length === 1) return active[0]!.spec.replicas === replicas
  // Once the new ReplicaSet is saturated, scaling removes the old ones under either strategy.
  const current = newSetOf(deployment, sets)
  const isSaturated =
    current?.spec.replicas === replicas &&
    annotationOf(current, "desired-replicas") === replicas &&
    (current.status.availableReplicas ?? 0) === replicas
  return !isRolling(deployment) && !isSaturated
}

export const stuckInScaling: KnownDefect = {
  name: "stuck-in-scaling",
  says: "a Deployment treats every sync as scaling, changes nothing, and no longer rolls out",
  requires:
    "An active ReplicaSet has a stale `desired-replicas` annotation that scaling leaves as it is, after an " +
    "adoption, a user's write, a rollout step or a change of strategy",
  source: "kubernetes/kubernetes#138036",
  scenario: "examples/known-defects/stuck-in-scaling.scenario.yaml",
  isSimulated: true,
  breaks: ["deployment.rollout-advances"],
  cause
}
