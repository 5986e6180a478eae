/**
 * A Job with too many pods deletes the least advanced first, and does not count them as failed. Indexed Jobs order by
 * index first, and are not checked here.
 * Source: pkg/controller/job/job_controller.go activePodsForRemoval, deleteJobPods; controller_utils.go ActivePods,
 * v1.36.
 */
import { isIndexed } from "#model/controllers/job/laws.ts"
import { alone, wrongVictim } from "#model/controllers/replica-set/ranking.ts"
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { lately } from "#properties/controller/recent.ts"
import { keyIn } from "#properties/controller/description.ts"
import { Waiting } from "#properties/controller/waiting.ts"
import { isTracked, jobOf } from "#properties/controllers/job/fields.ts"
import { isDecided } from "#properties/controllers/job/outcome.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

const settles_ms = 1_000 // ASSUMED: the time for an informer to observe a change in a fault-free cluster

export const givesUpTheLeast = ({ calm, now }: History) => ({ at_ms, entity, event }: Line): Said => {
  if (event.type !== "sync.planned" || !entity.startsWith("job:") || event.deletes.length === 0
    || !calm.isUntouched) return undefined
  const job = now.jobs.named(entity.slice("job:".length))
  if (job === undefined || isIndexed(job)) return undefined
  const pods = now.pods.by("owner", job.metadata.uid).filter(isActive)
  const areSteady = pods.every(({ metadata }) => [...lately(now.pods, metadata.uid, at_ms, settles_ms)].length === 1)
  if (!areSteady || pods.length === event.deletes.length) return undefined
  const wrong = wrongVictim(pods, new Set(event.deletes), epoch_ms + at_ms, alone)
  return wrong === undefined ? kept : `${job.metadata.name} ${wrong}`
}

/**
 * While a Job is running, the controller removes a pod's finalizer before deleting it, or it would count as failed. A
 * Job that is finishing deletes all its pods, and reports its outcome only after every deletion was accepted and its
 * expectations are satisfied.
 */
export const countsNoneItGaveUp = (history: History) => {
  /** By actor and sync: a pod that was deleted with its finalizer. Other processes' syncs are separate. */
  const held = new ByActor<Pod>()
  /** The syncs in which a deletion failed. */
  const failing = new ByActor<true>()
  const waiting = new Waiting("job")
  return (line: Line): Said => {
    const { actor, entity, event } = line
    waiting.line(line)
    const key = keyIn("job", entity)
    // The garbage collector also deletes pods, when the Job is terminating.
    if (key === undefined) return undefined
    if (event.type === "sync.began") {
      // A controller that stopped between the deletions and the status write may no longer find a reason to finish.
      held.take(actor, key)
      failing.take(actor, key)
    } else if (event.type === "sync.failed" && event.verb === "delete") failing.set(actor, key, true)
    if (event.type !== "sync.wrote") return undefined
    const { now } = history
    if (event.verb === "delete" && event.resource === "pods") {
      const pod = now.pods.known(event.uid)
      if (pod === undefined || jobOf(history, pod) === undefined) return undefined
      if (!isTracked(pod)) return kept
      // A paused controller may get the response after its successor has counted the pod.
      return void (now.pods.get(event.uid) === undefined || held.set(actor, key, pod))
    }
    if (event.resource !== "jobs" || event.subresource !== "status") return undefined
    const pod = held.take(actor, key)
    const job = pod === undefined ? undefined : now.jobs.written(event.uid, event.revision!)?.object
    return job === undefined || isDecided(job) || failing.get(actor, key) === true || waiting.waitedAtLook(key)
      ? undefined : `${job.metadata.name} deleted ${pod!.metadata.name} with its finalizer, so it will count as failed`
  }
}
