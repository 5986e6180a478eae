/**
 * The writes that would bring a workload closer to its goal. The rules then say which conditions postpone them. The
 * other controllers have no such conditions: their work is due at once, or a state of their chart says what they await.
 */
import { dueTime, jobName } from "#model/controllers/cron-job/rules.ts"
import type * as cronJob from "#model/controllers/cron-job/writes.ts"
import type * as daemonSet from "#model/controllers/daemon-set/writes.ts"
import { recordedOutcome } from "#model/controllers/job/outcome.ts"
import type * as job from "#model/controllers/job/view.ts"
import { candidates } from "#model/controllers/stateful-set/steps.ts"
import type * as statefulSet from "#model/controllers/stateful-set/writes.ts"
import type { AnyWrite } from "#model/specification.ts"

export interface NextWrite {
  /** Completes "The controller may not …". */
  readonly action: string
  readonly write: AnyWrite
}

const ofCronJob = ({ view }: cronJob.View): ReadonlyArray<NextWrite> => {
  const scheduled_ms = dueTime(view)
  if (scheduled_ms === undefined) return []
  const write: cronJob.Write = { type: "job.created", job: jobName(view.name, scheduled_ms), scheduled_ms }
  return [{ action: "start a Job", write }]
}

const ofJob = ({ cached: { owner } }: job.View): ReadonlyArray<NextWrite> => {
  const outcome = recordedOutcome(owner)
  if (outcome === undefined) return []
  const end = { ...outcome, type: outcome.type === "FailureTarget" ? "Failed" : "Complete" }
  const status = { ...owner.status, conditions: [...(owner.status.conditions ?? []), end] }
  const write: job.Write = { type: "status.written", previous: owner, owner: { ...owner, status } }
  return [{ action: "end the Job", write }]
}

const ofStatefulSet = (view: statefulSet.View): ReadonlyArray<NextWrite> =>
  [...candidates(view)].flatMap((write) => {
    if (write.type === "status.written") return []
    const name = `${view.set.metadata.name}-${write.ordinal}`
    if (view.pods.some(({ metadata }) => metadata.name === name && metadata.deletionTimestamp !== undefined)) return []
    const verb = write.type === "pod.created" ? "create" : "delete"
    return { action: `${verb} pod ${name}`, write }
  })

const ofDaemonSet = ({ pods }: daemonSet.View, clock_ms: number): ReadonlyArray<NextWrite> =>
  pods.map(({ metadata: { name } }) => {
    const write: daemonSet.Write = { type: "pod.deleted", pod: name, clock_ms }
    return { action: `replace pod ${name}`, write }
  })

/** By the controller's work queue. */
export const nextWrites: Readonly<Record<string, (view: never, clock_ms: number) => ReadonlyArray<NextWrite>>> = {
  cronjob: ofCronJob,
  job: ofJob,
  statefulset: ofStatefulSet,
  daemonset: ofDaemonSet,
  deployment: () => []
}
