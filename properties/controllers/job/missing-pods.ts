/**
 * A Job with too few pods eventually gets them. After a failure it may back off for 10 s, doubling with each further
 * failure up to ten minutes. A new leader has lost that state and acts sooner.
 * Source: kubernetes.io, "Jobs", pod backoff failure policy; job_controller.go MaxJobPodFailureBackOff, v1.36.
 */
import { isTrue } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { podBackOff_ms, podBackOff_ms_max } from "#model/limits/controllers/job.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { converge_ms } from "#properties/controller/converge.ts"
import { rejections } from "#properties/controller/rejections.ts"
import { Waiting } from "#properties/controller/waiting.ts"
import { indexesIn, isForeign } from "#properties/controllers/job/fields.ts"
import { type History, isChange } from "#properties/history.ts"
import type { LeadsTo, Obligation } from "#properties/property.ts"

const decided = ["Complete", "Failed", "SuccessCriteriaMet", "FailureTarget"] as const

/** The desired number of pods; 0 if the Job is not running or has another manager. */
const wantsOf = (job: Job): number => {
  const { metadata, spec, status } = job
  const isDecided = decided.some((type) => isTrue(status.conditions, type))
  if (metadata.deletionTimestamp !== undefined || spec.suspend || isDecided || isForeign(job)) return 0
  const { completedIndexes, failedIndexes, succeeded = 0 } = status
  if (spec.completions === undefined) return succeeded > 0 ? 0 : spec.parallelism
  const done = isIndexed(job) ? indexesIn(completedIndexes).length + indexesIn(failedIndexes).length : succeeded
  return Math.min(spec.parallelism, spec.completions - done)
}

export const getsItsPods: LeadsTo["make"] = (history: History) => {
  const waiting = new Waiting("job")
  const { mayBeRejected, longer_ms } = rejections(history, "job")
  /** By Job: its failed pods. */
  const failures = new Map<string, Set<string>>()
  const open = new Map<string, Obligation & { readonly failed: number }>()
  /** The Jobs whose creations were rejected at the last poll. Their deadline restarts when that ends. */
  const refused = new Set<string>()
  let last: Line | undefined
  const look = (uid: string, { at_ms, seq }: Line): number => {
    const job = history.now.jobs.get(uid)
    const pods = job === undefined ? [] : history.now.pods.by("owner", uid).filter((pod) => !isOver(pod))
    // Count terminating pods too: the Job may wait for them before it replaces them.
    if (job === undefined || mayBeRejected(job) || pods.length >= wantsOf(job)) {
      open.delete(uid)
      return 0
    }
    // Failures that the pod failure policy ignores appear in no count, but still cause a backoff.
    const all = Math.max(job.status.failed ?? 0, failures.get(uid)?.size ?? 0)
    const before = open.get(uid)
    if (before?.failed === all) return 0
    const backOff_ms = all === 0 ? 0 : Math.min(podBackOff_ms_max, podBackOff_ms * 2 ** (all - 1))
    open.set(uid, { entity: `job ${job.metadata.namespace}/${job.metadata.name}`, since_ms: at_ms, seq, failed: all,
      within_ms: converge_ms + backOff_ms })
    return before === undefined ? 1 : 0
  }
  return {
    line: (line) => {
      const { entity, event } = line
      last = line
      waiting.line(line)
      if (!isChange(event)) return 0
      if (event.resource === "jobs") return look(entity, line)
      const owner = event.resource === "pods" ? controllerOf(event.object as Pod) : undefined
      if (owner?.kind !== "Job") return 0
      if ((event.object as Pod).status.phase === "Failed") {
        const failed = failures.get(owner.uid) ?? new Set()
        failures.set(owner.uid, failed.add(entity))
      }
      return look(owner.uid, line)
    },
    open: function*() {
      for (const uid of open.keys()) {
        const job = history.now.jobs.get(uid)!
        // Other pods may have used up the quota since.
        if (mayBeRejected(job)) {
          refused.add(uid)
          continue
        }
        if (refused.delete(uid)) open.set(uid, { ...open.get(uid)!, since_ms: last!.at_ms, seq: last!.seq })
        const { failed, ...owed } = open.get(uid)!
        // The backoff counts from timestamps, so clock skew can extend it by that skew.
        if (failed > 0 && !history.calm.doClocksAgree) continue
        yield { ...owed, within_ms: owed.within_ms + waiting.longer_ms(keyOf(job)) + longer_ms(job) }
      }
    }
  }
}
