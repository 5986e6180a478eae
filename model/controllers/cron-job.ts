/**
 * cron-job: creates Jobs on a schedule. One chart is a CronJob's committed lifecycle, and the other
 * says what each sync may and must do.
 *
 * States: absent, waiting, running, terminating, removed (initial: absent).
 * Time:   none; the controller follows the schedule on its wall clock.
 * Errors: a rejected request does not change the store.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go, v1.36.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import { decision } from "#model/controllers/cron-job/decision.ts"
import type { CronJob } from "#model/objects/cron-job.ts"

const { becomes, createdAs, ends, seenAs, terms } = stages<CronJob, "waiting" | "running">({
  stageOf: ({ status }) => (status.active ?? []).length > 0 ? "running" : "waiting",
  isSound: [["it has an active Job, but no lastScheduleTime", ({ status }) =>
    (status.active ?? []).length === 0 || typeof status.lastScheduleTime === "string"]],
  inWords: {
    stage: `"running" if status.active is not empty, else "waiting".`,
    always: "if status.active is not empty, status.lastScheduleTime is present."
  }
})
const either = { isWaiting: "waiting", isRunning: "running" }

const cronJob = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("waiting"), isSeenWaiting: seenAs("waiting"), isSeenRunning: seenAs("running"),
    isWaiting: becomes("waiting"), isRunning: becomes("running"), ...ends
  },
  actions: objectActions
}).createMachine({
  id: "cronJob",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "waiting" },
      { isSeenWaiting: "waiting", isSeenRunning: "running", isSeenTerminating: "terminating" }),
    waiting: live("The status lists no active Job.", either),
    running: live("The status lists a Job that the controller has not seen finish.", either),
    terminating,
    removed
  }
})

export const charts = {
  "cron-job.cronJob": cronJob,
  "cron-job.decision": decision
} as const
