/**
 * Invariants 88 and 89: a Job counts each terminated pod once. It lists the pod in uncountedTerminatedPods, removes its
 * finalizer, and then replaces the entry with a counter increment.
 * Source: pkg/controller/job/job_controller.go trackJobStatusAndRemoveFinalizers, deleteJobPods, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import { isFinished, isIndexed } from "#model/controllers/job/laws.ts"
import { keyOf } from "#model/kinds.ts"
import type { Job } from "#model/objects/job.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { recentVersions, wasRecently } from "#properties/controller/recent.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import {
  hasPolicy, indexesIn, indexOf, isExternallyManaged, isFailing, isInRange, isTracked, jobOf, uncountedOf
} from "#properties/controllers/job/fields.ts"
import { always, type Property } from "#properties/property.ts"

const outcomes = ["failed", "succeeded"] as const
/** The pods that `job` lists and `other` does not. */
const onlyIn = (job: Job, other: Job, outcome: "failed" | "succeeded"): ReadonlyArray<string> =>
  uncountedOf(job, outcome).filter((uid) => !uncountedOf(other, outcome).includes(uid))

const countedOnce = always({
  id: "job.pod-counted-once", says: "a pod that leaves a Job's uncountedTerminatedPods is counted exactly once",
  invariants: [88, 89], each: "jobs.updated",
  while: (job) => !isExternallyManaged(job),
  check: (job, { previous }) => {
    const zero = (["active", ...outcomes] as const).find((field) => job.status[field] === 0)
    if (zero !== undefined) return `has status.${zero} 0, expected the field to be omitted`
    for (const outcome of isIndexed(job) ? ["failed"] as const : outcomes) {
      const [delisted, increase] =
        [onlyIn(previous, job, outcome).length, (job.status[outcome] ?? 0) - (previous.status[outcome] ?? 0)]
      if (delisted !== increase) {
        return `raised status.${outcome} by ${increase}, but ${delisted} pods left uncountedTerminatedPods`
      }
    }
    const { completedIndexes, succeeded = 0 } = job.status
    return !isIndexed(job) || succeeded === indexesIn(completedIndexes).length
      || `has status.succeeded ${succeeded}, but completedIndexes is ${completedIndexes}`
  }
})

const listedOnlyIfTerminated = always({
  id: "job.uncounted-pod-terminal",
  says: "a pod enters uncountedTerminatedPods only if it has finished or is terminating, or its Job is failing",
  invariants: [88], each: "jobs.updated", needs: ["pods"],
  while: (job, { previous }) =>
    !isExternallyManaged(job) && outcomes.some((outcome) => onlyIn(job, previous, outcome).length > 0),
  check: (job, { now: { pods }, previous }) => {
    for (const outcome of outcomes) {
      for (const uid of onlyIn(job, previous, outcome)) {
        const pod = pods.known(uid)
        if (pod === undefined) continue
        const ever = (is: (version: Pod) => boolean): boolean =>
          pods.versions(uid).some(({ object }) => object !== undefined && is(object))
        const { metadata: { name }, status: { phase } } = pod
        // A pod that was observed terminating counts as failed, even if it then succeeds.
        const hasEnded = outcome === "succeeded" ? phase === "Succeeded"
          : phase === "Failed" || isFailing(job)
            || ever((one) => hasDeletionTimestamp(one) && one.status.phase !== "Succeeded")
        if (!hasEnded) return `lists ${name} in uncountedTerminatedPods.${outcome}, but its phase is ${phase}`
        // Deleting the Job with the Orphan policy may have removed the ownerReference since.
        if (!ever((one) => controllerOf(one)?.uid === job.metadata.uid)) return `lists ${name}, which it never owned`
      }
    }
    return true
  }
})

/** Removing the last finalizer may remove the pod in the same write. A deleted pod counts as failed. */
const listedBeforeRelease = always({
  id: "job.finalizer-removed-after-recording",
  says: "a finished or terminating pod loses the job-tracking finalizer only after its Job's status has recorded it",
  trust: { taken: "its planned deletions, whose number must match its caches; that its sync is over 10 s old, which "
    + "ends the check: a fault of the control plane, its client's requests or another client's must explain the "
    + "delay" },
  invariants: [88], each: ["pods.updated", "pods.deleted"], needs: ["jobs", "leases", "times"],
  while: (pod, { history, previous }) => {
    const before = previous ?? pod
    if (!isTracked(before) || (previous !== undefined && isTracked(pod))) return false
    const job = isOver(before) || hasDeletionTimestamp(before) ? jobOf(history, before) : undefined
    // A surplus pod is not counted. Neither is a pod whose index is now out of range, however late it finishes.
    return job !== undefined && !isFinished(job) && !hasPolicy(job) && !hasDeletionTimestamp(job)
      && job.spec.suspend !== true
      && isInRange(job, before)
      // ReleasePod removes the finalizer together with the ownerReference from a pod that no longer matches.
      && selects(job.spec.selector ?? {}, before.metadata.labels ?? {})
  },
  check: (after, context) => {
    const { at_ms, entity: uid, history, now, previous: pod = after } = context
    const job = jobOf(history, pod)!
    const versions = recentVersions(now.jobs, job, at_ms)
    if (versions.some((one) => outcomes.some((outcome) => uncountedOf(one, outcome).includes(uid))
      || indexesIn(one.status.completedIndexes).includes(indexOf(pod) ?? NaN))) return true
    if (versions.some(({ spec }) => spec.parallelism !== job.spec.parallelism || spec.suspend !== job.spec.suspend
      || spec.completions !== job.spec.completions)) return { name: "spec-changed" }
    // A pod that still runs when the Job succeeds or deletes it is released uncounted, and may finish meanwhile.
    const isSurplus = isTrue(job.status.conditions, "SuccessCriteriaMet") || history.origins.lastOf(`job:${keyOf(job)}`,
      (event) => event.type === "sync.planned" && event.deletes.includes(uid)) !== undefined
    return isSurplus && wasRecently(now.pods, uid, at_ms, (one) => !isOver(one)) ? { name: "released-while-running" }
      : unlessStale(context, job, `(${pod.status.phase}) lost its finalizer, but ${keyOf(job)} never listed it`)
  }
})

export const counting: ReadonlyArray<Property> = [countedOnce, listedOnlyIfTerminated, listedBeforeRelease]
