/**
 * Kubernetes estimates the latest scheduled time from the interval between two times. With an irregular schedule the
 * estimate can lie after all the times that have passed.
 */
import type { CronJob } from "#model/objects/cron-job.ts"
import { type Schedule, scheduleOf } from "#model/objects/cron-schedule.ts"
import { millisOf } from "#model/objects/time.ts"
import { openSince_ms } from "#properties/kubernetes/controllers/cron-job/schedule.ts"
import type { History } from "#properties/framework/history.ts"
import { caughtUp_ms, sync_ms, unable_max_ms } from "#properties/framework/history/bounds.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** True if the schedule has no time in the last two intervals, each as long as the one between its first two times. */
const hasLongerGap = (next: Schedule, first_ms: number, wall_ms: number): boolean => {
  const interval_ms = next(first_ms) - first_ms
  const intervals = Math.floor((wall_ms - first_ms) / interval_ms)
  return intervals > 0 && next(first_ms + (intervals - 1) * interval_ms) > wall_ms
}

/** True if Kubernetes finds no due time, although a scheduled one had passed when the controller could act on it. */
const isOverlooked = ({ epoch_ms, at_ms, faultFree }: History, cronJob: CronJob, open_ms: number): boolean => {
  const { metadata, spec, status } = cronJob
  const next = scheduleOf(spec.schedule, spec.timeZone)
  if (typeof next === "string" || spec.startingDeadlineSeconds !== undefined) return false
  const last_ms = millisOf(status.lastScheduleTime ?? metadata.creationTimestamp)
  const able_ms = faultFree.isSinceStart ? 0 : (faultFree.since_ms ?? at_ms) + unable_max_ms
  const synced_ms = epoch_ms + Math.min(at_ms, Math.max(open_ms + sync_ms, able_ms))
  return (
    next(last_ms) <= synced_ms &&
    next(synced_ms) > epoch_ms + at_ms - caughtUp_ms &&
    hasLongerGap(next, next(last_ms), synced_ms)
  )
}

const cause = (finding: Finding, history: History): boolean => {
  const cronJob = objectOf(finding, history, "cronjobs")
  if (cronJob === undefined) return false
  return isOverlooked(history, cronJob, openSince_ms(history, cronJob))
}

export const missedTimeOverlooked: KnownDefect = {
  name: "missed-time-overlooked",
  says: "a CronJob with an irregular schedule and no deadline starts no Job for the times that it has missed",
  requires: "Its schedule is irregular, and it has no deadline",
  source: "pkg/controller/cronjob/utils.go mostRecentScheduleTime",
  upstream: "fixed in part by kubernetes/kubernetes#118724",
  scenario: "examples/known-defects/missed-time-overlooked.scenario.yaml",
  isSimulated: true,
  breaks: ["cron-job.due-job-started", "cron-job.converges"],
  cause
}
