/**
 * While a backoff delays a missing pod, Kubernetes computes a status without active pods. The API server rejects that
 * status if a pod is ready.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { keyOf } from "#model/kinds.ts"
import { podBackOff_ms_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { hasOutcomeCondition, isRunningJob, mostActive } from "#properties/known-defects/causes/jobs.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const hasFailures = ({ status }: Job): boolean =>
  (status.failed ?? 0) + (status.uncountedTerminatedPods?.failed?.length ?? 0) > 0

/** True if one of the Job's pods failed or was deleted so recently that its backoff may delay a missing pod. */
const isInBackOff = ({ at_ms, now: { pods }, origins }: History, job: Job): boolean => {
  const hasPolicy = job.spec.podFailurePolicy !== undefined || job.spec.backoffLimitPerIndex !== undefined
  const { uid } = job.metadata
  if (!hasFailures(job) && !hasPolicy && pods.by("owner", uid).every(isActive)) return false
  const since_ms = at_ms - podBackOff_ms_max - sync_ms
  // Such a pod may have been removed before the recording began.
  if ((origins.seen_ms(uid) ?? -Infinity) >= since_ms) return true
  return [...pods.changedBy("owner", uid, since_ms)]
    .flatMap((pod) => pods.known(pod) ?? [])
    .some((pod) => pod.status.phase === "Failed" || hasDeletionTimestamp(pod))
}

/** True if the Job recently lacked a pod while it had others, and the status has the other counts of that moment. */
const wasShort = (history: History, job: Job, revision: number): boolean => {
  const { uid } = job.metadata
  const { ready = 0, terminating = 0 } = job.status
  const since_ms = history.at_ms - sync_ms
  const revisions = [...history.now.pods.changedBy("owner", uid, since_ms)]
    .flatMap((pod) => history.now.pods.versions(pod))
    .filter((version) => version.at_ms >= since_ms)
    .flatMap((version) => [version.revision, version.revision - 1])
  return [revision, ...revisions].some((recent) => {
    const pods = history.at(recent).pods.by("owner", uid)
    const active = pods.filter(isActive)
    const leaving = pods.filter((pod) => !isActive(pod) && !isOver(pod))
    const isShort = active.length > 0 && active.length < mostActive(job)
    return isShort && ready === active.filter(isReady).length && terminating === leaving.length
  })
}

/** True if a backoff may delay a missing pod now, while the Job has others that its status must count. */
const delaysMissingPod = (history: History, job: Job): boolean => {
  const active = history.now.pods.by("owner", job.metadata.uid).filter(isActive).length
  return isRunningJob(job) && active > 0 && active < mostActive(job) && isInBackOff(history, job)
}

/** True if the status without active pods is stored, or the API server may have rejected it. */
const mayHaveReportedNone = ({ now, requests }: History, job: Job): boolean => {
  if ((job.status.active ?? 0) === 0) return true
  const pods = now.pods.by("owner", job.metadata.uid)
  // A recording does not show rejections.
  if (!requests.hasFaults) return pods.some((pod) => isActive(pod) && isReady(pod))
  return requests.statusRejected_ms("jobs", keyOf(job)) > -Infinity
}

const cause = (finding: Finding, history: History): boolean => {
  const job = objectOf(finding, history, "jobs")
  // A Job with an outcome creates no pods, so no backoff delays one.
  if (job === undefined || hasOutcomeCondition(job)) return false
  const write = finding.line && committed(finding.line, "jobs")
  if (write === undefined) return delaysMissingPod(history, job) && mayHaveReportedNone(history, job)
  return (job.status.active ?? 0) === 0 && wasShort(history, job, write.revision) && isInBackOff(history, job)
}

export const noActivePodsInBackOff: KnownDefect = {
  name: "no-active-pods-in-backoff",
  says: "a Job reports no active pods while a backoff delays a missing one",
  requires: "A pod is missing, one failed within the longest backoff, and a status without active pods was sent",
  source: "pkg/controller/job/job_controller.go manageJob",
  upstream: "kubernetes/kubernetes#139428, fixed by kubernetes/kubernetes#139457",
  fixedIn: "1.37",
  scenario: "examples/known-defects/no-active-pods-in-backoff.scenario.yaml",
  isSimulated: false,
  components: ["job-controller"],
  breaks: [
    "job.status-matches-recent-pods",
    "job.status-updated-promptly",
    "job.terminal-pod-counted",
    "job.converges"
  ],
  cause
}
