/**
 * After a failure a Job backs off before it creates more pods: 10 s from the end of the last observed failure, doubling
 * with each further one.
 *
 * Exemptions: a success since then; a new leader, which has lost that state; a failure whose status write got no
 * response; and backoffLimitPerIndex, which has its own backoff.
 * Source: kubernetes.io, "Jobs", section "Pod backoff failure policy"; pkg/controller/job/backoff_utils.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import { podBackOff_ms } from "#model/limits/controllers/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { jobOf, uncountedOf } from "#properties/controllers/job/fields.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/** The leader has observed everything within this period, unless the leader changed. */
const remembered_ms = 50_000
const stamps_ms = 1_000 // Whole seconds.

/**
 * When the pod finished, in simulated time; undefined if a container may still be running. A deleted pod counts as
 * failed from its deletion or from when it became unready, before it terminates (getFinishedTime).
 */
const endOf_ms = ({ metadata, status: { containerStatuses = [] } }: Pod): number | undefined => {
  if (metadata.deletionTimestamp !== undefined) return undefined
  const ends = containerStatuses.map(({ state }) => state?.terminated?.finishedAt ?? undefined)
  return ends.length === 0 || ends.includes(undefined) ? undefined
    : Math.max(...ends.map((end) => millisOf(end!))) - epoch_ms
}

export const waitsAfterFailures = (history: History) => {
  const eyes = history.part(WriteOrigins)
  /** By Job: the pods that the controller is known to have listed as failed, and the latest batch of them. */
  const listed = new Map<string, { readonly all: Set<string>; last: ReadonlyArray<string> }>()
  const learn = (job: string, fresh: ReadonlyArray<string>): void => {
    const failures = listed.get(job) ?? { all: new Set(), last: [] }
    for (const uid of fresh) failures.all.add(uid)
    failures.last = fresh
    listed.set(job, failures)
  }
  const known = new Set<string>()
  /** By Job: the pods listed last. The controller counts them for backoff only if that write gets a response. */
  const unheard = new Map<string, { readonly revision: number; readonly fresh: ReadonlyArray<string> }>()
  /** False for recordings, which do not show the responses that controllers receive. */
  let areHeard = false
  return (line: Line): Said => {
    const { at_ms, entity, event } = line
    if (event.type === "sync.wrote") {
      areHeard = true
      const last = event.resource === "jobs" ? unheard.get(event.uid) : undefined
      if (last !== undefined && last.revision === event.revision) learn(event.uid, last.fresh)
      return undefined
    }
    const written = committed(line, "jobs")
    if (written !== undefined) {
      const fresh = uncountedOf(written.object, "failed").filter((uid) => !known.has(uid))
      if (fresh.length === 0) return undefined
      for (const uid of fresh) known.add(uid)
      if (areHeard) unheard.set(entity, { revision: written.revision, fresh })
      else learn(entity, fresh)
      return undefined
    }
    const change = committed(line, "pods")
    const job = change?.type === "object.created" ? jobOf(history, change.object) : undefined
    const failures = job === undefined ? undefined : listed.get(job.metadata.uid)
    if (job === undefined || failures === undefined || job.spec.backoffLimitPerIndex !== undefined
      || !history.calm.doClocksAgree || !eyes.areClear(line, job.metadata.uid)) return undefined
    const pods = history.now.pods.by("owner", job.metadata.uid)
    const ends = pods.filter(({ metadata, status }) => status.phase === "Failed" && failures.all.has(metadata.uid))
      .map((pod) => endOf_ms(pod) ?? -Infinity).filter((end_ms) => at_ms - end_ms < remembered_ms)
    // A succeeded pod may have been deleted, so check the status too.
    const hasSucceeded = (job.status.succeeded ?? 0) + uncountedOf(job, "succeeded").length > 0
      || pods.some(({ status }) => status.phase === "Succeeded")
    if (ends.length === 0 || hasSucceeded) return undefined
    const last = pods.filter(({ metadata }) => failures.last.includes(metadata.uid)).map(endOf_ms)
    const waited_ms = at_ms - Math.max(...last.map((end_ms) => end_ms ?? -Infinity))
    return waited_ms + stamps_ms >= podBackOff_ms * 2 ** (ends.length - 1) ? kept
      : `${change!.object.metadata.name} was created in backoff, ${waited_ms} ms after failure ${ends.length}`
  }
}
