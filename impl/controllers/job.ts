/**
 * job: runs pods until enough of them have succeeded. Spec: model/controllers/job.ts.
 *
 * Source: pkg/controller/job/job_controller.go syncJob, orphan workers, v1.36.
 * Deviates: The controller detects its own unobserved writes only through the stale-cache check that all controllers
 * share; Kubernetes also tracks the finalizers that it removed. Pod groups are not modelled.
 * Deviates: Deletions are expected by UID, including those of a finishing Job. Kubernetes counts any pod's deletion,
 * and sets no expectations for a finishing Job.
 * Deviates: status.active is always the number of active pods. Kubernetes 1.36 reports 0 while a back-off delays a
 * creation, and the API server rejects that status if a pod is ready.
 */
import { Effect, Result } from "effect"
import {
  byController, controller as make, controllerOf, type Outcome as Done, type Seen, together
} from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { after, type BackOff, none } from "#impl/controllers/job/back-off.ts"
import { condition, deadline_ms, type Outcome, outcomeOf } from "#impl/controllers/job/outcome.ts"
import { isTracked } from "#impl/controllers/job/pods.ts"
import { type Tally, tallyOf } from "#impl/controllers/job/tally.ts"
import { ended, settled, tracked } from "#impl/controllers/job/tracking.ts"
import { deletions, type Wanted, withoutFinalizer, writesOf } from "#impl/controllers/job/writes.ts"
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

export interface Parts extends framework.Parts {
  /** Decides which pods to create and delete for an unfinished Job. */
  readonly writes: typeof writesOf
}

const ownManager = "kubernetes.io/job-controller"
const isExternallyManaged = ({ managedBy = ownManager }: JobSpec): boolean => managedBy !== ownManager

/** Back-off state by Job UID. */
type Memory = Map<string, BackOff>
type SyncInput = Seen<"jobs", "pods", Pick<Parts, "writes">, Memory>

/** Returns the new Suspended condition if spec.suspend has changed. */
const suspendedCondition = ({ spec: { suspend }, status }: Job, now_ms: number): Outcome | undefined =>
  hasCondition(status, "Suspended") === suspend ? undefined
    : suspend ? condition("Suspended", "True", "JobSuspended", "Job suspended", now_ms)
      : condition("Suspended", "False", "JobResumed", "Job resumed", now_ms)

const completes = ({ spec: { completions } }: Job, succeeded: number, active: number): boolean =>
  active === 0 && (completions === undefined ? succeeded > 0 : succeeded >= completions)

interface Found {
  readonly status: JobStatus
  readonly outcome: Outcome | undefined
}
/** Computes the status and outcome after the writes. `isManaged`: this sync reconciled the number of active pods. */
const foundOf = (
  { mayAct, object: job, wall_ms }: SyncInput, tally: Tally, decided: Outcome | undefined, isManaged: boolean,
  done: Done
): Found => {
  const gone = tally.active.filter(({ metadata }) => done.deleted.has(metadata.uid))
  const active = tally.active.length - gone.length + done.created
  const outcome = decided !== undefined ? active === 0 && mayAct ? decided : undefined
    : completes(job, tally.succeeded, active)
      ? condition("SuccessCriteriaMet", "True", "CompletionsReached", "Reached expected number of succeeded pods",
        wall_ms) : undefined
  const pause = isManaged && outcome === undefined ? suspendedCondition(job, wall_ms) : undefined
  const { active: _active, startTime, ...status } = job.status
  const now = job.spec.suspend ? undefined : timeOf(wall_ms)
  const began = pause === undefined ? startTime ?? now : now
  return {
    outcome,
    status: {
      ...status, ...(active === 0 ? {} : { active }), ready: tally.ready - gone.filter(isReady).length,
      terminating: tally.terminating + gone.length, ...(began === undefined ? {} : { startTime: began }),
      ...(pause === undefined ? {} : { conditions: withCondition(status.conditions ?? [], pause) })
    }
  }
}

const act = (sync: Sync<"jobs">, input: SyncInput): Effect.Effect<number | undefined, ApiError> =>
  Effect.gen(function*() {
    const { mayAct, memory, object: job, owned, parts, wall_ms } = input
    const tally = tallyOf(job, owned)
    const backOff = after(memory.get(job.metadata.uid) ?? none, tally.newlySucceeded, tally.newlyFailed)
    const decided = outcomeOf(job, tally, wall_ms)
    const isManaged = decided === undefined && mayAct && job.metadata.deletionTimestamp === undefined
    const { wait_ms = Infinity, writes }: Wanted = isManaged ? parts.writes(job, tally, backOff, wall_ms)
      : { writes: decided === undefined ? [] : deletions(tally.active, false) }
    let done: Done = { created: 0, deleted: new Set() }
    if (writes.length > 0) {
      sync.plan(writes, true, true)
      // A finishing Job deletes its pods even with unsatisfied expectations (deleteActivePods).
      done = yield* sync.carryOut(writes, mayAct)
    }
    const found = foundOf(input, tally, decided, isManaged, done)
    yield* count(sync, input, tally, found, () => memory.set(job.metadata.uid, backOff))
    if (done.failure !== undefined) return yield* Effect.fail(done.failure)
    const again_ms = Math.min(wait_ms, deadline_ms(job, wall_ms))
    return decided !== undefined || again_ms === Infinity ? undefined : again_ms
  })

/**
 * Writes uncountedTerminatedPods, removes the pods' finalizers, then updates the counters. After a crash between two
 * steps, the next sync resumes from the stored state.
 */
const count = (
  sync: Sync<"jobs">, { object: job, owned, wall_ms }: SyncInput, tally: Tally, { outcome, status: found }: Found,
  remember: () => void
): Effect.Effect<void, ApiError> => Effect.gen(function*() {
  const put = (status: JobStatus, on: Job): Effect.Effect<Job, ApiError> => {
    sync.acts()
    return sync.put(status, on)
  }
  const held = new Set(owned.filter(isTracked).map(({ metadata }) => metadata.uid))
  const listed = tracked(job, settled(found, held), tally, outcome, wall_ms)
  let written = job
  if (!equal(listed.status, job.status)) {
    written = yield* put(listed.status, job)
    remember()
  }
  const removals = yield* Effect.all(listed.released.map((pod) => {
    sync.acts()
    return Effect.result(sync.patch("pods", pod, withoutFinalizer))
  }), { concurrency: "unbounded" })
  let failure: ApiError | undefined
  for (const [i, removal] of removals.entries()) {
    if (Result.isSuccess(removal) || removal.failure._tag === "NotFound") held.delete(listed.released[i]!.metadata.uid)
    else failure ??= removal.failure
  }
  const counted = settled(written.status, held)
  const status = failure === undefined ? ended(counted, listed) : counted
  if (status !== written.status) yield* put(status, written)
  if (failure !== undefined) return yield* Effect.fail(failure)
})

const jobs = make<"jobs", "pods", Pick<Parts, "writes">, Memory>("job-controller", {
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
