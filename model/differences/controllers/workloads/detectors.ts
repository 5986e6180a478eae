/** Detects the situations of the differences of Deployments, Jobs and PodDisruptionBudgets. */
import { controllerOf } from "#model/controller.ts"
import { type Change, changeOf, type Stored } from "#model/differences/controllers/detectors.ts"
import type { Detector } from "#model/differences/difference.ts"
import type { Line } from "#model/events.ts"
import { keyOf, type Objects } from "#model/kinds.ts"
import { retry_ms_max } from "#model/limits/controllers/job.ts"
import { equal } from "#model/objects/equality.ts"
import { isFinished, trackingFinalizer } from "#model/objects/job.ts"
import { covers } from "#model/objects/pod-disruption-budget.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"

type Deployment = Objects["deployments"]
type Job = Objects["jobs"]
type ReplicaSet = Objects["replicasets"]

export const desiredReplicas = "deployment.kubernetes.io/desired-replicas"

const replicaSetsOf = ({ metadata }: Deployment, stored: Stored): ReadonlyArray<ReplicaSet> =>
  stored
    .all("replicasets")
    .filter((set) => controllerOf(set)?.uid === metadata.uid)
    .toArray()

const withQuantityValues = (key: string, value: unknown): unknown => {
  if (typeof value === "string") return key === "sizeLimit" || key === "divisor" ? quantity(value) : value
  if (key !== "limits" && key !== "requests" && key !== "overhead") return value
  return Object.fromEntries(Object.entries(value as object).map(([name, text]) => [name, quantity(text)]))
}

/** The template without its hash label, and with a number for each quantity. */
const meaningOf = ({ metadata, spec }: PodTemplate): unknown => ({
  metadata: { ...metadata, labels: { ...metadata.labels, "pod-template-hash": undefined } },
  spec: JSON.parse(JSON.stringify(spec), withQuantityValues)
})

export const reformatsQuantity = ({ object, previous }: Change<Deployment>, stored: Stored): boolean => {
  const { template } = object.spec
  if (equal(template, previous?.spec.template)) return false
  return replicaSetsOf(object, stored).some(
    ({ spec }) => !equal(spec.template.spec, template.spec) && equal(meaningOf(spec.template), meaningOf(template))
  )
}

export const isSaturatedAtZero = ({ object }: Change<Deployment>, stored: Stored): boolean => {
  if (object.spec.replicas > 0 || object.spec.strategy.type !== "Recreate") return false
  const sets = replicaSetsOf(object, stored)
  return (
    sets.filter(({ spec }) => spec.replicas > 0).length > 1 &&
    sets.some(({ metadata, spec }) => spec.replicas === 0 && metadata.annotations?.[desiredReplicas] === "0")
  )
}

export const keepsSomePods = ({ object: { spec, status }, previous }: Change<Job>): boolean =>
  previous !== undefined &&
  spec.parallelism < previous.spec.parallelism &&
  spec.parallelism > 0 &&
  spec.parallelism < (status.active ?? 0)

export const hasTrackedPodOfFinishedJob = (stored: Stored): boolean =>
  stored.all("pods").some((pod) => {
    const job = stored.get("jobs", `${pod.metadata.namespace}/${controllerOf(pod)?.name}`)
    return job !== undefined && isFinished(job) && pod.metadata.finalizers?.includes(trackingFinalizer) === true
  })

export const sharesPod = (line: Line, stored: Stored): boolean => {
  const pod = changeOf(line, "pods")?.object
  if (pod === undefined) return false
  return stored
    .all("poddisruptionbudgets")
    .filter((budget) => covers(budget, pod.metadata))
    .drop(1)
    .some(Boolean)
}

/** Detects a failed sync of a Job whose retry can come after the deadline. */
export const failureBeforeDeadline = (): Detector => {
  const jobs = new Map<string, { readonly job: Job; readonly started_ms: number }>()
  return (line) => {
    const change = changeOf(line, "jobs")
    if (change !== undefined) {
      const { object: job, type } = change
      const entity = `job:${keyOf(job)}`
      const before = jobs.get(entity)
      const isSameStart = before !== undefined && before.job.status.startTime === job.status.startTime
      // A Job that precedes the run may have started at any time.
      const started_ms = isSameStart ? before.started_ms : type === "object.seen" ? -Infinity : line.at_ms
      if (type === "object.deleted" || job.status.startTime === undefined) jobs.delete(entity)
      else jobs.set(entity, { job, started_ms })
    }
    const known = line.event.type === "sync.ended" && line.event.outcome === "failed" && jobs.get(line.entity)
    if (!known || known.job.spec.activeDeadlineSeconds === undefined) return false
    // startTime is rounded down to a second.
    return line.at_ms + retry_ms_max > known.started_ms + (known.job.spec.activeDeadlineSeconds - 1) * 1_000
  }
}

/** A trace lacks the preconditions of an eviction, but an eviction without any hardly ever conflicts. */
export const conflictOfEviction = (): Detector => {
  const evictions = new Set<string>()
  return ({ entity, event }) => {
    if (event.type === "request.sent" && event.subresource === "eviction") evictions.add(entity)
    return event.type === "request.answered" && evictions.delete(entity) && event.reason === "Conflict"
  }
}
