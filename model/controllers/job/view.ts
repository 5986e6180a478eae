/** What the Job controller knows when it writes. */
import type { Claiming } from "#model/controller/claims.ts"
import { ownerTerms, type OwnerView, type OwnerWrite } from "#model/controller/owner-view.ts"
import { type BackOff, backOffAfter, endOf_ms, endOfBackOff_ms } from "#model/controllers/job/back-off.ts"
import { censusOf } from "#model/controllers/job/census.ts"
import type { Job } from "#model/controllers/job/laws.ts"
import { failuresAfter } from "#model/controllers/job/pods.ts"
import { trackingFinalizer } from "#model/objects/job.ts"

export interface View extends OwnerView<Job> {
  /** What the process remembers from the syncs in which it wrote the Job's status. */
  readonly remembered: BackOff
}
export type Write = OwnerWrite<Job>

export const terms = {
  ...ownerTerms,
  tracked: "The pod has the finalizer batch.kubernetes.io/job-tracking.",
  failed: `The pod's phase is Failed. A terminating pod that has not succeeded counts as failed too, unless the Job has
    a podFailurePolicy or the podReplacementPolicy Failed.`,
  wanted: `The smaller of spec.parallelism and the completions that have not succeeded yet. It is 0 while the Job is
    suspended. Without spec.completions it is spec.parallelism, and after a success the number of active pods.`,
  "pending index": `One of the lowest indexes that have neither completed nor failed and that no pod holds, as many as
    the Job has too few pods.`,
  outcome: `The first of these reasons that is true: PodFailurePolicy, BackoffLimitExceeded, DeadlineExceeded,
    MaxFailedIndexesExceeded, FailedIndexes, SuccessPolicy and, once no pod is active, CompletionsReached.`
}

export const claiming: Claiming = { claims: () => true, finalizer: trackingFinalizer }

/** The back-off in this view. The controller remembers it once it has written the Job's status. */
export const backOffIn = (view: View): BackOff => {
  const { newly } = censusOf(view)
  return backOffAfter(view.remembered, newly.succeeded, newly.failed)
}

/** The Unix time from which the Job may get a pod. With backoffLimitPerIndex each index has its own back-off. */
export const mayCreateFrom_ms = (view: View, index: number | undefined): number => {
  const job = view.cached.owner
  if (job.spec.backoffLimitPerIndex === undefined) return endOfBackOff_ms(backOffIn(view))
  const last = censusOf(view).awaitingReplacement.get(index ?? -1)
  if (last === undefined) return -Infinity
  const { counted, ignored } = failuresAfter(job, last)
  return endOfBackOff_ms({ failures: counted + ignored, last_ms: endOf_ms(last) })
}
