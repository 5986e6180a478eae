/**
 * job: runs pods until enough of them have succeeded. The chart is the committed lifecycle of a Job; the controller's
 * syncs are in model/controller.ts.
 *
 * States: absent, waiting, suspended, active, succeeding, failing, complete, failed, terminating, removed (initial:
 *         absent).
 * Time:   none; activeDeadlineSeconds and the back-off are measured on the controller's clock.
 * Errors: a rejected request does not change the store.
 * Source: pkg/controller/job/job_controller.go, pkg/apis/batch/validation/validation.go, v1.36; invariants 88, 89, 90;
 *         the validation rules are in job/laws.ts.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import {
  type Changes, nothingRemembered, type ObjectEvent, type Remembered
} from "#model/api-server/object-laws.ts"
import { onlyIf, type Rules } from "#model/api-server/rules.ts"
import { ofStatus, stages } from "#model/api-server/stages.ts"
import { isTrue } from "#model/api-server/status-laws.ts"
import {
  countRules, creationRules, type Job, outcomeRules, specRules, statusRules
} from "#model/controllers/job/laws.ts"

type Outcome = "waiting" | "suspended" | "active" | "succeeding" | "failing" | "complete" | "failed"
const outcomeOf = ({ status }: Job): Outcome => {
  const has = (type: string): boolean => isTrue(status.conditions, type)
  if (has("Complete")) return "complete"
  if (has("Failed")) return "failed"
  if (has("SuccessCriteriaMet")) return "succeeding"
  if (has("FailureTarget")) return "failing"
  return has("Suspended") ? "suspended" : status.startTime === undefined ? "waiting" : "active"
}

const noneOf = (rules: Rules<never>): string => `none of these is true: ${rules.map(([cause]) => cause).join("; ")}.`

/** The outcome rules apply only to status writes: an older version with weaker validation may have written a Job. */
const { becomes, createdAs, ends, seenAs, terms } = stages<Job, Outcome>({
  stageOf: outcomeOf, isSound: countRules, isFresh: creationRules,
  mayBecome: [
    ...onlyIf<[Job, Job, Changes]>((_before, _job, { spec }) => spec, specRules),
    ...ofStatus<Job>([
      ...outcomeRules.map(([cause, holds]) => [cause, (_before: Job, now: Job) => holds(now)] as const), ...statusRules
    ])
  ],
  inWords: {
    stage: `By the first of these conditions that is True: Complete "complete", Failed "failed", SuccessCriteriaMet
      "succeeding", FailureTarget "failing", Suspended "suspended". Otherwise "active" if status.startTime is present,
      else "waiting".`,
    always: noneOf(countRules),
    atCreation: `${noneOf(creationRules)} The latter applies unless spec.manualSelector is true.`,
    atUpdate: `if the spec changes, ${noneOf(specRules)} If the status changes,
      ${noneOf([...outcomeRules, ...statusRules])} The template may change only in its metadata, nodeAffinity,
      nodeSelector, tolerations, schedulingGates and resources, and only while the Job is suspended, has no active pod,
      and has no startTime or the condition Suspended. status.succeeded may decrease in an Indexed Job whose completions
      equal its parallelism. A Job with another spec.managedBy may rewrite conditions. A suspended Job with 0
      completions may finish without a startTime.`
  }
})

const job = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("waiting"),
    isSeenWaiting: seenAs("waiting"),
    isSeenSuspended: seenAs("suspended"),
    isSeenActive: seenAs("active"),
    isSeenSucceeding: seenAs("succeeding"),
    isSeenFailing: seenAs("failing"),
    isSeenComplete: seenAs("complete"),
    isSeenFailed: seenAs("failed"),
    isWaiting: becomes("waiting"),
    isSuspended: becomes("suspended"),
    isActive: becomes("active"),
    succeeds: becomes("succeeding"),
    fails: becomes("failing"),
    isComplete: becomes("complete"),
    hasFailed: becomes("failed"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "job",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "waiting" }, {
      isSeenWaiting: "waiting", isSeenSuspended: "suspended", isSeenActive: "active", isSeenSucceeding: "succeeding",
      isSeenFailing: "failing", isSeenComplete: "complete", isSeenFailed: "failed", isSeenTerminating: "terminating"
    }),
    waiting: live("The Job has no startTime: its controller has not started it.", {
      isWaiting: "waiting", isActive: "active", isSuspended: "suspended", succeeds: "succeeding", fails: "failing",
      isComplete: "complete", hasFailed: "failed"
    }),
    suspended: live("Active pods are deleted, and none is created until the Job is resumed.", {
      isSuspended: "suspended", isActive: "active", succeeds: "succeeding", fails: "failing", isComplete: "complete",
      hasFailed: "failed"
    }),
    active: live("The Job has started. Its pods are created and counted.", {
      isActive: "active", isSuspended: "suspended", succeeds: "succeeding", fails: "failing", isComplete: "complete",
      hasFailed: "failed"
    }),
    succeeding: live("SuccessCriteriaMet is set and final. Remaining pods are deleted and counted.", {
      succeeds: "succeeding", isComplete: "complete"
    }),
    failing: live("FailureTarget is set and final. Remaining pods are deleted and counted.", {
      fails: "failing", hasFailed: "failed"
    }),
    complete: live("The Complete condition is set and final.", { isComplete: "complete" }),
    failed: live("The Failed condition is set and final.", { hasFailed: "failed" }),
    terminating,
    removed
  }
})

export const charts = { "job.job": job } as const
