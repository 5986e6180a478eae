/**
 * job: runs pods until enough of them have succeeded. Spec: model/controllers/job.ts.
 *
 * Source: pkg/controller/job/job_controller.go syncJob, orphan workers, v1.36.
 * Deviates: The Job controller detects its own unobserved writes only through the stale-cache check that all
 * controllers share; Kubernetes also tracks the finalizers that it removed. (row job-expectations)
 * Deviates: The Job controller creates no pod groups. No property sees this, because their feature gate is off by
 * default.
 * Deviates: The Job controller expects deletions by UID, including those of a finishing Job. Kubernetes counts any
 * pod's deletion, and sets no expectations for a finishing Job. (row job-expectations)
 * Deviates: A failed sync sets no timer for activeDeadlineSeconds, so the Job fails at its next retry, up to 60 s late.
 * syncJob sets the timer before it writes. (row job-deadline-after-failure)
 * Deviates: A ready pod whose deletion fails still counts in status.ready. deleteActivePods and deleteJobPods subtract
 * it. (row ready-after-failed-deletion)
 * Deviates: The back-off is kept by the Job's UID. Kubernetes keeps it by name, so a new Job inherits it if the
 * informer misses the deletion of the earlier one. (row back-off-of-earlier-job)
 * Deviates: A new leader removes the tracking finalizer from the pods of a finished Job. Kubernetes waits for a change
 * of the Job or the pod's deletion (addJob, addPod). (row finalizer-under-finished-job)
 */
import { Effect, Result } from "effect"
import {
  byController, controller as make, controllerOf, type Outcome as WriteOutcome, type Seen, together
} from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { updateBackOff, type BackOff, noBackOff } from "#impl/controllers/job/back-off.ts"
import { condition, activeDeadlineIn_ms, type Outcome, outcomeOf } from "#impl/controllers/job/outcome.ts"
import { isTracked } from "#impl/controllers/job/pods.ts"
import { type Tally, tallyOf } from "#impl/controllers/job/tally.ts"
import { withTerminalCondition, countReleasedPods, trackPods } from "#impl/controllers/job/tracking.ts"
import { deletions, type PlannedWrites, withoutFinalizer, writesOf } from "#impl/controllers/job/writes.ts"
import { limitOf } from "#impl/limits.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import * as limits from "#model/limits/controllers/job.ts"
import { hasCondition, withCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import {
  isFinished, type Job, type JobSpec, type JobStatus, trackingFinalizer
} from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { timeOf } from "#model/objects/time.ts"
import { isOn } from "#model/kinds/releases.ts"

export interface Parts extends framework.Parts {
  /** Decides which pods to create and delete for an unfinished Job. */
  readonly writes: typeof writesOf
  readonly release?: string | undefined
}

const ownManager = "kubernetes.io/job-controller"
const isExternallyManaged = ({ managedBy = ownManager }: JobSpec): boolean => managedBy !== ownManager

/** Back-off state by Job UID. */
type Memory = Map<string, BackOff>
type SyncInput = Seen<"jobs", "pods", Pick<Parts, "release" | "writes">, Memory>

/** Returns the new Suspended condition if spec.suspend has changed. */
const suspendedCondition = ({ spec: { suspend }, status }: Job, now_ms: number): Outcome | undefined =>
  hasCondition(status, "Suspended") === suspend ? undefined
    : suspend ? condition("Suspended", "True", "JobSuspended", "Job suspended", now_ms)
      : condition("Suspended", "False", "JobResumed", "Job resumed", now_ms)

const isComplete = ({ spec: { completions } }: Job, succeeded: number, active: number): boolean =>
  active === 0 && (completions === undefined ? succeeded > 0 : succeeded >= completions)

interface Computed {
  readonly status: JobStatus
  readonly outcome: Outcome | undefined
}
/** Computes the status and outcome after the writes. `isManaged`: this sync reconciled the number of active pods. */
const computeStatus = (
  { expectationsSatisfied, object: job, parts, wall_ms }: SyncInput, tally: Tally, decidedOutcome: Outcome | undefined,
  isManaged: boolean,
  writeOutcome: WriteOutcome
): Computed => {
  const deletedPods = tally.active.filter(({ metadata }) => writeOutcome.deleted.has(metadata.uid))
  const active = tally.active.length - deletedPods.length + writeOutcome.created
  const outcome = decidedOutcome !== undefined ? active === 0 && expectationsSatisfied ? decidedOutcome : undefined
    : isComplete(job, tally.succeeded, active)
      ? condition("SuccessCriteriaMet", "True", "CompletionsReached", "Reached expected number of succeeded pods",
        wall_ms) : undefined
  const suspension = isManaged && outcome === undefined ? suspendedCondition(job, wall_ms) : undefined
  const { active: _active, startTime, ...status } = job.status
  const now = job.spec.suspend ? undefined : timeOf(wall_ms)
  const isKept = job.spec.suspend && !isOn("MutableSchedulingDirectivesForSuspendedJobs", parts.release)
  const newStartTime = suspension === undefined || isKept ? startTime ?? now : now
  return {
    outcome,
    status: {
      ...status, ...(active === 0 ? {} : { active }), ready: tally.ready - deletedPods.filter(isReady).length,
      terminating: tally.terminating + deletedPods.length,
      ...(newStartTime === undefined ? {} : { startTime: newStartTime }),
      ...(suspension === undefined ? {} : { conditions: withCondition(status.conditions ?? [], suspension) })
    }
  }
}

const act = (
  sync: Sync<"jobs">, input: SyncInput, { process }: framework.Services
): Effect.Effect<number | undefined, ApiError> =>
  Effect.gen(function*() {
    const { expectationsSatisfied, memory, object: job, owned, parts, wall_ms } = input
    const tally = tallyOf(job, owned)
    const backOff = updateBackOff(memory.get(job.metadata.uid) ?? noBackOff, tally.newlySucceeded, tally.newlyFailed)
    const decidedOutcome = outcomeOf(job, tally, wall_ms)
    const isManaged = decidedOutcome === undefined && expectationsSatisfied
      && job.metadata.deletionTimestamp === undefined
    const { wait_ms = Infinity, writes }: PlannedWrites = isManaged
      ? parts.writes(job, tally, { ...backOff, limit: limitOf(process) }, wall_ms)
      : { writes: decidedOutcome === undefined ? [] : deletions(tally.active, false) }
    let writeOutcome: WriteOutcome = { created: 0, deleted: new Set() }
    if (writes.length > 0) {
      sync.plan(writes, true, true)
      // A finishing Job deletes its pods even with unsatisfied expectations (deleteActivePods).
      writeOutcome = yield* sync.carryOut(writes, expectationsSatisfied)
    }
    const computed = computeStatus(input, tally, decidedOutcome, isManaged, writeOutcome)
    yield* trackFinishedPods(sync, input, tally, computed, () => memory.set(job.metadata.uid, backOff))
    if (writeOutcome.failure !== undefined) return yield* Effect.fail(writeOutcome.failure)
    const again_ms = Math.min(wait_ms, activeDeadlineIn_ms(job, wall_ms))
    return decidedOutcome !== undefined || again_ms === Infinity ? undefined : again_ms
  })

/**
 * Writes uncountedTerminatedPods, removes the pods' finalizers, then updates the counters. After a crash between two
 * steps, the next sync resumes from the stored state.
 */
const trackFinishedPods = (
  sync: Sync<"jobs">, { object: job, owned, wall_ms }: SyncInput, tally: Tally, { outcome, status: computed }: Computed,
  saveBackOff: () => void
): Effect.Effect<void, ApiError> => Effect.gen(function*() {
  const put = (status: JobStatus, on: Job): Effect.Effect<Job, ApiError> => {
    sync.acts()
    return sync.put(status, on)
  }
  const trackedUids = new Set(owned.filter(isTracked).map(({ metadata }) => metadata.uid))
  const tracking = trackPods(job, countReleasedPods(computed, trackedUids), tally, outcome, wall_ms)
  let written = job
  if (!equal(tracking.status, job.status)) {
    written = yield* put(tracking.status, job)
    saveBackOff()
  }
  const removals = yield* Effect.all(tracking.released.map((pod) => {
    sync.acts()
    return Effect.result(sync.patch("pods", pod, withoutFinalizer))
  }), { concurrency: "unbounded" })
  let failure: ApiError | undefined
  for (const [i, removal] of removals.entries()) {
    if (Result.isSuccess(removal)
      || removal.failure._tag === "NotFound") trackedUids.delete(tracking.released[i]!.metadata.uid)
    else failure ??= removal.failure
  }
  const counted = countReleasedPods(written.status, trackedUids)
  const status = failure === undefined ? withTerminalCondition(counted, tracking) : counted
  if (status !== written.status) yield* put(status, written)
  if (failure !== undefined) return yield* Effect.fail(failure)
})

const jobs = make<"jobs", "pods", Pick<Parts, "release" | "writes">, Memory>("job-controller", {
  queue: "job", of: "jobs", owns: "pods", finalizer: trackingFinalizer,
  selector: ({ spec }) => spec.selector, isOver: (job) => isFinished(job) || isExternallyManaged(job.spec),
  workers: limits.workers, limiter: { first_ms: limits.retry_ms, max_ms: limits.retry_ms_max },
  batch_ms: limits.batch_ms, expects: true, isConsistent: true,
  parts: { writes: writesOf }, memory: () => new Map(), act
})

/** Whether the pod has the tracking finalizer and no controller other than a Job. */
const mayBeOrphaned = (pod: Pod): boolean => isTracked(pod) && (controllerOf(pod)?.kind ?? "Job") === "Job"

/** Removes the tracking finalizer from pods whose Job is gone or finished, since they will never be counted. */
const orphans = make<"pods">("job-controller", {
  queue: "job_orphan_pod", of: "pods",
  wakes: (pod) => mayBeOrphaned(pod)
    && (controllerOf(pod) === undefined || pod.metadata.deletionTimestamp !== undefined),
  also: {
    jobs: (job, view, change) => change !== "deleted" && !isFinished(job) ? []
      : view.of("pods").index("controller", byController)(job.metadata.uid).filter(isTracked)
        .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)
  },
  workers: limits.workers, limiter: { first_ms: limits.retry_ms, max_ms: limits.retry_ms_max }, parts: {},
  act: (sync, { object: pod, view }) => Effect.gen(function*() {
    const owner = controllerOf(pod)
    const job = view.of("jobs").get(`${pod.metadata.namespace}/${owner?.name}`)
    const hasLiveOwner = job !== undefined && job.metadata.uid === owner?.uid
      && (isExternallyManaged(job.spec) || !isFinished(job))
    if (!mayBeOrphaned(pod) || hasLiveOwner) return undefined
    sync.acts()
    yield* Effect.catchTag(sync.patch("pods", pod, withoutFinalizer), "NotFound", () => Effect.void)
    return undefined
  })
})

export const controller = (replaced: Partial<Parts> = {}): Controller => together(jobs(replaced), orphans())
