/** Two built-in scopes, each without the rule that protects its invariant. Pass it to `model-check --file`. */
import { cronJobConcurrency } from "plimsoll/model/cluster/cron-job-concurrency.ts"
import { statefulSetIdentity } from "plimsoll/model/cluster/stateful-set-identity.ts"

export const forcedDeletion =
  statefulSetIdentity({ policy: "OrderedReady", failures: 1, crashes: 0, losses: 0, without: "isGraceful" })

export const ignoredForbid =
  cronJobConcurrency({ policy: "Forbid", crashes: 0, isPrompt: true, without: "respectsForbid" })
