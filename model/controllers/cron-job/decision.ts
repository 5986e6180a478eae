/**
 * cron-job: what one sync decides. It deletes the finished Jobs beyond the history limits, and starts the Job of the
 * latest scheduled time as the concurrency policy allows.
 *
 * States: idle; deciding: cleaning, paused, waiting, forbidden, due, started (initial: idle).
 * Time:   the view has the controller's wall clock, which the schedule and startingDeadlineSeconds refer to.
 * Errors: a request that fails aborts the sync. A Job's name follows from its time, so a retry creates no second Job.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go sync, syncCronJob, v1.36.
 */
import { setup } from "xstate"
import {
  cleanup,
  creation,
  type Decision,
  type Deletion,
  isActive,
  expiredJobs,
  hasDueTime,
  isPaused,
  replacement,
  respectsForbid,
  terms
} from "#model/controllers/cron-job/rules.ts"
import { assignmentOf, type Condition, guardOf } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import type { CronJobView } from "#model/events/controllers/cron-job.ts"

type Event = Judged<EventOf<"cronJob">>

const guard = guardOf<Decision, Event>
const assignment = assignmentOf<Decision, Event>
const isCleanedUp: Condition<Decision, unknown> = {
  requires: "context.deletions has every finished Job of the CronJob that is beyond its history limit",
  holds: ({ deletions, view }) => expiredJobs(view).every((job) => deletions.includes(job))
}
/** A guard that selects what follows the cleanup. */
const selects = (requires: string, holds: (view: CronJobView) => boolean) =>
  guard({ isCleanedUp, applies: { requires, holds: ({ view }) => holds(view) } })

const nothingObserved: Decision = {
  view: {
    name: "",
    schedule: "",
    concurrencyPolicy: "Allow",
    isSuspended: false,
    isTerminating: false,
    since_ms: 0,
    wall_ms: 0,
    active: [],
    finished: []
  },
  deletions: []
}

const decided = { "cronJob.decided": { target: "#decision.idle" } } as const

export const decision = setup({
  types: { context: {} as Decision, events: {} as Event },
  guards: {
    deletesExpiredJob: guard(cleanup),
    isActive: guard({ isActive }),
    isPaused: selects("the CronJob is suspended or terminating", isPaused),
    isNotDue: selects("the due time does not exist, or an active Job is named after it", (view) => !hasDueTime(view)),
    mayStart: guard({ isCleanedUp, respectsForbid }),
    isCleanedUp: guard({ isCleanedUp }),
    replacesActiveJob: guard(replacement),
    createsDueJob: guard(creation)
  },
  actions: {
    observe: assignment(
      "Sets context.view to event.view, and empties context.deletions.",
      (_, { view }: { readonly view: CronJobView }) => ({ view, deletions: [] })
    ),
    chooseDeletion: assignment("Adds event.job to context.deletions.", ({ deletions }, { job }: Deletion) => ({
      deletions: [...deletions, job]
    })),
    forget: assignment("Removes event.job from the active Jobs in context.view.", ({ view }, { job }: Deletion) => ({
      view: { ...view, active: view.active.filter((name) => name !== job) }
    }))
  }
}).createMachine({
  id: "decision",
  meta: { terms },
  context: nothingObserved,
  initial: "idle",
  states: {
    idle: {
      description: "No sync is deciding.",
      tags: ["gone"],
      on: { "cronJob.observed": { target: "deciding", actions: "observe" } }
    },
    deciding: {
      description: "A sync is in progress.",
      initial: "cleaning",
      on: { "cronJob.aborted": { target: "idle" } },
      states: {
        cleaning: {
          description: "The sync enforces the history limits, and reads each active Job that its cache lacks.",
          on: {
            "cronJob.deletionChosen": { guard: "deletesExpiredJob", actions: "chooseDeletion" },
            "cronJob.jobNotFound": { guard: "isActive", actions: "forget" },
            "cronJob.cleanedUp": [
              { guard: "isPaused", target: "paused" },
              { guard: "isNotDue", target: "waiting" },
              { guard: "mayStart", target: "due" },
              { guard: "isCleanedUp", target: "forbidden" }
            ]
          }
        },
        paused: { description: "The CronJob is suspended or terminating. Its active Jobs continue.", on: decided },
        waiting: {
          description: "The next scheduled time has not come, and the last one has its Job or has missed its deadline.",
          on: decided
        },
        forbidden: {
          description: "A time is due, but a Job is active. The time stays due until its deadline or the next time.",
          on: decided
        },
        due: {
          description: "The sync must create the Job. With Replace it first deletes the active Jobs.",
          on: {
            "cronJob.deletionChosen": { guard: "replacesActiveJob", actions: "chooseDeletion" },
            "cronJob.creationChosen": { guard: "createsDueJob", target: "started" }
          }
        },
        started: {
          description:
            "The sync records the Job in status.active and its time in " +
            "status.lastScheduleTime, also if the Job existed.",
          on: decided
        }
      }
    }
  }
})
