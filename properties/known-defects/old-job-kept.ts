/** The CronJob controller only logs a failed deletion of an old Job. The Job stays until the next sync. */
import { keyOf } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"
import { FailedWrites } from "#properties/known-defects/causes/failed-writes.ts"

const cause = (finding: Finding, history: History): boolean => {
  const cronJob = objectOf(finding, history, "cronjobs")
  if (cronJob === undefined || finding.field === "status") return false
  const { uid } = cronJob.metadata
  const owned = history.now.jobs.by("owner", uid).map((job) => keyOf(job))
  const changed_ms = history.now.cronjobs.versions(uid).at(-1)!.at_ms
  const failed = history.part(FailedWrites).since(changed_ms)
  return failed.some(({ key, resource, verb }) => verb === "delete" && resource === "jobs" && owned.includes(key))
}

export const oldJobKept: KnownDefect = {
  name: "old-job-kept",
  says: "a CronJob keeps a Job beyond its history limit until its next sync if the deletion fails",
  requires: "A deletion of one of its Jobs has failed since the CronJob last changed",
  source: "pkg/controller/cronjob removeOldestJobs",
  upstream: "kubernetes/kubernetes#80964",
  scenario: "examples/known-defects/old-job-kept.scenario.yaml",
  isSimulated: false,
  components: ["cronjob-controller"],
  breaks: ["cron-job.history-limited", "cron-job.converges"],
  uses: [FailedWrites],
  cause
}
