/**
 * After a failure a Job backs off before it creates more pods: 10 s from the end of the last observed failure, doubling
 * with each further one.
 *
 * Exemptions: a success since then; a new leader, which has lost that state; a failure whose status write got no
 * response; and backoffLimitPerIndex, which has its own backoff.
 * Source: kubernetes.io, "Jobs", section "Pod backoff failure policy"; pkg/controller/job/backoff_utils.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { staleSync } from "#properties/controller/staleness.ts"
import { backOffAfter_ms } from "#properties/controllers/job/back-off-record.ts"
import { jobOf, uncountedOf } from "#properties/controllers/job/fields.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { sync_ms } from "#properties/history/bounds.ts"
import { committed, type History } from "#properties/history.ts"
import { always, satisfied, needing, type MonitorResult } from "#properties/property.ts"

/** The current leader has observed the failures in this period, or `staleSync` reports the leader change. */
const failureMemory_ms = requestTimeout_ms - sync_ms
const timestampTolerance_ms = 1_000 // Whole seconds.

/**
 * When the pod finished, in simulated time; undefined if a container may still be running. A deleted pod counts as
 * failed from its deletion or from when it became unready, before it terminates (getFinishedTime).
 */
const endOf_ms = ({ metadata, status: { containerStatuses = [] } }: Pod, epoch_ms: number): number | undefined => {
  if (metadata.deletionTimestamp !== undefined) return undefined
  const ends = containerStatuses.map(({ state }) => state?.terminated?.finishedAt ?? undefined)
  return ends.length === 0 || ends.includes(undefined) ? undefined
    : Math.max(...ends.map((end) => millisOf(end!))) - epoch_ms
}

const monitor = (history: History) => {
  /** By Job: the pods that the controller is known to have listed as failed, and the latest batch of them. */
  const listed = new Map<string, { readonly all: Set<string>; last: ReadonlyArray<string> }>()
  const record = (job: string, fresh: ReadonlyArray<string>): void => {
    const failures = listed.get(job) ?? { all: new Set(), last: [] }
    for (const uid of fresh) failures.all.add(uid)
    failures.last = fresh
    listed.set(job, failures)
  }
  const seenUids = new Set<string>()
  /** By Job: the pods listed last. The controller counts them for backoff only if that write gets a response. */
  const unconfirmed = new Map<string, { readonly revision: number; readonly fresh: ReadonlyArray<string> }>()
  /** False for recordings, which do not show the responses that controllers receive. */
  let hasResponses = false
  return (line: Line): MonitorResult => {
    const { at_ms, entity, event } = line
    if (event.type === "sync.wrote") {
      hasResponses = true
      const last = event.resource === "jobs" ? unconfirmed.get(event.uid) : undefined
      if (last !== undefined && last.revision === event.revision) record(event.uid, last.fresh)
      return undefined
    }
    const written = committed(line, "jobs")
    if (written !== undefined) {
      const fresh = uncountedOf(written.object, "failed").filter((uid) => !seenUids.has(uid))
      if (fresh.length === 0) return undefined
      for (const uid of fresh) seenUids.add(uid)
      if (hasResponses) unconfirmed.set(entity, { revision: written.revision, fresh })
      else record(entity, fresh)
      return undefined
    }
    const change = committed(line, "pods")
    const job = change?.type === "object.created" ? jobOf(history, change.object) : undefined
    const failures = job === undefined ? undefined : listed.get(job.metadata.uid)
    if (job === undefined || failures === undefined || job.spec.backoffLimitPerIndex !== undefined) return undefined
    const pods = history.now.pods.by("owner", job.metadata.uid)
    const ends = pods.filter(({ metadata, status }) => status.phase === "Failed" && failures.all.has(metadata.uid))
      .map((pod) => endOf_ms(pod, history.epoch_ms) ?? -Infinity).filter((end_ms) => at_ms - end_ms < failureMemory_ms)
    // A succeeded pod may have been deleted, so check the status too.
    const hasSucceeded = (job.status.succeeded ?? 0) + uncountedOf(job, "succeeded").length > 0
      || pods.some(({ status }) => status.phase === "Succeeded")
    if (ends.length === 0 || hasSucceeded) return undefined
    const last = pods.filter(({ metadata }) => failures.last.includes(metadata.uid))
      .map((pod) => endOf_ms(pod, history.epoch_ms))
    const waited_ms = at_ms - Math.max(...last.map((end_ms) => end_ms ?? -Infinity))
    return waited_ms + timestampTolerance_ms >= backOffAfter_ms(ends.length) ? satisfied
      : !history.faultFree.doClocksAgree
      ? clockSkew
      : staleSync(history, line, job.metadata.uid) ?? `Pod ${keyOf(change!.object)} was created ${waited_ms} ms after `
        + `failure ${ends.length} of its Job, expected a backoff of ${backOffAfter_ms(ends.length)} ms`
  }
}

export const backOffRespected = needing(["jobs", "pods", "leases", "times"], always("job.backoff-respected",
  "after a pod failure the Job controller waits for the backoff before it creates more pods", [], monitor,
  ["pods.created", "jobs.", "sync.wrote"], {
    trust: { taken: "its status write, which its client must confirm; that its sync is over 10 s old, which ends "
      + "the check: a fault of the control plane, its client's requests or another client's must explain the delay" }
  }))
