/**
 * Properties of the Job controller. They use committed objects alone, so that recorded clusters can be checked.
 * Kubernetes does not guarantee that a Job's program runs only once (91).
 *
 * The controller acts on slightly stale caches. Exemptions: another client created, deleted or released the pods, the
 * Job changed meanwhile, the leader changed, or a policy excludes failed pods from the count.
 * Source: pkg/controller/job/job_controller.go (manageJob, trackJobStatusAndRemoveFinalizers, enactJobFinished,
 * deleteJobPods), v1.36; invariants 88, 89, 90.
 */
import { isGoing } from "#model/api-server/life.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf, isNamedAfter } from "#model/controller.ts"
import { isFinished, isIndexed } from "#model/controllers/job/laws.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { batch_ms, podBackOff_ms_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { createdForExistingOwner } from "#properties/controller/dependents.ts"
import { heardByLowered, lowersWhatFailed } from "#properties/controller/expectations-lowered.ts"
import { lag_ms, lately, revisionsLately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { rejections } from "#properties/controller/rejections.ts"
import { heardByWaiting } from "#properties/controller/waiting.ts"
import { areDone } from "#properties/controllers/job/done.ts"
import { getsItsPods } from "#properties/controllers/job/missing-pods.ts"
import { endsIndexes, makesEachOnce, wrongIndex } from "#properties/controllers/job/indexes.ts"
import { countsNoneItGaveUp, givesUpTheLeast } from "#properties/controllers/job/scale-down.ts"
import { canGoAlone, isLetGo, leavesToOthers } from "#properties/controllers/job/finalizers.ts"
import { waitsAfterFailures } from "#properties/controllers/job/back-off.ts"
import { saysNews } from "#properties/controllers/job/uncounted.ts"
import { heardByPlans, plansByItsSight } from "#properties/controllers/job/sync.ts"
import {
  hasPolicy, ignoresFailures, indexesIn, isFailing, isForeign, isTracked, jobOf, uncountedOf
} from "#properties/controllers/job/fields.ts"
import { isAskedFor } from "#properties/controllers/job/observed.ts"
import { lacksOfTemplate } from "#properties/controllers/job/template.ts"
import {
  decidesAtOnce, endsForAReason, hasEnough, isDecided, isOverLimit, isSoonDecided, staysWithIt
} from "#properties/controllers/job/outcome.ts"
import { awaitsTermination, changedBeforeEnd, podChangedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import { onceShown } from "#properties/history/informed.ts"
import { committed, type History } from "#properties/history.ts"
import {
  always, eventually, kept, leadsTo, needing, ours, type Property, type Said, sometimes
} from "#properties/property.ts"

/** Invariants 88 and 89: a pod that leaves uncountedTerminatedPods is counted exactly once. */
const countsWhatLeaves = (): (line: Line) => Said => (line) => {
  const change = committed(line, "jobs")
  if (change?.type !== "object.updated" || isForeign(change.object)) return undefined
  const { object, previous } = change
  let left = 0
  const empty = (["active", "failed", "succeeded"] as const).find((as) => object.status[as] === 0)
  if (empty !== undefined) return `${object.metadata.name} has status.${empty} 0, expected the field to be omitted`
  for (const as of ["failed", "succeeded"] as const) {
    if (as === "succeeded" && isIndexed(object)) continue
    const gone = uncountedOf(previous, as).filter((uid) => !uncountedOf(object, as).includes(uid)).length
    const more = (object.status[as] ?? 0) - (previous.status[as] ?? 0)
    if (gone !== more) {
      return `${object.metadata.name} raised status.${as} by ${more}, but ${gone} pods left uncountedTerminatedPods`
    }
    left += gone
  }
  const { completedIndexes, succeeded = 0 } = object.status
  if (isIndexed(object) && succeeded !== indexesIn(completedIndexes).length) {
    return `${object.metadata.name} has status.succeeded ${succeeded}, but completedIndexes is ${completedIndexes}`
  }
  return left > 0 ? kept : undefined
}

/** Invariant 88: a pod is added to uncountedTerminatedPods only after it has terminated. */
const listsWhoEnded = ({ now }: History) => (line: Line): Said => {
  const change = committed(line, "jobs")
  if (change?.type !== "object.updated" || isForeign(change.object)) return undefined
  const { object, previous } = change
  let held = 0
  for (const as of ["failed", "succeeded"] as const) {
    for (const uid of uncountedOf(object, as)) {
      const pod = uncountedOf(previous, as).includes(uid) ? undefined : now.pods.known(uid)
      if (pod === undefined) continue
      const { metadata: { name }, status: { phase } } = pod
      // A pod that was observed terminating counts as failed, even if it then succeeds.
      const wasGoing = now.pods.versions(uid).some((one) =>
        one.object !== undefined && isGoing(one.object) && one.object.status.phase !== "Succeeded")
      const hasEnded = as === "succeeded" ? phase === "Succeeded"
        : phase === "Failed" || wasGoing || isFailing(object)
      // Deleting the Job with the Orphan policy may have removed the ownerReference since.
      const wasIts = now.pods.versions(uid).some((one) =>
        one.object !== undefined && controllerOf(one.object)?.uid === object.metadata.uid)
      if (!hasEnded || !wasIts) {
        return `${object.metadata.name} lists ${name} in uncountedTerminatedPods.${as}, but its phase is ${phase}`
      }
      held++
    }
  }
  return held > 0 ? held : undefined
}

/**
 * Invariant 88: a pod loses the finalizer only after it was listed. Removing the last finalizer may remove the pod in
 * the same write. A deleted pod counts as failed.
 */
const countsBeforeItLetsGo = (history: History) => {
  const eyes = history.part(WriteOrigins)
  /** The pods that the controller planned to delete. A duplicate created after a lost response is not counted. */
  const givenUp = new Set<string>()
  return (line: Line): Said => {
    if (line.event.type === "sync.planned") {
      if (line.entity.startsWith("job:")) for (const uid of line.event.deletes) givenUp.add(uid)
      return undefined
    }
    const change = committed(line, "pods")
    const before = change?.type === "object.updated" ? change.previous
      : change?.type === "object.deleted" ? change.object : undefined
    if (before === undefined || !isTracked(before) || !(isOver(before) || isGoing(before))
      || (change!.type === "object.updated" && isTracked(change!.object))) return undefined
    const job = jobOf(history, before)
    if (job === undefined || isFinished(job) || hasPolicy(job) || job.metadata.deletionTimestamp !== undefined
      || !eyes.areClear(line, job.metadata.uid)) return undefined
    const versions = [...lately(history.now.jobs, job.metadata.uid, line.at_ms)].filter((one) => one !== undefined)
    // A surplus pod is not counted.
    const isSteady = versions.every(({ spec }) => spec.parallelism === job.spec.parallelism
      && spec.suspend === job.spec.suspend && spec.completions === job.spec.completions)
    // Neither is a pod whose index is now out of range, however late it finishes.
    if (!isSteady || job.spec.suspend === true || !isAskedFor(job, before)) return undefined
    const { annotations = {}, name, uid } = before.metadata
    // A pod that still runs when the Job succeeds or deletes it is released uncounted, and may finish meanwhile.
    const mayHaveRun = [...lately(history.now.pods, uid, line.at_ms)].some((one) => one !== undefined && !isOver(one))
    if (mayHaveRun && (givenUp.has(uid) || isTrue(job.status.conditions, "SuccessCriteriaMet"))) return undefined
    const index = annotations["batch.kubernetes.io/job-completion-index"]
    const isCounted = versions.some((one) => uncountedOf(one, "failed").includes(uid)
      || uncountedOf(one, "succeeded").includes(uid)
      || (index !== undefined && indexesIn(one.status.completedIndexes).includes(Number(index))))
    return isCounted ? kept
      : `${name} (${before.status.phase}) lost its finalizer, but ${job.metadata.name} never listed it`
  }
}

const mostOf = ({ spec, status }: Job): number => {
  const { completions, parallelism = 1 } = spec
  return completions === undefined ? parallelism
    : Math.min(parallelism, Math.max(0, completions - (status.succeeded ?? 0)))
}
/**
 * A Job has no more active pods than some recent version of it requests.
 * Exemption: a creation whose outcome is unknown.
 */
const makesNoneTooMany = (history: History) => {
  const eyes = history.part(WriteOrigins)
  /** By key: when a creation last had an unknown outcome. */
  const unsure = new Map<string, number>()
  return (line: Line): Said => {
    const { at_ms, entity, event } = line
    if (event.type === "sync.failed") {
      if (event.verb === "create" && event.reason === "unknown") unsure.set(entity, at_ms)
      return undefined
    }
    const change = committed(line, "pods")
    const job = change?.type === "object.created" ? jobOf(history, change.object) : undefined
    if (job === undefined || !eyes.areClear(line, job.metadata.uid)) return undefined
    if (at_ms - (unsure.get(`job:${keyOf(job)}`) ?? -Infinity) < lag_ms) return undefined
    const active = history.now.pods.by("owner", job.metadata.uid).filter(isActive).length
    const most = Math.max(...[...lately(history.now.jobs, job.metadata.uid, line.at_ms)]
      .map((one) => one === undefined || one.spec.suspend === true || isFinished(one) ? 0 : mostOf(one)))
    return active <= most ? kept
      : `${change!.object.metadata.name} is active pod ${active} of ${job.metadata.name}, expected at most ${most}`
  }
}

/**
 * True if the status has no active pods while a back-off may delay a missing one. Kubernetes then reports none,
 * whatever their number (manageJob returns 0).
 */
const isZeroInBackOff = (job: Job, active: number): boolean => (job.status.active ?? 0) === 0 && active < mostOf(job)
  && ((job.status.failed ?? 0) + uncountedOf(job, "failed").length > 0 || hasPolicy(job))

/** status.active may include pods that the sync has just created. */
const isActiveSaid = (said: number, there: number, most: number): boolean =>
  said >= there && said <= Math.max(there, most)

/** Unless the controller is deleting pods, active, ready and terminating match the pods at one recent revision. */
const saysWhatWas = (history: History) => {
  const eyes = history.part(WriteOrigins)
  /** By key: when it last planned deletions. A surplus pod may be removed at once and still count as terminating. */
  const gaveUp = new Map<string, number>()
  return (line: Line): Said => {
    if (line.event.type === "sync.planned") {
      return void (line.event.deletes.length > 0 && gaveUp.set(line.entity, line.at_ms))
    }
    const change = committed(line, "jobs")
    if (change?.type !== "object.updated" || isForeign(change.object) || !eyes.areClear(line, line.entity)) {
      return undefined
    }
    const { object: { metadata: { name }, spec, status }, previous } = change
    const gaveUp_ms = gaveUp.get(`job:${keyOf(change.object)}`) ?? -Infinity
    const versions = [...lately(history.now.jobs, line.entity, line.at_ms)]
    const isDeleting = line.at_ms - gaveUp_ms < lag_ms || versions.some((one) => one !== undefined
      && (one.spec.suspend === true || one.spec.parallelism !== spec.parallelism || isFailing(one) || isFinished(one)
        || isTrue(one.status.conditions, "SuccessCriteriaMet")))
    const isNew = (["active", "ready", "terminating"] as const)
      .some((field) => status[field] !== previous.status[field])
    if (isDeleting || !isNew) return undefined
    for (const revision of revisionsLately(history, "pods", line)) {
      const pods = history.at(revision).pods.by("owner", line.entity)
      const active = pods.filter(isActive)
      const ending = pods.filter((pod) => !isActive(pod) && !isOver(pod))
      if ((isActiveSaid(status.active ?? 0, active.length, mostOf(previous))
        || isZeroInBackOff(change.object, active.length))
        && (status.ready ?? 0) === active.filter(isReady).length && (status.terminating ?? 0) === ending.length) {
        return kept
      }
    }
    return `${name} reports ${status.active} active, ${status.ready} ready and ${status.terminating} terminating, `
      + "matching no recent state of its pods"
  }
}

/** Invariant 90: a Job finishes only after all its pods have terminated. */
const endsWhenAllEnded = (history: History) => {
  const eyes = history.part(WriteOrigins)
  const { pods } = history.now
  return (line: Line): Said => {
    const change = committed(line, "jobs")
    if (change?.type !== "object.updated" || !isFinished(change.object) || isFinished(change.previous)
      || isForeign(change.object)) return undefined
    const left = pods.by("owner", line.entity).find((pod) =>
      !isOver(pod) && line.at_ms - (pods.first(pod.metadata.uid)?.at_ms ?? line.at_ms) > lag_ms)
    if (left === undefined) return kept
    // The controller may not have observed a pod that was created late.
    return !eyes.areClear(line, line.entity) ? undefined
      : `${change.object.metadata.name} finished before its pod ${left.metadata.name} terminated`
  }
}

const wrongPod = (owner: unknown, object: unknown, line: Line, history: History): string | undefined => {
  const [job, pod] = [owner as Job, object as Pod]
  const { labels = {}, name } = pod.metadata
  if (!isIndexed(job) && !isNamedAfter(job, pod)) return `${name} is not named after its Job`
  if (!isTracked(pod)) return `${name} lacks the job-tracking finalizer`
  const isLabelled = labels["batch.kubernetes.io/controller-uid"] === job.metadata.uid
    && labels["batch.kubernetes.io/job-name"] === job.metadata.name
  return isLabelled ? wrongIndex(job, pod) ?? lacksOfTemplate(job, pod, line, history)
    : `${name} is labelled as another Job's`
}

/**
 * Suspending the Job cleared its startTime, without which it cannot finish, so the status is rejected until it is
 * resumed. Only a Job with zero completions is exempt (kubernetes/kubernetes#132144; see
 * RejectFinishedJobWithoutStartTime in pkg/registry/batch/job/strategy.go, v1.36).
 */
const isRefusedItsEnd = ({ spec, status }: Job): boolean =>
  spec.suspend === true && spec.completions !== 0 && status.startTime === undefined

/**
 * A Job cannot complete before its startTime. If the controller's clock is an hour behind the one that set startTime,
 * the status is rejected for that long (RejectCompletionTimeBeforeStartTime).
 */
const isTooEarly = ({ calm }: History, { status }: Job): boolean =>
  !calm.doClocksAgree && isTrue(status.conditions, "SuccessCriteriaMet")

/** A Job may have too few pods during the backoff after a failure. */
const wrongAtRest = (history: History, job: Job, mayBeRejected: boolean): string | undefined => {
  const { now } = history
  const { spec, status } = job
  const pods = now.pods.by("owner", job.metadata.uid)
  const active = pods.filter(isActive)
  const { active: said = 0, failed = 0, ready = 0, succeeded = 0 } = status
  if (isFinished(job)) {
    // A creation without a response may commit late, and the controller does not sync a finished Job (syncJob).
    const over_ms = now.jobs.versions(job.metadata.uid)
      .find((version) => version.object !== undefined && isFinished(version.object))!.at_ms
    const left = active.find(({ metadata: { uid } }) => (now.pods.first(uid)?.at_ms ?? 0) < over_ms - lag_ms)
    if (left !== undefined) return `is finished but has the active pod ${left.metadata.name}`
    // The completions of an elastic Job may be raised after its outcome is decided.
    const { object, revision } = now.jobs.versions(job.metadata.uid)
      .find((version) => version.object !== undefined && isDecided(version.object))!
    const { completions } = object!.spec
    return isTrue(status.conditions, "Complete") && spec.successPolicy === undefined && completions !== undefined
      && succeeded < completions && !hasEnough(object!, history.at(revision).pods.by("owner", job.metadata.uid))
      ? `is Complete with ${succeeded} of ${completions} completions` : undefined
  }
  if (isDecided(job) && pods.every(isOver)) {
    return isRefusedItsEnd(job) || isTooEarly(history, job) ? undefined
      : "has an interim condition and no running pods, but is neither Complete nor Failed"
  }
  if (spec.suspend === true) {
    return active.length > 0 ? `is suspended but has the active pod ${active[0]!.metadata.name}`
      : isTrue(status.conditions, "Suspended") && status.startTime === undefined ? undefined
        : "is suspended but lacks the Suspended condition or still has a startTime"
  }
  if (isTrue(status.conditions, "Suspended")) return "has the Suspended condition but is not suspended"
  if (status.startTime === undefined) return "has no startTime"
  // During a back-off Kubernetes' status has no active pods, and is rejected if one is ready.
  const mayBeStale = history.end_ms !== undefined && active.length < mostOf(job)
    && podChangedBeforeEnd(history, "owner", job.metadata.uid, podBackOff_ms_max + reaction_ms)
    && (failed > 0 || pods.some((pod) => pod.status.phase === "Failed"))
  if (said !== active.length && !mayBeStale) return `has status.active ${said}, expected ${active.length}`
  const up = active.filter(isReady).length
  if (ready !== up && !mayBeStale) return `has status.ready ${ready}, expected ${up}`
  if (isOverLimit(job, active)) return "has exceeded its backoffLimit but has not failed"
  const wants = spec.completions === undefined && succeeded > 0 ? active.length : mostOf(job)
  // Ignored failures appear in no count, and per-index failures only once the pod is replaced. Their backoffs count
  // from timestamps, which may come from a clock that is far ahead.
  const isUnsaid = ignoresFailures(job) || spec.backoffLimitPerIndex !== undefined
  const mayLack = mayBeRejected || failed > 0 || uncountedOf(job, "failed").length > 0
    || (isUnsaid && !history.calm.doClocksAgree)
    || (isUnsaid && podChangedBeforeEnd(history, "owner", job.metadata.uid, podBackOff_ms_max + reaction_ms))
    || (spec.podReplacementPolicy === "Failed" && awaitsTermination(history, job.metadata.uid))
  return active.length === wants || (mayLack && active.length < wants) ? undefined
    : `has ${active.length} active pods, expected ${wants}`
}
const isTrueAtRest = (history: History) => {
  const { mayBeRejected } = rejections(history)
  return {
    holds: (): Said => {
      let held = 0
      for (const job of history.now.jobs.all()) {
        if (job.metadata.deletionTimestamp !== undefined || isForeign(job)) continue
        // The controller batches the changes of a Job and its pods before it syncs.
        if (podChangedBeforeEnd(history, "owner", job.metadata.uid, 2 * batch_ms)
          || changedBeforeEnd(history, history.now.jobs, job.metadata.uid, 2 * batch_ms)) continue
        const wrong = wrongAtRest(history, job, mayBeRejected(job))
        if (wrong !== undefined) return `${job.metadata.namespace}/${job.metadata.name} ${wrong}`
        held++
      }
      return held
    }
  }
}

const ofPods = ["jobs", "pods", "leases", "times"] as const
export const properties: ReadonlyArray<Property> = [
  needing(["jobs", "pods", "times"], always("job.pod-has-owner-and-finalizer",
    "a Job's pod is created for an existing Job and has the job-tracking finalizer",
    [81, 88], createdForExistingOwner("jobs", "pods", wrongPod), ["pods.created"])),
  needing(ofPods, always("job.no-excess-active-pods",
    "the Job controller creates no more active pods than the Job requests", [], makesNoneTooMany,
    ["pods.created", "sync.failed"])),
  needing(["jobs", "pods"], always("job.uncounted-pod-terminal",
    "a pod is added to a Job's uncountedTerminatedPods only after it has terminated", [88], listsWhoEnded,
    ["jobs.updated"])),
  needing(ofPods, always("job.finalizer-removed-after-recording",
    "a terminated pod loses the job-tracking finalizer only after it was listed in uncountedTerminatedPods", [88],
    countsBeforeItLetsGo, ["pods.updated", "pods.deleted", "sync.planned"])),
  needing(ofPods, always("job.status-matches-recent-pods",
    "a Job's active, ready and terminating counts match its pods at some recent revision", [],
    saysWhatWas, ["jobs.updated", "sync.planned"])),
  always("job.pod-counted-once", "a pod that leaves a Job's uncountedTerminatedPods is counted exactly once",
    [88, 89], countsWhatLeaves, ["jobs.updated"]),
  needing(["jobs", "pods", "times"], always("job.finished-only-without-pods",
    "a Job becomes Complete or Failed only after all its pods have terminated", [90],
    endsWhenAllEnded, ["jobs.updated"])),
  needing(ofPods, always("job.one-pod-per-index",
    "an index of an Indexed Job has one pod at a time, annotated with the index's failure count", [],
    makesEachOnce, ["pods.created", "sync.failed"])),
  needing(ofPods, always("job.index-outcome-matches-pods",
    "an index of an Indexed Job is completed or failed only if its pods ended that way", [], endsIndexes,
    ["jobs.updated"])),
  needing(["jobs", "pods", "times"], always("job.outcome-justified",
    "a Job succeeds or fails only for a reason that is true", [90], endsForAReason, ["jobs.updated"])),
  always("job.final-condition-matches-interim",
    "a Job's conditions have Kubernetes' wording, and its final condition repeats the interim condition's reason",
    [90], () => staysWithIt, ["jobs.updated"]),
  needing(["jobs", "pods"], always("job.outcome-written-with-counts",
    "the status write whose counts decide a Job's outcome also sets the outcome's condition", [90],
    decidesAtOnce, ["jobs.updated", ...heardByWaiting])),
  needing(ofPods, always("job.backoff-respected",
    "after a pod failure the Job controller waits for the backoff before it creates more pods", [], waitsAfterFailures,
    ["pods.created", "jobs.", "sync.wrote"])),
  always("job.sync-matches-cache",
    "a Job's sync creates and deletes the pods, and reports the counts, that its informer caches call for", [],
    plansByItsSight, heardByPlans),
  always("job.expectations-lowered-correctly",
    "a Job's expectations are lowered by failed writes and by changes that the informer observes", [80],
    lowersWhatFailed({ of: "jobs", owns: "pods", queue: "job" }), heardByLowered),
  always("job.no-redundant-status-write",
    "the Job controller writes a status only if it is valid and differs from the current one",
    [], saysNews, ["sync.wrote", "sync.failed"]),
  always("job.managed-by-respected", "the Job controller ignores a Job whose managedBy names another controller",
    [], leavesToOthers, ["sync.began"]),
  always("job.scale-down-order", "a Job with too many pods deletes the least advanced pods first",
    [], givesUpTheLeast, ["sync.planned"]),
  always("job.deleted-pod-not-counted-failed",
    "a pod that the controller deletes from a running Job is not counted as failed", [], countsNoneItGaveUp,
    ["sync.wrote", ...heardByWaiting]),
  needing(["jobs", "times"], leadsTo("job.outcome-reported",
    "a Job that meets a success or failure criterion eventually reports it", [90],
    onceShown(["jobs", "pods"], isSoonDecided), ["jobs.", ...heardByWaiting])),
  needing(["jobs", "pods", "times"], leadsTo("job.orphan-finalizer-removed",
    "a pod that no Job will count eventually loses the job-tracking finalizer", [88],
    onceShown(["jobs", "pods"], canGoAlone), ["pods."])),
  needing(["jobs", "pods", "times"], leadsTo("job.terminal-pod-counted",
    "a Job's terminated pod is eventually counted and loses the job-tracking finalizer", [88],
    onceShown(["jobs", "pods"], isLetGo), ["pods.", "jobs.deleted", "object.seen"])),
  needing(["jobs", "pods", "times"], leadsTo("job.missing-pods-created",
    "a Job with too few pods eventually gets them once its backoff has passed",
    [79], getsItsPods, ["pods.", "jobs.", ...heardByWaiting])),
  needing(["jobs", "pods", "times"], eventually("job.converges",
    "at quiescence a Job's status is correct and the Job has the pods that it requests",
    [90], isTrueAtRest, ["jobs."])),
  ours(eventually("job.finite-job-finishes", "at quiescence no Job is still waiting for a program that exits by itself",
    [], areDone, ["jobs."]))
]

export const situations: ReadonlyArray<Property> = [
  sometimes("job.completed", "a Job completes", () => (line) => {
    const change = committed(line, "jobs")
    return change?.type === "object.updated" && isTrue(change.object.status.conditions, "Complete")
  }, ["jobs.updated"]),
  sometimes("job.failed", "a Job fails", () => (line) => {
    const change = committed(line, "jobs")
    return change?.type === "object.updated" && isTrue(change.object.status.conditions, "Failed")
  }, ["jobs.updated"]),
  sometimes("job.uncounted-pods-recorded", "a Job lists pods in uncountedTerminatedPods", () => (line) => {
    const change = committed(line, "jobs")
    return change !== undefined && uncountedOf(change.object, "succeeded").length > 1
  }, ["jobs.updated"])
]
