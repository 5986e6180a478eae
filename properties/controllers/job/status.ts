/**
 * A Job's status agrees with its pods: at each write, when it finishes, and at quiescence.
 * Source: pkg/controller/job/job_controller.go syncJob, manageJob, enactJobFinished, v1.36; invariant 90.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { isFinished } from "#model/controllers/job/laws.ts"
import { keyOf } from "#model/kinds.ts"
import { batch_ms, podBackOff_ms_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { lag_ms, recentRevisions, wasRecently } from "#properties/controller/recent.ts"
import { mayBeRejected, Restrictions } from "#properties/controller/rejections.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import {
  ignoresFailures, hasOutcomeCondition, isExternallyManaged, mostActive, uncountedOf
} from "#properties/controllers/job/fields.ts"
import { hasEnough, exceedsBackoffLimit } from "#properties/controllers/job/outcome.ts"
import { awaitsTermination, changedBeforeEnd, podChangedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import type { History } from "#properties/history.ts"
import { always, type Checked, eventually, type Property } from "#properties/property.ts"
import { genericRun_ms } from "#model/limits/container-runtime.ts"

const hasFailures = (job: Job): boolean => (job.status.failed ?? 0) + uncountedOf(job, "failed").length > 0

const matchesRecentPods = always({
  id: "job.status-matches-recent-pods",
  says: "a Job's active, ready and terminating counts match its pods at some recent revision",
  trust: { taken: "its planned deletions, whose number must match its caches; that its sync is over 10 s old, which "
    + "ends the check: a fault of the control plane, its client's requests or another client's must explain the "
    + "delay" },
  each: "jobs.updated", needs: ["pods", "leases", "times"],
  while: (job, { previous }) => !isExternallyManaged(job)
    && (["active", "ready", "terminating"] as const).some((field) => job.status[field] !== previous.status[field]),
  check: (job, context) => {
    const { at_ms, entity, history, line, now, previous } = context
    const { active = 0, ready = 0, terminating = 0 } = job.status
    for (const revision of recentRevisions(history, "pods", line)) {
      const pods = history.at(revision).pods.by("owner", entity)
      const running = pods.filter(isActive)
      // status.active may include pods that the sync has just created.
      const isCounted = active >= running.length && active <= Math.max(running.length, mostActive(previous))
      if (ready !== running.filter(isReady).length
        || terminating !== pods.filter((pod) => !isActive(pod) && !isOver(pod)).length) continue
      if (isCounted) return true
    }
    // A pod that the sync deletes counts as terminating, even if it is removed at once.
    const planned = history.origins.lastOf(`job:${keyOf(job)}`, ({ type }) => type === "sync.planned")
    const isDeleting = at_ms - (planned?.at_ms ?? -Infinity) < lag_ms || wasRecently(now.jobs, entity, at_ms, (one) =>
      one.spec.suspend === true || one.spec.parallelism !== job.spec.parallelism || hasOutcomeCondition(one)
        || isFinished(one))
    return isDeleting ? { name: "deleting-pods" } : unlessStale(context, job,
      `reports ${active} active, ${ready} ready and ${terminating} terminating, matching no recent state of its pods`)
  }
})

const finishesLast = always({
  id: "job.finished-only-without-pods",
  says: "a Job becomes Complete or Failed only after all its pods have terminated",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [90], each: "jobs.updated", needs: ["pods", "times"],
  while: (job, { previous }) => isFinished(job) && !isFinished(previous) && !isExternallyManaged(job),
  check: (job, context) => {
    const { at_ms, entity, now: { pods } } = context
    // The controller may not have observed a pod that was created late.
    const unfinished = pods.by("owner", entity)
      .find((pod) => !isOver(pod) && at_ms - pods.first(pod.metadata.uid)!.at_ms > lag_ms)
    return unlessStale(context, job, unfinished && `finished before its pod ${unfinished.metadata.name} terminated`)
  }
})

const checkFinished = (history: History, job: Job, active: ReadonlyArray<Pod>): Checked => {
  const { jobs, pods } = history.now
  const { metadata: { uid }, spec, status: { conditions, succeeded = 0 } } = job
  const firstThat = (is: (version: Job) => boolean) =>
    jobs.versions(uid).find(({ object }) => object !== undefined && is(object))!
  // A creation without a response may commit late, and the controller does not sync a finished Job (syncJob).
  const unfinished =
    active.find(({ metadata }) => pods.first(metadata.uid)!.at_ms < firstThat(isFinished).at_ms - lag_ms)
  if (unfinished !== undefined) return `is finished but has the active pod ${unfinished.metadata.name}`
  // The completions of an elastic Job may be raised after its outcome is decided.
  const { object, revision } = firstThat((one) => hasOutcomeCondition(one) || isFinished(one))
  const { completions = 0 } = object!.spec
  return !isTrue(conditions, "Complete") || spec.successPolicy !== undefined || succeeded >= completions
    || hasEnough(object!, history.at(revision).pods.by("owner", uid))
    || `is Complete with ${succeeded} of ${completions} completions`
}

const checkRunning = (history: History, job: Job, pods: ReadonlyArray<Pod>): Checked => {
  const { metadata: { uid }, spec, status } = job
  const active = pods.filter(isActive)
  const ready = active.filter(isReady).length
  if (isTrue(status.conditions, "Suspended")) return "has the Suspended condition but is not suspended"
  if (status.startTime === undefined) return "has no startTime"
  const mayBeInBackOff = podChangedBeforeEnd(history, "owner", uid, podBackOff_ms_max + reaction_ms)
  if ((status.active ?? 0) !== active.length || (status.ready ?? 0) !== ready) {
    return `reports ${status.active ?? 0} active and ${status.ready ?? 0} ready, expected ${active.length} and ${ready}`
  }
  if (exceedsBackoffLimit(job, active)) return "has exceeded its backoffLimit but has not failed"
  const desired = spec.completions === undefined && (status.succeeded ?? 0) > 0 ? active.length : mostActive(job)
  if (active.length === desired) return true
  if (active.length < desired) {
    if (mayBeRejected(history, job)) return { name: "creation-rejected" }
    // Ignored failures appear in no count, and per-index failures only once the pod is replaced. Their backoffs count
    // from timestamps, which may come from a clock that is far ahead.
    const isUnreported = ignoresFailures(job) || spec.backoffLimitPerIndex !== undefined
    if (hasFailures(job) || (isUnreported && (mayBeInBackOff || !history.faultFree.doClocksAgree))) {
      return { name: "pod-backoff" }
    }
    if (spec.podReplacementPolicy === "Failed" && awaitsTermination(history, uid)) return { name: "recording-ended" }
  }
  return `has ${active.length} active pods, expected ${desired}`
}

const converges = eventually({
  id: "job.converges", says: "at quiescence a Job's status is correct and the Job has the pods that it requests",
  invariants: [90], each: "jobs", needs: ["pods", "times"], uses: [Restrictions],
  while: (job) => !hasDeletionTimestamp(job) && !isExternallyManaged(job),
  // The controller batches the changes of a Job and its pods before it syncs.
  unless: [{ name: "recording-ended", when: ({ metadata: { uid } }, { history, now }) =>
    podChangedBeforeEnd(history, "owner", uid, 2 * batch_ms)
      || changedBeforeEnd(history, now.jobs, uid, 2 * batch_ms) }],
  check: (job, { history, now }) => {
    const pods = now.pods.by("owner", job.metadata.uid)
    const active = pods.filter(isActive)
    if (isFinished(job)) return checkFinished(history, job, active)
    if (hasOutcomeCondition(job) && pods.every(isOver)) {
      return "has an interim condition and no running pods, but is neither Complete nor Failed"
    }
    if (job.spec.suspend !== true) return checkRunning(history, job, pods)
    if (active.length > 0) return `is suspended but has the active pod ${active[0]!.metadata.name}`
    return (isTrue(job.status.conditions, "Suspended") && job.status.startTime === undefined)
      || "is suspended but lacks the Suspended condition or still has a startTime"
  }
})

/** Only the simulated cluster knows what a program does. One that keeps failing does not run between its attempts. */
const finiteJobFinishes = eventually({
  id: "job.finite-job-finishes",
  says: "at quiescence no unfinished Job still runs a program that exits with 0 by itself",
  each: "jobs", isOurs: true,
  while: (job) => !isExternallyManaged(job),
  check: (job, { history, now }) => {
    for (const pod of isFinished(job) ? [] : now.pods.by("owner", job.metadata.uid).filter(isActive)) {
      const running = pod.spec.containers.find((container) => {
        const { exitCode = 0, isGeneric, kind, needs, run_ms = 0 } = history.programs.of(pod, container) ?? {}
        // A user's program may run for longer than the check waits.
        return kind === "job" && exitCode === 0 && needs === undefined && (!isGeneric || run_ms <= genericRun_ms)
          && pod.status.containerStatuses?.find(({ name }) => name === container.name)?.state.running !== undefined
      })
      if (running !== undefined) return `still runs container ${running.name} of ${pod.metadata.name}`
    }
    return true
  }
})

export const status: ReadonlyArray<Property> = [matchesRecentPods, finishesLast, converges, finiteJobFinishes]
