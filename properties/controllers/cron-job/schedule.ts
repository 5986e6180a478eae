/**
 * A scheduled time that has passed gets its Job. Only times that have passed open an obligation, so that a run can end.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go syncCronJob, utils.go nextScheduleTime, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import { scheduleOf } from "#model/objects/cron-schedule.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"
import { writersAndFaults } from "#properties/controller/decisions.ts"
import { committed, type History } from "#properties/history.ts"
import { caughtUp_ms, sync_ms, unable_max_ms } from "#properties/history/bounds.ts"
import { isNamespaceTerminating } from "#properties/obstacles/creation.ts"
import { leadsTo, needing, type Obligation, type Property } from "#properties/property.ts"

export const queue = "cronjob"

const mayStart = ({ metadata, spec, status: { active = [] } }: CronJob): boolean =>
  !hasDeletionTimestamp({ metadata }) && spec.suspend !== true
  && (spec.concurrencyPolicy !== "Forbid" || active.length === 0)

/** Why the controller may not start the Job of that time, if it has a reason. */
const exemptionOf = (history: History, cronJob: CronJob, due_ms: number): string | undefined => {
  const [{ metadata, spec, status }, { faultFree, now }] = [cronJob, history]
  if (!faultFree.doClocksAgree) return "clock-skew"
  if (1_000 * (spec.startingDeadlineSeconds ?? Infinity) < sync_ms) return "deadline-shorter-than-a-sync"
  // mostRecentScheduleTime counts an interval from the start of the deadline's window, so a longer one never ends.
  if (spec.schedule.includes("@every ") && spec.startingDeadlineSeconds !== undefined
    && firstAfter(cronJob, due_ms) - due_ms > 1_000 * spec.startingDeadlineSeconds) return "interval-exceeds-deadline"
  if (isNamespaceTerminating(history, metadata.namespace) || now.resourcequotas.by("namespace", metadata.namespace)
    .some((quota) => quota.spec.hard?.["count/jobs.batch"] !== undefined)) return "creation-rejected"
  // A schedule such as "@every 20s" has several times in one minute, and they share a name.
  const name = `${metadata.name}-${Math.floor(due_ms / 60_000)}`
  return status.active?.some((one) => one.name === name) === true ? "name-taken" : undefined
}

/** Obligations are polled often, and time zones are slow. */
const known = new WeakMap<CronJob, readonly [from_ms: number, first_ms: number]>()
const firstAfter = (cronJob: CronJob, from_ms: number): number => {
  if (known.get(cronJob)?.[0] !== from_ms) {
    const next = scheduleOf(cronJob.spec.schedule, cronJob.spec.timeZone)
    known.set(cronJob, [from_ms, typeof next === "string" ? Infinity : next(from_ms)])
  }
  return known.get(cronJob)![1]
}

/** Since when the CronJob has had its spec, and has been allowed to start a Job. */
export const openSince_ms = ({ now }: History, { metadata }: CronJob): number => now.cronjobs
  .since(metadata.uid, (before) => before.metadata.generation === metadata.generation && mayStart(before))!.at_ms

/** The Unix time of the first Job that the CronJob must start. It may be in the future. */
export const dueTime_ms = (history: History, cronJob: CronJob, open_ms: number): number => {
  const { metadata, spec: { startingDeadlineSeconds }, status } = cronJob
  const { epoch_ms, faultFree: { isSinceStart, since_ms = Infinity } } = history
  // With a deadline, the times that pass before the controller is sure to work may be skipped.
  const skipped_ms = startingDeadlineSeconds === undefined ? -Infinity
    : epoch_ms + Math.max(open_ms, since_ms + (isSinceStart ? 0 : unable_max_ms))
  if (skipped_ms > epoch_ms + history.at_ms) return Infinity
  return firstAfter(cronJob, Math.max(skipped_ms, millisOf(status.lastScheduleTime ?? metadata.creationTimestamp)))
}

const obligationOf = (history: History, cronJob: CronJob, open_ms: number): Obligation | undefined => {
  const { at_ms, epoch_ms } = history
  const due_ms = dueTime_ms(history, cronJob, open_ms)
  if (due_ms > epoch_ms + at_ms) return undefined
  const name = exemptionOf(history, cronJob, due_ms)
  return {
    objects: [cronJob],
    entity: `CronJob ${keyOf(cronJob)}`, since_ms: Math.max(open_ms, due_ms - epoch_ms), within_ms: caughtUp_ms,
    detail: `it has started no Job for ${timeOf(due_ms)} or a later time`,
    by: "controller-manager", reads: ["cronjobs", "jobs"], retry: { queue, key: keyOf(cronJob) },
    exempt: name === undefined ? [] : [{ exemption: { name }, until_ms: Infinity }]
  }
}

const monitor = (history: History) => {
  const open_ms = new Map<string, number>()
  return {
    line: (line: Line): number => {
      const change = committed(line, "cronjobs")
      if (change === undefined) return 0
      const { metadata: { generation, uid }, status } = change.object
      const previous = change.type === "object.updated" ? change.previous : undefined
      if (change.type === "object.deleted" || !mayStart(change.object)) open_ms.delete(uid)
      else if (!open_ms.has(uid) || previous?.metadata.generation !== generation) open_ms.set(uid, line.at_ms)
      return Number(previous !== undefined && previous.status.lastScheduleTime !== status.lastScheduleTime)
    },
    open: () => [...open_ms].flatMap(([uid, at_ms]) =>
      obligationOf(history, history.now.cronjobs.get(uid)!, at_ms) ?? [])
  }
}

/** A recording does not show the controller's time zone, which a CronJob without `timeZone` follows. */
export const dueJobStarted: Property = needing(["cronjobs", "resourcequotas", "namespaces", "times", writersAndFaults],
  leadsTo("cron-job.due-job-started",
    "a CronJob eventually starts a Job for a time that is due, unless Forbid, suspend or its deadline forbids it", [],
    monitor, ["cronjobs."]))
