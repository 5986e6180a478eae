/**
 * Properties of the Deployment controller. They use committed objects alone, so that recorded clusters can be checked.
 * In simulated runs deployment/sync.ts also compares each write with the informer caches.
 */
import { controllerOf, isSelected } from "#model/controller.ts"
import { dependentHasOwner, generationObserved } from "#properties/controller/dependents.ts"
import { rolloutAdvances } from "#properties/controllers/deployment/advances.ts"
import { progress } from "#properties/controllers/deployment/progress.ts"
import { rollout } from "#properties/controllers/deployment/rollout.ts"
import { deploymentOf, prefix, revisionOf, setName } from "#properties/controllers/deployment/sets.ts"
import { scalesProportionally } from "#properties/controllers/deployment/shares.ts"
import { status } from "#properties/controllers/deployment/status.ts"
import { writesMatchCache } from "#properties/controllers/deployment/sync.ts"
import { always, needing, type Property, sharing, sometimes, type Traits, withTraits } from "#properties/property.ts"

const traits: Traits = { releasedBy: ["deployments/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  withTraits(dependentHasOwner({
    id: "deployment.replica-set-has-owner",
    says: "a Deployment's ReplicaSet is created for an existing Deployment and is named after it",
    of: "deployments", owns: "replicasets",
    check: (set, { metadata, spec }) => {
      if (!isSelected(spec.selector, set)) return "is not selected by its Deployment"
      const name = setName(metadata.name, set.metadata.labels?.["pod-template-hash"] ?? "")
      return set.metadata.name === name || `should have been named ${name}`
    }
  }), {
    trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its "
      + "client's requests or another client's must explain the delay" }
  }),
  ...rollout, rolloutAdvances, ...status, ...progress,
  needing(["deployments", "replicasets", "leases", "times"], always("deployment.proportional-scaling",
    "scaling a Deployment during a rollout distributes the replicas proportionally among its ReplicaSets", [82],
    scalesProportionally, ["replicasets.updated"], {
      trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its "
        + "client's requests or another client's must explain the delay" }
    })),
  writesMatchCache,
  always({
    id: "deployment.revision-increases",
    says: "the revision of a Deployment's ReplicaSet only increases, and its revision history records earlier values",
    each: "replicasets.updated",
    // Only a user removes the annotation.
    while: (set, { previous }) => controllerOf(set)?.kind === "Deployment" && revisionOf(previous) !== 0n
      && revisionOf(set) !== 0n && revisionOf(set) !== revisionOf(previous),
    check: (set, { previous }) => {
      const [before, after] = [revisionOf(previous), revisionOf(set)]
      if (after < before) return `went back from revision ${before} to ${after}`
      return set.metadata.annotations?.[`${prefix}revision-history`]?.split(",").at(-1) === `${before}`
        || `has revision ${after}, but its revision-history does not end with ${before}`
    }
  }),
  withTraits(generationObserved("deployment", "deployments", "deployment"), {
    trust: { witnessed: "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, and "
      + "no event shows it",
      by: ["cluster.spec-observed-promptly"] }
  })
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "deployment.rolled-out", says: "a RollingUpdate Deployment creates a ReplicaSet with a revision above 1",
    each: "replicasets.created",
    while: (set, { history }) =>
      revisionOf(set) > 1 && deploymentOf(history, set)?.spec.strategy.type === "RollingUpdate"
  }),
  sometimes({
    id: "deployment.recreate-waited", says: "a Recreate Deployment reports terminating pods and no other replicas",
    each: "deployments.updated",
    while: ({ spec, status: { replicas, terminatingReplicas = 0 } }) =>
      spec.strategy?.type === "Recreate" && terminatingReplicas > 0 && replicas === undefined
  }),
  sometimes({
    id: "deployment.old-replica-set-scaled-down", says: "a Deployment's ReplicaSet is scaled down to a size above 0",
    each: "replicasets.updated",
    while: (set, { previous }) => controllerOf(set)?.kind === "Deployment" && set.spec.replicas > 0
      && set.spec.replicas < previous.spec.replicas
  })
]
