/**
 * An active ReplicaSet whose desired-replicas annotation differs from the Deployment's replicas makes every sync a
 * scaling event, and scaling can be a no-op that leaves the annotation as it is. With one active ReplicaSet that is
 * because it already has the right size; with several, because only a rolling update scales proportionally
 * (isScalingEvent and scale in sync.go).
 */
import { controllerOf } from "#model/controller.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { ScaledBy } from "#properties/controllers/deployment/scaled-by.ts"
import { annotationOf, isOf, isRolling, newSetOf } from "#properties/controllers/deployment/sets.ts"
import type { History } from "#properties/history.ts"
import { sync_ms } from "#properties/history/bounds.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/property/known-defect.ts"

const desiredOf = (set: ReplicaSet): number | undefined => annotationOf(set, "desired-replicas")
const isActive = ({ spec }: ReplicaSet): boolean => spec.replicas > 0

const isScalingNoOp = (deployment: Deployment, sets: ReadonlyArray<ReplicaSet>): boolean => {
  const desired = deployment.spec.replicas ?? 1
  const active = sets.filter(isActive)
  if (active.every((set) => (desiredOf(set) ?? desired) === desired)) return false
  if (active.length === 1) return active[0]!.spec.replicas === desired
  const current = newSetOf(deployment, sets)
  const isSaturated =
    current !== undefined &&
    desiredOf(current) === desired &&
    current.spec.replicas === desired &&
    current.status.availableReplicas === desired
  return !isSaturated && !isRolling(deployment)
}

/** True if the ReplicaSet did not get its size from this Deployment's controller, or the trace does not show that. */
const isSizedElsewhere = (history: History, { metadata }: Deployment, set: ReplicaSet): boolean =>
  !history.part(ScaledBy).controllers(set) ||
  history.origins.seen_ms(set.metadata.uid) !== undefined ||
  history.now.replicasets.versions(set.metadata.uid).some(({ object }) => controllerOf(object!)?.uid !== metadata.uid)

/**
 * The controller writes a size together with the annotation. The two differ only in a step of a rollout, which needs a
 * second active ReplicaSet or another template, and the annotation is then a size that the Deployment has had.
 */
const isSizedByRollout = (history: History, deployment: Deployment, set: ReplicaSet): boolean => {
  const { deployments, replicasets } = history.now
  const { uid } = deployment.metadata
  const { revision } = replicasets.since(set.metadata.uid, (a, b) => a.spec.replicas === b.spec.replicas)!
  const earlier = deployments
    .versions(uid)
    .filter((one) => one.revision < revision)
    .map(({ object }) => object!)
    .filter(({ spec }) => spec.replicas === desiredOf(set))
  const hadOthers = history
    .at(revision)
    .replicasets.by("owner", uid)
    .some((other) => other.metadata.uid !== set.metadata.uid && isActive(other))
  return earlier.some((one) => isRolling(one) && (hadOthers || !isOf(one, set)))
}

/** Recreate keeps one ReplicaSet active, unless the controller acts on a cache that lacks the previous scale-up. */
const mayOverlap = (history: History, { metadata }: Deployment, active: ReadonlyArray<ReplicaSet>): boolean => {
  const { deployments, replicasets } = history.now
  if (deployments.versions(metadata.uid).some(({ object }) => isRolling(object!))) return true
  const times = active.map((set) => replicasets.since(set.metadata.uid, (before) => isActive(before))!.at_ms)
  const [first_ms, last_ms] = [Math.min(...times), Math.max(...times)]
  return (
    last_ms - first_ms <= sync_ms ||
    [...history.able.outages("controller-manager")].some(
      ({ from_ms, to_ms }) => from_ms <= first_ms + sync_ms && last_ms <= to_ms + sync_ms
    )
  )
}

const cause = (finding: Finding, history: History): boolean => {
  const deployment = objectOf(finding, history, "deployments")
  if (deployment === undefined || deployment.spec.paused === true || finding.field === "status") return false
  const sets = history.now.replicasets.by("owner", deployment.metadata.uid)
  if (!isScalingNoOp(deployment, sets)) return false
  const active = sets.filter(isActive)
  if (active.some((set) => isSizedElsewhere(history, deployment, set))) return true
  return active.length > 1 ? mayOverlap(history, deployment, active) : isSizedByRollout(history, deployment, active[0]!)
}

export const stuckInScaling: KnownDefect = {
  name: "stuck-in-scaling",
  says: "a Deployment treats every sync as scaling, changes nothing, and no longer rolls out",
  requires:
    "An active ReplicaSet has a stale `desired-replicas` annotation that scaling leaves as it is, after an " +
    "adoption, a user's write, a rollout step or a change of strategy",
  source: "kubernetes/kubernetes#138036",
  scenario: "examples/known-defects/stuck-in-scaling.scenario.yaml",
  shownBy: { binaries: "Yes", controlPlane: "1.36.3" },
  isSimulated: true,
  breaks: ["deployment.converges", "deployment.rollout-advances", "deployment.progress-reported"],
  uses: [ScaledBy],
  cause
}
