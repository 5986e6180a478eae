/**
 * cron-job: creates Jobs on a schedule. One chart is a CronJob's committed lifecycle, and the other
 * says what each sync may and must do.
 *
 * States: absent, waiting, running, terminating, removed (initial: absent).
 * Time:   none; the controller follows the schedule on its wall clock.
 * Errors: a rejected request does not change the store.
 * Source: pkg/controller/cronjob/cronjob_controllerv2.go, v1.36.
 */
import { assign, setup } from "xstate"
import { absent, live, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, remember, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import { decision } from "#model/controllers/cron-job/decision.ts"
import type { CronJob } from "#model/objects/cron-job.ts"

const { becomes, createdAs, ends, seenAs } = stages<CronJob, "waiting" | "running">({
  stageOf: ({ status }) => (status.active ?? []).length > 0 ? "running" : "waiting",
  isSound: [["it has an active Job, but no lastScheduleTime", ({ status }) =>
    (status.active ?? []).length === 0 || typeof status.lastScheduleTime === "string"]]
})
const either = { isWaiting: "waiting", isRunning: "running" }

const cronJob = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("waiting"), isSeenWaiting: seenAs("waiting"), isSeenRunning: seenAs("running"),
    isWaiting: becomes("waiting"), isRunning: becomes("running"), ...ends
  },
  actions: { remember: assign(({ event }) => remember(event)) }
}).createMachine({
  id: "cronJob",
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
