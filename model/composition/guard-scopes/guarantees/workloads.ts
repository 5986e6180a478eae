/** What Deployments, ReplicaSets, DaemonSets and Jobs guarantee, in a scope with one workload. */
import type { StateProperty } from "#model/composition/scope.ts"
import { invariant, isHealthy, isLive, isTrue, ofEachPod } from "#model/composition/guard-scopes/guarantees/terms.ts"
import type { WriteGuarantee } from "#model/composition/guard-scopes/widening.ts"

export const keepsReady = (least: number): StateProperty => ({
  id: "workload.keeps-ready-pods",
  says: `once the number of ready pods reaches ${least}, it never falls below that`,
  kind: "stays",
  problem: ({ objects }) => {
    const ready = objects.pods.all().filter(isHealthy).length
    return ready >= least ? undefined : `${ready} pods are ready, expected at least ${least}`
  }
})

export const runsAtMost = (most: number): StateProperty =>
  invariant("workload.limits-active-pods", `the number of active pods never exceeds ${most}`, ({ pods }) => {
    const active = pods.all().filter((pod) => isLive(pod) && pod.status.phase !== "Succeeded").length
    return active <= most ? undefined : `${active} pods are active, expected at most ${most}`
  })

export const ownsPodsWith = (image: string): StateProperty =>
  invariant("workload.pods-follow-template", "every pod has an owner, and the image of the template", ({ pods }) => {
    for (const { metadata, spec } of pods.all()) {
      const found = spec.containers[0]!.image
      if (found !== image) return `a pod has the image ${found}, expected ${image}`
      if (metadata.ownerReferences?.length !== 1) return "a pod has no owner"
    }
    return undefined
  })

export const requestsAtMost = (most: number): StateProperty =>
  invariant("deployment.limits-surge", "the ReplicaSets request at most replicas plus maxSurge pods", (objects) => {
    const total = objects.replicasets.all().reduce((sum, { spec }) => sum + spec.replicas, 0)
    return total <= most ? undefined : `the ReplicaSets request ${total} pods, expected at most ${most}`
  })

export const ownsReplicaSets: StateProperty = invariant(
  "deployment.owns-replica-sets",
  "every ReplicaSet has an owner",
  ({ replicasets }) =>
    replicasets.all().every(({ metadata }) => metadata.ownerReferences?.length === 1)
      ? undefined
      : "a ReplicaSet has no owner"
)

export const runsOneRevision: StateProperty = invariant(
  "deployment.recreate-never-overlaps",
  "with Recreate, no new pod exists until every old pod is gone",
  ({ pods }) => {
    const revisions = new Set(pods.all().map(({ metadata }) => metadata.labels?.["pod-template-hash"]))
    return revisions.size <= 1 ? undefined : `pods of ${revisions.size} revisions exist`
  }
)

export const deletesUnreadyFirst: WriteGuarantee = ofEachPod(
  "delete",
  { id: "replica-set.deletes-unready-first", says: "a scale-down by one pod prefers a pod that is not ready" },
  (victim, pods) =>
    isHealthy(victim) && !pods.filter(isLive).every(isHealthy)
      ? "it deletes a ready pod, and keeps one that is not ready"
      : undefined
)

export const limitsSurgingPods = (most: number): StateProperty => ({
  ...invariant("daemon-set.limits-surge", "in a rollout, at most maxSurge new pods are not ready yet", ({ pods }) => {
    const starting = pods.all().filter((pod) => isLive(pod) && !isHealthy(pod)).length
    return starting <= most ? undefined : `${starting} new pods are not ready, expected at most ${most}`
  }),
  applies: ({ done }) => done[0]! > 0
})

export const keepsFinishedPods: WriteGuarantee = {
  id: "job.keeps-finished-pods",
  says: "a Job keeps its finished pods, so that their logs stay readable",
  kind: "decision",
  covers: ({ target }) => target.kind === "Pod" && target.status.phase === "Succeeded",
  problemOf: ({ target, verb }) => (verb === "delete" ? `${target.metadata.name} is deleted` : undefined)
}

/** It relies on `keepsFinishedPods`: the stored pods show the true count. */
export const countsTrueSuccesses: StateProperty = invariant(
  "job.counts-true-successes",
  "a Job counts only pods that have succeeded, and reports success only once it has enough of them",
  ({ jobs, pods }) => {
    const { spec, status } = jobs.all()[0]!
    const succeeded = pods.all().filter((pod) => pod.status.phase === "Succeeded").length
    const counted = (status.succeeded ?? 0) + (status.uncountedTerminatedPods?.succeeded?.length ?? 0)
    if (counted > succeeded) return `it counts ${counted} successes, but ${succeeded} pods have succeeded`
    if (succeeded > spec.completions!) return `${succeeded} pods have succeeded, expected at most ${spec.completions}`
    const isEarly = isTrue(status.conditions, "SuccessCriteriaMet") && succeeded < spec.completions!
    return isEarly ? `it reports success after ${succeeded} of ${spec.completions} completions` : undefined
  }
)
