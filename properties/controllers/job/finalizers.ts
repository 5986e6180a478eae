/**
 * A Job's pod loses the job-tracking finalizer once it is counted, or once no Job will count it.
 * Source: pkg/controller/job/job_controller.go (trackJobStatusAndRemoveFinalizers, syncOrphanPod), v1.36.
 */
import { controllerOf } from "#model/controller.ts"
import { retry_ms_max } from "#model/limits/controllers/job.ts"
import { isFinished } from "#model/controllers/job/laws.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { isForeign, isTracked, jobOf } from "#properties/controllers/job/fields.ts"
import { type History, isChange } from "#properties/history.ts"
import { Informed } from "#properties/history/informed.ts"
import { kept, type LeadsTo, type Obligation, type Said } from "#properties/property.ts"

/** Allows for a new leader or a key's longest backoff, plus a status write and a patch. */
const counts_ms = retry_ms_max + 30_000 // ASSUMED

/**
 * True if the pod did not exist or had not terminated when the Job finished. A creation without a response may commit
 * late, and the controller does not sync a finished Job (syncJob).
 */
const cameTooLate = (history: History, pod: string, job: string): boolean => {
  const over = history.now.jobs.versions(job).find(({ object }) => object !== undefined && isFinished(object))
  const then = over === undefined ? undefined : history.at(over.revision).pods.get(pod)
  return over !== undefined && (then === undefined || !isOver(then))
}

/**
 * A terminated pod is eventually counted and loses its finalizer. The pods of a deleted Job are released gradually. A
 * pod created after its Job finished keeps the finalizer until the Job is deleted.
 */
export const isLetGo: LeadsTo["make"] = (history) => {
  const open = new Map<string, Obligation & { readonly job: string }>()
  return {
    line: ({ at_ms, entity, event }) => {
      if (event.type !== "object.seen" && !isChange(event)) return
      if (event.resource === "jobs" && event.type === "object.deleted") {
        for (const [uid, { job }] of open) if (job === entity) open.delete(uid)
      }
      if (event.resource !== "pods") return
      const pod = event.object as Pod
      const job = event.type === "object.deleted" || !isTracked(pod) || !isOver(pod) ? undefined : jobOf(history, pod)
      if (job === undefined || job.spec.backoffLimitPerIndex !== undefined) return void open.delete(entity)
      if (open.has(entity)) return
      open.set(entity, { entity: `pod ${pod.metadata.name}`, job: job.metadata.uid, since_ms: at_ms,
        within_ms: counts_ms })
      return 1
    },
    open: () => [...open].filter(([pod, { job }]) => !cameTooLate(history, pod, job)).map(([, one]) => one)
  }
}

/** True if the pod has no controller, or is terminating while its Job is deleted or finished. */
const isAbandoned = ({ now }: History, pod: Pod): boolean => {
  const owner = controllerOf(pod)
  if (owner === undefined) return true
  const job = owner.kind === "Job" ? now.jobs.get(owner.uid) : undefined
  return owner.kind === "Job" && pod.metadata.deletionTimestamp !== undefined && (job === undefined || isFinished(job))
}
/**
 * True if the pod's Job was replaced by one with the same name during a watch outage. The controller then observes an
 * update (updateJob), and does not look for orphans until the pod changes.
 */
const isOverlooked = ({ now }: History, uid: string, shown_ms: number): boolean => {
  const versions = now.pods.versions(uid)
  const pod = versions.at(-1)?.object
  const owner = pod && controllerOf(pod)
  if (owner === undefined || versions.at(-1)!.at_ms > shown_ms || now.jobs.get(owner.uid) !== undefined) return false
  for (const { at_ms, object } of now.jobs.history(`${pod!.metadata.namespace}/${owner.name}`)) {
    if (object?.metadata.uid === owner.uid) return false
    if (object !== undefined && at_ms <= shown_ms) return true
  }
  return false
}
/** A pod that no Job will count eventually loses its finalizer. */
export const canGoAlone: LeadsTo["make"] = (history) => {
  const open = new Map<string, Obligation>()
  const informed = history.part(Informed)
  return {
    line: ({ at_ms, entity, event, seq }) => {
      if (!isChange(event) || event.resource !== "pods") return 0
      const pod = event.object as Pod
      if (event.type === "object.deleted" || !isTracked(pod) || !isAbandoned(history, pod)) {
        open.delete(entity)
        return 0
      }
      if (open.has(entity)) return 0
      open.set(entity, { entity: `pod ${pod.metadata.name}`, since_ms: at_ms, seq, within_ms: counts_ms })
      return 1
    },
    open: () => {
      const shown_ms = informed.since_ms("kube-controller-manager", ["jobs"])
      return [...open].filter(([uid]) => !isOverlooked(history, uid, shown_ms)).map(([, one]) => one)
    }
  }
}

/** The controller ignores externally managed Jobs. Source: job_controller.go managedByExternalController. */
export const leavesToOthers = ({ now }: History) => ({ entity, event }: Line): Said => {
  if (event.type !== "sync.began" || !entity.startsWith("job:")) return undefined
  const job = now.jobs.known(event.uid)
  return job === undefined || !isForeign(job) ? kept
    : `${job.metadata.name} is managed by ${job.spec.managedBy}, but the Job controller synced it`
}
