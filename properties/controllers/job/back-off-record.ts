/**
 * Reconstructs a Job's pod backoff: 10 s from the last failure, doubling with each failure since the last success. The
 * controller keeps this state in memory, from when it lists the terminated pods until its process exits.
 *
 * Undefined means that the state is unknown: the sync adopted a pod, or processed pods that change no count (an ignored
 * failure, or a pod listed as failed that then succeeded).
 * Source: pkg/controller/job/backoff_utils.go newBackoffRecord, getFinishedTime; job_controller.go
 * flushUncountedAndRemoveFinalizers, v1.36.
 */
import type { Line } from "#model/events.ts"
import { podBackOff_ms, podBackOff_ms_max } from "#model/limits/controllers/job.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { createdAt_ms, millisOf } from "#model/objects/time.ts"
import { exponentialBackoff_ms } from "#properties/backoff.ts"
import { ByActor } from "#properties/by-actor.ts"

/** The terminated pods that have not been listed yet. */
export interface NewlyFinished {
  readonly succeeded: ReadonlyArray<Pod>
  readonly failed: ReadonlyArray<Pod>
  /** True if all of them change the Job's status. */
  readonly areReported: boolean
}
interface Failures {
  readonly count: number
  /** According to the pods' timestamps. */
  readonly last_ms: number
}
type Memory = Failures | undefined
const none: Failures = { count: 0, last_ms: 0 }

/** Returns undefined if there is no container, or one may still be running. */
const lastEnd_ms = (containers: ReadonlyArray<ContainerStatus>): number | undefined => {
  const ends = containers.map(({ state }) => state.terminated?.finishedAt ?? undefined)
  return ends.length === 0 || ends.includes(undefined) ? undefined : Math.max(...ends.map((end) => millisOf(end!)))
}
/** When the pod finished: by its containers (sidecars last), else by when it became unready, else by its deletion. */
export const endOf_ms = ({ metadata, spec, status }: Pod): number => {
  const { conditions = [], containerStatuses = [], initContainerStatuses = [] } = status
  const sidecars = initContainerStatuses.filter(({ name }) =>
    spec.initContainers?.some((one) => one.name === name && one.restartPolicy === "Always") === true)
  const end_ms = sidecars.length === 0 ? lastEnd_ms(containerStatuses) : lastEnd_ms(sidecars)
  if (end_ms !== undefined) return Math.max(end_ms, lastEnd_ms(containerStatuses) ?? -Infinity)
  const unready = conditions.find(({ status, type }) => type === "Ready" && status === "False")?.lastTransitionTime
  const { deletionGracePeriodSeconds = 0, deletionTimestamp } = metadata
  return unready ? millisOf(unready) : deletionTimestamp === undefined ? createdAt_ms(metadata)
    : millisOf(deletionTimestamp) - 1_000 * deletionGracePeriodSeconds
}

/** The backoff after that many failures since the last success. */
export const backOffAfter_ms = (failures: number): number =>
  failures === 0 ? 0 : exponentialBackoff_ms(podBackOff_ms, podBackOff_ms_max, failures - 1)

/** The failures since the last success, once these pods have finished too. */
export const failuresAfter = (before: Memory, { failed, succeeded }: NewlyFinished): Memory => {
  const success_ms = Math.max(-Infinity, ...succeeded.map(endOf_ms))
  const failures_ms = failed.map(endOf_ms).filter((at_ms) => at_ms > success_ms)
  const since = succeeded.length > 0 ? none : before
  return since === undefined || failures_ms.length === 0 ? since
    : { count: since.count + failures_ms.length, last_ms: Math.max(...failures_ms) }
}

interface Sync {
  readonly memory: Memory
  readonly areReported: boolean
  isPlanned: boolean
}

export class BackOffRecords {
  /** The failures that each controller remembers, by Job uid. */
  readonly #known = new ByActor<{ readonly memory: Memory }>()
  /** Each controller's syncs in progress, by queue key. */
  readonly #syncs = new ByActor<Sync>()

  began({ actor, entity }: Line, job: string, finished: NewlyFinished): void {
    const before = this.#known.get(actor, job)
    const memory = failuresAfter(before === undefined ? none : before.memory, finished)
    this.#syncs.set(actor, entity, { memory, areReported: finished.areReported, isPlanned: false })
  }
  line({ actor, entity, event }: Line): void {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const all of [this.#known, this.#syncs]) all.forget(event.process)
    }
    if (event.type === "sync.began" || event.type === "sync.ended") this.#syncs.take(actor, entity)
    const sync = this.#syncs.get(actor, entity)
    if (event.type === "sync.planned" && sync !== undefined) sync.isPlanned = true
    if (event.type !== "sync.wrote" || !entity.startsWith("job:")) return
    // A write before the plan is an adoption or a release.
    if (sync?.isPlanned === false) this.#syncs.take(actor, entity)
    else if (event.resource === "jobs" && event.subresource === "status") {
      this.#known.set(actor, event.uid, { memory: sync?.areReported === true ? sync.memory : undefined })
    }
  }
  /** The backoff that remains at that time in the current sync; undefined if it is unknown. */
  backoffRemaining_ms({ actor, entity }: Line, now_ms: number): number | undefined {
    const memory = this.#syncs.get(actor, entity)?.memory
    if (memory === undefined) return undefined
    return memory.last_ms + backOffAfter_ms(memory.count) - now_ms
  }
}
