/** The components whose decisions are rules over a view, each with its decision chart. Register a new one here. */
import type { AnyStateMachine } from "xstate"
import { specification as job } from "#model/controllers/job/decision.ts"
import { specification as replicaSet } from "#model/controllers/replica-set/decision.ts"
import { specification as serviceAccount } from "#model/controllers/service-account/decision.ts"
import { specification as scheduler } from "#model/scheduler/decision.ts"

export const decisionCharts: Readonly<Record<string, AnyStateMachine>> = {
  job: job.chart,
  "replica-set": replicaSet.chart,
  "replication-controller": replicaSet.chart,
  scheduler: scheduler.chart,
  "service-account": serviceAccount.chart
}
