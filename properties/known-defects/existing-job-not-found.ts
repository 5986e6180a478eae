/** After AlreadyExists Kubernetes reads the Job without its namespace, which fails, and then backs off. */
import { keyOf } from "#model/kinds.ts"
import { dueTime_ms, openSince_ms } from "#properties/kubernetes/controllers/cron-job/schedule.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const { epoch_ms, now, requests, views } = history
  const cronJob = objectOf(finding, history, "cronjobs")
  if (cronJob === undefined || !views.isExternal("cronjob-controller")) return false
  const due_ms = dueTime_ms(history, cronJob, openSince_ms(history, cronJob))
  return [...now.jobs.changedBy("namespace", cronJob.metadata.namespace, 0)]
    .flatMap((uid) => now.jobs.known(uid) ?? [])
    .filter((job) => job.metadata.name.replace(/-\d+$/, "") === cronJob.metadata.name)
    .some((job) => epoch_ms + requests.foundExisting_ms("jobs", keyOf(job)) >= due_ms)
}

export const existingJobNotFound: KnownDefect = {
  name: "existing-job-not-found",
  says: "after a failed status write a CronJob never records its Job, and backs off past later scheduled times",
  requires: "The creation of a due Job got AlreadyExists",
  source: "kubernetes/kubernetes#136918, fixed by kubernetes/kubernetes#136920",
  fixedIn: "1.37",
  scenario: "examples/known-defects/existing-job-not-found.scenario.yaml",
  isSimulated: false,
  components: ["cronjob-controller"],
  breaks: ["cron-job.due-job-started", "cron-job.converges"],
  cause
}
