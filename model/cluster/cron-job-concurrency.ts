/**
 * Scope cron-job-concurrency: a CronJob runs every minute for three minutes. Its Jobs may outlast the next scheduled
 * time, and its controller may crash between any two writes.
 *
 * States: the controller is the chart cron-job.decision. The Jobs, the CronJob's status and the informer caches are a
 *         chart of this scope, with one state and the rest in the context.
 * Time:   in whole minutes. With `isPrompt`, a minute ends only when the controller has recorded and observed its Job.
 * Errors: a creation fails if the name is taken, and the sync then records that Job. A status write on an old version
 *         conflicts.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go sync, syncCronJob, v1.36.
 *
 * The controller tries every creation and deletion, so only the chart's guards restrict it.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, Labels, LocalStep, Scope } from "#model/cluster/scope.ts"
import { decision } from "#model/controllers/cron-job/decision.ts"
import { type Decision, jobName } from "#model/controllers/cron-job/rules.ts"
import { withoutCondition } from "#model/described.ts"
import type { CronJobView } from "#model/events/controllers/cron-job.ts"
import { equal } from "#model/objects/equality.ts"

interface Size {
  readonly policy: "Forbid" | "Replace"
  readonly crashes: number
  /** Whether the controller is sure to catch up between two scheduled times. Kubernetes relies on that. */
  readonly isPrompt: boolean
  /** A condition of the chart's guards to leave out. */
  readonly without?: string
}

const minute_ms = 60_000
const times_ms = [minute_ms, 2 * minute_ms, 3 * minute_ms]
const nameAt = (time_ms: number): string => jobName("report", time_ms)

type Jobs = Readonly<Record<string, "absent" | "running" | "finished">>
interface Status {
  readonly active: ReadonlyArray<string>
  readonly since_ms: number
}
interface Cluster {
  readonly wall_ms: number
  readonly jobs: Jobs
  readonly status: Status
  readonly cachedJobs: Jobs
  readonly cachedStatus: Status
  /** The status that the latest sync has read. */
  readonly read: Status
}
interface Change {
  readonly type: string
  readonly job: string
  readonly status: Status
}

const changes: Readonly<Record<string, (cluster: Cluster, change: Change) => Partial<Cluster>>> = {
  "minute.passed": ({ wall_ms }) => ({ wall_ms: wall_ms + minute_ms }),
  "job.created": ({ jobs }, { job }) => (jobs[job] === "absent" ? { jobs: { ...jobs, [job]: "running" } } : {}),
  "job.finished": ({ jobs }, { job }) => ({ jobs: { ...jobs, [job]: "finished" } }),
  "job.deleted": ({ jobs }, { job }) => ({ jobs: { ...jobs, [job]: "absent" } }),
  "status.written": ({ read, status }, change) => (equal(read, status) ? { status: change.status } : {}),
  "jobCache.refreshed": ({ jobs }) => ({ cachedJobs: jobs }),
  "cronJobCache.refreshed": ({ status }) => ({ cachedStatus: status }),
  "cache.read": ({ cachedStatus }) => ({ read: cachedStatus })
}

const runningIn = (jobs: Jobs): ReadonlyArray<string> => Object.keys(jobs).filter((job) => jobs[job] === "running")
const hasCaughtUp = ({ cachedStatus, jobs, status }: Cluster): boolean =>
  equal(cachedStatus, status) && runningIn(jobs).every((job) => status.active.includes(job))

const noJobs: Jobs = Object.fromEntries(times_ms.map((time_ms) => [nameAt(time_ms), "absent"]))
const noStatus: Status = { active: [], since_ms: 0 }

const clusterOf = ({ isPrompt }: Size): Component => ({
  chart: setup({
    types: {} as { context: Cluster; events: Change },
    actions: { change: assign(({ context, event }) => changes[event.type]!(context, event)) }
  }).createMachine({
    context: { wall_ms: 0, jobs: noJobs, status: noStatus, cachedJobs: noJobs, cachedStatus: noStatus, read: noStatus },
    initial: "there",
    states: {
      there: {
        description: "The time, the Jobs, the CronJob's status, and the controller's caches of both.",
        on: Object.fromEntries(Object.keys(changes).map((type) => [type, { actions: "change" as const }]))
      }
    }
  }),
  does: ({ context }): ReadonlyArray<LocalStep> => {
    const cluster = context as Cluster
    const mayPass = (at: At): boolean =>
      cluster.wall_ms < times_ms.at(-1)! && (!isPrompt || (at("controller").state === "idle" && hasCaughtUp(cluster)))
    return [
      { event: { type: "minute.passed" }, if: mayPass, fair: false },
      ...runningIn(cluster.jobs).map((job) => ({ event: { type: "job.finished", job } })),
      { event: { type: "jobCache.refreshed" }, if: () => !equal(cluster.cachedJobs, cluster.jobs) },
      { event: { type: "cronJobCache.refreshed" }, if: () => !equal(cluster.cachedStatus, cluster.status) },
      { event: { type: "cache.read" } }
    ]
  }
})

const clusterAt = (at: At): Cluster => at("cluster").context

const attempts: ReadonlyArray<LocalStep> = [
  { event: { type: "cronJob.cleanedUp" } },
  { event: { type: "cronJob.decided" } },
  ...times_ms.flatMap((scheduled_ms): ReadonlyArray<LocalStep> => {
    const job = nameAt(scheduled_ms)
    return [
      { event: { type: "cronJob.creationChosen", job, scheduled_ms } },
      { event: { type: "cronJob.deletionChosen", job } },
      { event: { type: "cronJob.jobNotFound", job }, if: (at) => clusterAt(at).jobs[job] === "absent" }
    ]
  })
]

const controllerOf = ({ without }: Size): Component => ({
  chart: without === undefined ? decision : withoutCondition(decision, without),
  does: () => attempts,
  canonical: (context, state) => (state === "idle" ? {} : context)
})

const viewOf = ({ policy }: Size, { cachedJobs, cachedStatus, wall_ms }: Cluster): CronJobView => ({
  name: "report",
  schedule: "* * * * *",
  concurrencyPolicy: policy,
  isSuspended: false,
  isTerminating: false,
  since_ms: cachedStatus.since_ms,
  wall_ms,
  finished: [],
  active: cachedStatus.active.filter((job) => cachedJobs[job] !== "finished")
})

const statusAfter = ({ deletions, view }: Decision, hasStarted: boolean): Status => {
  const active = view.active.filter((job) => !deletions.includes(job))
  return hasStarted
    ? { active: [...active, nameAt(view.wall_ms)], since_ms: view.wall_ms }
    : { active, since_ms: view.since_ms }
}

const channelsOf = (size: Size): Readonly<Record<string, Channel>> => ({
  syncs: {
    from: "cluster",
    to: "controller",
    kind: "joint",
    sends: {
      "cache.read": ({ after }) => ({ type: "cronJob.observed", view: viewOf(size, after.context) })
    }
  },
  writes: {
    from: "controller",
    to: "cluster",
    kind: "joint",
    sends: {
      "cronJob.creationChosen": ({ event }) => ({ type: "job.created", job: event["job"] }),
      "cronJob.deletionChosen": ({ event }) => ({ type: "job.deleted", job: event["job"] }),
      "cronJob.decided": ({ before }) => ({
        type: "status.written",
        status: statusAfter(before.context, equal(before.state, { deciding: "started" }))
      })
    }
  }
})

const noOverlap = "at most one Job runs"
const overlapArises = "a Job still runs at the next scheduled time"
const starts = "the last scheduled time eventually gets its Job"
const labels: Labels = {
  [noOverlap]: { id: "cron-job-concurrency.jobs-do-not-overlap" },
  [overlapArises]: { id: "cron-job-concurrency.job-outlasts-its-minute" },
  [starts]: { id: "cron-job-concurrency.due-job-started" }
}

export const cronJobConcurrency = (size: Size): Scope => ({
  name: `cron-job-${size.policy.toLowerCase()}`,
  says: `a CronJob with the policy ${size.policy} has ${times_ms.length} scheduled times, and its controller crashes`,
  components: { cluster: clusterOf(size), controller: controllerOf(size) },
  channels: channelsOf(size),
  faults: { crashes: { "controller-manager": { of: ["controller"], times: size.crashes } } },
  labels,
  always: { [noOverlap]: (at) => runningIn(clusterAt(at).jobs).length <= 1 },
  sometimes: {
    [overlapArises]: (at) => runningIn(clusterAt(at).jobs).some((job) => job !== nameAt(clusterAt(at).wall_ms))
  },
  leadsTo: {
    [starts]: {
      from: (at) => clusterAt(at).wall_ms === times_ms.at(-1),
      to: (at) => clusterAt(at).status.since_ms === times_ms.at(-1)
    }
  }
})
