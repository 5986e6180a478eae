/**
 * The Job controller's writes, checked from the outside.
 * Source: pkg/controller/job/job_controller.go manageJob, activePodsForRemoval, deleteJobPods,
 * managedByExternalController, v1.36.
 */
import { isIndexed } from "#model/controllers/job/laws.ts"
import { alone, betterVictims } from "#model/controllers/replica-set/ranking.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import {
  creationBy,
  deletionBy,
  inNoView,
  isClaimable,
  isManagersWrite,
  wallPeriodOf,
  withPodsOf,
  writersAndFaults
} from "#properties/controller/decisions.ts"
import { isExternallyManaged, isTracked, uncountedOf } from "#properties/controllers/job/fields.ts"
import { always, type Property } from "#properties/property.ts"

/** The fewest active pods that the Job can want: every succeeded pod that its status may lack counts. */
const wantedBy = (job: Job, owned: ReadonlyArray<Pod>): number => {
  const { completions, parallelism = 1, suspend } = job.spec
  if (suspend === true) return 0
  const uncounted = new Set([
    ...uncountedOf(job, "succeeded"),
    ...owned.filter((pod) => pod.status.phase === "Succeeded" && isTracked(pod)).map(({ metadata }) => metadata.uid)
  ])
  const succeeded = (job.status.succeeded ?? 0) + uncounted.size
  if (completions === undefined) return succeeded > 0 ? Infinity : parallelism
  return Math.min(parallelism, Math.max(0, completions - succeeded))
}

/** Unlike a ReplicaSet, a Job ignores the pod-deletion-cost annotation. */
const withoutCost = (pod: Pod): Pod => ({ ...pod, metadata: { ...pod.metadata, annotations: {} } })

/**
 * A scale-down removes the pod's finalizer and then deletes it. A Job that is finishing deletes its pods with their
 * finalizers, or finds one that an interrupted scale-down has left without it.
 */
const scaleDownAllowed = always({
  id: "job.deletes-only-surplus-pods",
  says:
    "a running NonIndexed Job deletes a pod only if it has more than it wants, " +
    "and the pod is among the least advanced",
  each: ["pods.updated", "pods.deleted"],
  needs: ["jobs", writersAndFaults],
  while: (pod, { history, line }) => {
    const write = isTracked(pod) ? undefined : deletionBy("jobs", history, line)
    if (write === undefined || isIndexed(write.owner)) return false
    const states = write.views.versions("pods", keyOf(pod)).filter((state) => state !== undefined)
    return states.every(isActive) && states.some(isTracked)
  },
  unless: [
    { name: "scale-down-interrupted", when: (_, { at_ms, history, line }) => history.views.of(line).wasDelayed(at_ms) }
  ],
  check: ({ metadata: { uid } }, { history, line }) => {
    const { owner, views } = deletionBy("jobs", history, line)!
    const { to_ms } = wallPeriodOf(history, views, "pods")
    const reads = {
      jobs: { only: (job: Job) => job.metadata.uid === owner.metadata.uid },
      pods: { only: isClaimable(owner) }
    }
    const result = views.allow(reads, ({ jobs, pods }) => {
      const job = jobs.get(owner.metadata.uid)
      if (job === undefined) return "the Job exists"
      return withPodsOf(job, job.spec.selector ?? {}, pods, (owned) => {
        const active = owned.filter(isActive).map(withoutCost)
        const victim = active.find((pod) => pod.metadata.uid === uid)
        const surplus = active.length - wantedBy(job, owned)
        if (victim === undefined || surplus <= 0) return "the Job has more active pods than it wants"
        const better = betterVictims(active, victim, to_ms === Infinity ? undefined : to_ms, alone)
        return better.length < surplus || `the surplus of ${surplus} is taken from ${better.join("; ")}`
      })
    })
    return typeof result === "string" ? inNoView("was deleted", result) : result
  }
})

const managedByRespected = always({
  id: "job.managed-by-respected",
  says: "the Job controller ignores a Job whose managedBy names another controller",
  each: ["jobs.updated", "pods.created"],
  needs: [writersAndFaults],
  while: (object, { history, line, previous }) =>
    object.kind === "Pod"
      ? creationBy("jobs", history, line) !== undefined
      : isManagersWrite(history, line) && !equal(object.status, previous?.status),
  check: (object, { history, line }) => {
    const job = object.kind === "Pod" ? creationBy("jobs", history, line)!.owner : object
    return (
      !isExternallyManaged(job) ||
      `was written by the Job controller, although ${job.spec.managedBy} manages ${job.metadata.name}`
    )
  }
})

export const decisions: ReadonlyArray<Property> = [scaleDownAllowed, managedByRespected]
