/**
 * Properties of the Job controller. Its rules are in model/controllers/job/, and each property here names the
 * conditions or the work that it checks. Kubernetes does not guarantee that a Job's program runs only once (91).
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { censusOf, missingPods } from "#model/controllers/job/census.ts"
import { nextCreation_ms } from "#model/controllers/job/due.ts"
import { isFinished, isIndexed, type Job } from "#model/controllers/job/laws.ts"
import { decidedOutcome, recordedOutcome } from "#model/controllers/job/outcome.ts"
import { isExternallyManaged, uncountedOf } from "#model/controllers/job/pods.ts"
import type { Write } from "#model/controllers/job/view.ts"
import { genericRun_ms } from "#model/limits/container-runtime.ts"
import { isActive } from "#model/pod/phase.ts"
import { changesStatus } from "#properties/kubernetes/cluster/idle-writes.ts"
import { expectationsLowered } from "#properties/kubernetes/controller/expectations-lowered.ts"
import { jobController } from "#properties/kubernetes/controllers/job/component.ts"
import { orphanFinalizerRemoved } from "#properties/kubernetes/controllers/job/orphans.ts"
import { eventually, type Invariants, type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { allowed, type Conditions, prompt, settled } from "#properties/framework/specification/checks.ts"
import { guarantee } from "#properties/framework/specification/guarantee.ts"
import { toCreation } from "#properties/framework/obstacles/creation.ts"

const hasOutcome = (_: Job, write: Write): boolean =>
  write.type === "status.written" && recordedOutcome(write.owner) !== undefined
const finishes = (_: Job, write: Write): boolean => write.type === "status.written" && isFinished(write.owner)
const hasFailures = (job: Job): boolean => (job.status.failed ?? 0) + uncountedOf(job, "failed").length > 0
const listsPods = (_: Job, write: Write): boolean =>
  write.type === "status.written" && Object.keys(write.previous.status.uncountedTerminatedPods ?? {}).length > 0

/** The situations that these properties are about. Another write does not count as a case of them. */
const premises: Readonly<Record<string, (job: Job, write: Write) => boolean>> = {
  "backoff-respected": hasFailures,
  "one-pod-per-index": isIndexed,
  "index-outcome-matches-pods": isIndexed,
  "pod-counted-once": listsPods,
  "uncounted-pod-terminal": listsPods,
  "outcome-justified": hasOutcome,
  "outcome-written-with-counts": hasOutcome,
  "finished-only-without-pods": finishes,
  "final-condition-matches-interim": finishes,
  "scale-down-order": (job, { type }) => type === "pod.deleted" && recordedOutcome(job) === undefined
}

const rule = (id: string, says: string, invariants: Invariants, conditions: Conditions<Write>): Property =>
  allowed(jobController, { id: `job.${id}`, says, invariants, conditions, counts: premises[id] })

const writesAreAllowed: ReadonlyArray<Property> = [
  rule("no-excess-active-pods", "the Job controller creates no more active pods than the Job requests", [80], {
    "pod.created": ["isMissing", "isWithinBurst", "meetsExpectations", "isAllowedInState"]
  }),
  rule(
    "pod-has-owner-and-finalizer",
    "a Job's pod is created for an existing Job, matches its template and has the job-tracking finalizer",
    [81, 88],
    { "pod.created": ["hasSubject", "refersToOwner", "followsTemplate"] }
  ),
  rule(
    "backoff-respected",
    "after a pod failure the Job controller waits for the backoff before it creates more pods",
    [],
    {
      "pod.created": ["isAfterBackOff"]
    }
  ),
  rule(
    "one-pod-per-index",
    "an unfinished index of an Indexed Job gets one pod at a time, with the index's failure count and backoff",
    [],
    { "pod.created": ["hasPendingIndex", "carriesIndexFailures", "isAfterBackOff"] }
  ),
  rule("deletes-only-surplus-pods", "a Job deletes a pod only if it has more than it wants, or has an outcome", [], {
    "pod.deleted": ["hasSubject", "isAllowedInState", "isSurplus", "isActive", "meetsExpectations", "ranksFirst"],
    "finalizer.removed": ["isSurplus", "meetsExpectations"]
  }),
  rule("scale-down-order", "a Job with too many pods deletes the least advanced pods first", [], {
    "pod.deleted": ["ranksFirst"],
    "finalizer.removed": ["ranksFirst"]
  }),
  rule(
    "deleted-pod-not-counted-failed",
    "the controller removes the job-tracking finalizer before it deletes a pod of a running Job",
    [],
    { "pod.deleted": ["isUntracked"] }
  ),
  rule("claims-follow-selector", "a Job adopts only the orphans that it selects, and releases only other pods", [81], {
    "pod.adopted": "all",
    "pod.released": "all"
  }),
  rule("pod-counted-once", "a pod that leaves a Job's uncountedTerminatedPods is counted exactly once", [88, 89], {
    "status.written": ["countsDelistedPods", "delistsUntrackedPods", "listsEveryFinishedPod"]
  }),
  rule(
    "uncounted-pod-terminal",
    "a pod enters uncountedTerminatedPods only if it has finished or is terminating, or its Job is failing",
    [88],
    { "status.written": ["listsOnlyFinishedPods"] }
  ),
  rule(
    "finalizer-removed-after-recording",
    "a finished or terminating pod loses the job-tracking finalizer only after its Job's status has recorded it",
    [88],
    { "finalizer.removed": ["isDone", "isRecorded"] }
  ),
  rule("status-matches-recent-pods", "a Job's active, ready and terminating counts match its pods", [], {
    "status.written": ["countsPods"]
  }),
  rule(
    "index-outcome-matches-pods",
    "an index of an Indexed Job is completed or failed only if its pods ended that way",
    [],
    {
      "status.written": ["reportsIndexes"]
    }
  ),
  rule("outcome-justified", "a Job succeeds or fails only for a reason that is true", [90], {
    "status.written": ["hasTrueOutcome"]
  }),
  rule(
    "outcome-written-with-counts",
    "the status write whose counts decide a Job's outcome also sets the outcome's condition",
    [90],
    { "status.written": ["reportsOutcome"] }
  ),
  rule("finished-only-without-pods", "a Job becomes Complete or Failed only after all its pods have terminated", [90], {
    "status.written": ["finishesLast"]
  }),
  rule(
    "final-condition-matches-interim",
    "a Job's conditions have Kubernetes' wording, and its final condition repeats the interim condition's reason",
    [90],
    { "status.written": ["hasKubernetesWording", "followsSuspension"] }
  ),
  rule(
    "managed-by-respected",
    "the Job controller ignores a Job that is finished, or that another controller manages",
    [],
    {
      "pod.created": ["isAllowedInState"],
      "finalizer.removed": ["isAllowedInState"],
      "status.written": ["isAllowedInState"]
    }
  ),
  allowed(jobController, {
    id: "job.sync-matches-cache",
    says: "every write in a sync of a Job follows from the controller's informer caches",
    needs: ["informers"],
    conditions: {
      "pod.created": "all",
      "pod.deleted": "all",
      "finalizer.removed": "all",
      "status.written": "all",
      "other.written": "all"
    }
  })
]

const workIsPrompt: ReadonlyArray<Property> = [
  prompt(jobController, {
    id: "job.pods-managed-promptly",
    says: "the Job controller creates, deletes, adopts and releases a Job's pods within seconds of when that is due",
    invariants: [79],
    work: { creation: "pod.created", deletion: "pod.deleted", adoption: "pod.adopted", release: "pod.released" }
  }),
  prompt(jobController, {
    id: "job.outcome-reported",
    says: "a Job that meets a success or failure criterion reports that within seconds",
    invariants: [90],
    work: { outcome: "status.written", end: "status.written" }
  }),
  prompt(jobController, {
    id: "job.status-updated-promptly",
    says: "a Job's status follows its pods and spec.suspend within seconds",
    work: { status: "status.written", suspension: "status.written" }
  }),
  prompt(jobController, {
    id: "job.terminal-pod-counted",
    says: "a Job's terminated pod loses the job-tracking finalizer within seconds",
    invariants: [88],
    work: { tracking: "finalizer.removed" }
  })
]

const missingPodsCreated = guarantee({
  id: "job.missing-pods-created",
  says: "a Job with too few pods eventually gets them once its backoff has passed",
  invariants: [79],
  by: jobController,
  lacks: (view) => {
    const job = view.cached.owner
    const isRunning = !isExternallyManaged(job) && !hasDeletionTimestamp(job) && !decidedOutcome(view.cached, 0)
    const { active, wanted } = censusOf(view)
    return isRunning && missingPods(view) > 0 ? `it has ${active.length} active pods, and wants ${wanted}` : undefined
  },
  write: "pod.created",
  step: "creation",
  unless: toCreation,
  from_ms: nextCreation_ms,
  within_ms: 60_000
})

/** Only the simulated cluster knows what a program does. One that keeps failing does not run between its attempts. */
const finiteJobFinishes = eventually({
  id: "job.finite-job-finishes",
  says: "at quiescence no unfinished Job still runs a program that exits with 0 by itself",
  each: "jobs",
  isOurs: true,
  while: (job) => !isExternallyManaged(job),
  check: (job, { history, now }) => {
    for (const pod of isFinished(job) ? [] : now.pods.by("owner", job.metadata.uid).filter(isActive)) {
      const running = pod.spec.containers.find((container) => {
        const { exitCode = 0, isGeneric, kind, needs, run_ms = 0 } = history.programs.of(pod, container) ?? {}
        // A user's program may run for longer than the check waits.
        const isFinite =
          kind === "job" && exitCode === 0 && needs === undefined && (!isGeneric || run_ms <= genericRun_ms)
        return isFinite && pod.status.containerStatuses?.find(({ name }) => name === container.name)?.state.running
      })
      if (running !== undefined) return `still runs container ${running.name} of ${pod.metadata.name}`
    }
    return true
  }
})

export const properties: ReadonlyArray<Property> = sharing({ releasedBy: ["jobs/status"] }, [
  ...writesAreAllowed,
  ...workIsPrompt,
  missingPodsCreated,
  orphanFinalizerRemoved,
  settled(jobController, {
    id: "job.converges",
    says: "at quiescence a Job's status is correct and the Job has the pods that it requests",
    invariants: [90]
  }),
  changesStatus("job.no-redundant-status-write", "the Job controller writes a status only to change it", "jobs"),
  finiteJobFinishes,
  expectationsLowered({ component: "job", name: "a Job", of: "jobs", owns: "pods", queue: "job" })
])

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "job.completed",
    says: "a Job completes",
    each: "jobs.updated",
    while: (job) => isTrue(job.status.conditions, "Complete")
  }),
  sometimes({
    id: "job.failed",
    says: "a Job fails",
    each: "jobs.updated",
    while: (job) => isTrue(job.status.conditions, "Failed")
  }),
  sometimes({
    id: "job.uncounted-pods-recorded",
    says: "a Job lists more than one succeeded pod in uncountedTerminatedPods",
    each: "jobs.updated",
    while: (job) => uncountedOf(job, "succeeded").length > 1
  })
]
