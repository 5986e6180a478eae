/**
 * A CronJob never stops creating work. A user's property waits for one scheduled run of it. After that, the property
 * leaves out each later Job while it is running.
 */
import type { ApiObject } from "#model/kinds.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import { scheduleOf } from "#model/objects/cron-schedule.ts"
import { isFinished } from "#model/objects/job.ts"
import type { History } from "#properties/framework/history.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Timer } from "#harness/checks/users/timers.ts"

/** The Job that the CronJob would create, and its pod in each phase. */
const workOf = ({ metadata: { name, namespace, uid }, spec: { jobTemplate } }: CronJob): ReadonlyArray<ApiObject> => {
  const named = (kind: string, template: object | undefined): object => ({
    ...template,
    name: `${name}-0`,
    namespace,
    uid: "",
    ownerReferences: [{ apiVersion: "batch/v1", kind, name, uid, controller: true }]
  })
  const { metadata, spec } = jobTemplate.spec!.template
  const jobs = ["Suspended", "Complete", "Failed"].map((type) => ({
    kind: "Job",
    metadata: named("CronJob", jobTemplate.metadata),
    spec: jobTemplate.spec,
    status: { conditions: [{ type, status: "True" }] }
  }))
  const pods = ["Pending", "Running", "Succeeded", "Failed"].map((phase) => ({
    kind: "Pod",
    metadata: named("Job", metadata),
    spec: { ...spec, ...(phase !== "Pending" && { nodeName: "a node" }) },
    status: { phase }
  }))
  return [...jobs, ...pods] as unknown as ReadonlyArray<ApiObject>
}

export class Schedules {
  /** When the healed phase began. Infinity before that, and in a recording. */
  healed_ms = Infinity
  readonly #history: History

  constructor(history: History) {
    this.#history = history
  }

  /** True if a Job that the CronJob has had since this time is finished, even one that has since been deleted. */
  hasRun({ metadata }: ApiObject, since_ms: number): boolean {
    const { jobs } = this.#history.now
    for (const uid of jobs.changedBy("owner", metadata.uid, since_ms)) {
      if (jobs.first(uid)!.at_ms >= since_ms && isFinished(jobs.known(uid)!)) return true
    }
    return false
  }

  /** The uids of the running Jobs that are left out, and of their pods. */
  get exempt(): ReadonlySet<string> {
    const { cronjobs, jobs, pods } = this.#history.now
    const running = cronjobs
      .all()
      .filter((cronJob) => this.hasRun(cronJob, this.healed_ms))
      .flatMap(({ metadata }) => jobs.by("owner", metadata.uid))
      .filter((job) => !isFinished(job) && jobs.first(job.metadata.uid)!.at_ms >= this.healed_ms)
    const withPods = running.flatMap((job) => [job, ...pods.by("owner", job.metadata.uid)])
    return new Set(withPods.map(({ metadata }) => metadata.uid))
  }

  /** The first scheduled time in the healed phase of each CronJob whose work the property may concern. */
  nextRuns({ mayConcern = () => true }: Property): ReadonlyArray<Timer> {
    const history = this.#history
    if (this.healed_ms === Infinity) return []
    return history.now.cronjobs.all().flatMap((cronJob): Timer | [] => {
      const { schedule, suspend, timeZone } = cronJob.spec
      const nextAfter =
        suspend === true || this.hasRun(cronJob, this.healed_ms) ? undefined : scheduleOf(schedule, timeZone)
      if (typeof nextAfter !== "function" || !workOf(cronJob).some((object) => mayConcern(object, history))) return []
      const until_ms = nextAfter(history.epoch_ms + this.healed_ms) - history.epoch_ms
      return { name: "next scheduled run", object: cronJob, since_ms: this.healed_ms, until_ms, createsWork: true }
    })
  }
}
