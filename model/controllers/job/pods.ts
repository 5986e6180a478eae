/**
 * How a Job reads one of its pods: its index, whether it has failed, and what its failure means.
 * Source: pkg/controller/job/job_controller.go isPodFailed; indexed_job_utils.go; pod_failure_policy.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { conditionOf } from "#model/api-server/status-laws.ts"
import { indexesOf, isIndexed, type Job } from "#model/controllers/job/laws.ts"
import { trackingFinalizer } from "#model/objects/job.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"

export const indexAnnotation = "batch.kubernetes.io/job-completion-index"
export const failuresAnnotation = "batch.kubernetes.io/job-index-failure-count"
export const ignoredAnnotation = "batch.kubernetes.io/job-index-ignored-failure-count"

export type Result = "failed" | "succeeded"

export const isExternallyManaged = ({ spec }: Job): boolean =>
  spec.managedBy !== undefined && spec.managedBy !== "kubernetes.io/job-controller"

export const uncountedOf = ({ status }: Job, result: Result): ReadonlyArray<string> =>
  status.uncountedTerminatedPods?.[result] ?? []

/** The indexes in a list of intervals that are below spec.completions. */
export const indexesIn = ({ spec: { completions = 0 } }: Job, text = ""): ReadonlyArray<number> =>
  indexesOf(text).flatMap(([from, to]) =>
    Array.from({ length: Math.min(to + 1, completions) - from }, (_, offset) => from + offset)
  )

export const isTracked = ({ metadata }: Pod): boolean => metadata.finalizers?.includes(trackingFinalizer) === true

/** Go's strconv.Atoi accepts a plus sign. Kubernetes ignores a number beyond int32. */
export const numberIn = ({ metadata }: Pod, annotation: string): number | undefined => {
  const text = metadata.annotations?.[annotation] ?? ""
  return /^\+?\d+$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : undefined
}

/** Undefined unless the Job is Indexed and the pod has an index below spec.completions. */
export const indexOf = (job: Job, pod: Pod): number | undefined => {
  const index = isIndexed(job) ? numberIn(pod, indexAnnotation) : undefined
  return index !== undefined && index < (job.spec.completions ?? 0) ? index : undefined
}

/** An Indexed Job counts only the pods with a valid index. */
export const isInRange = (job: Job, pod: Pod): boolean => !isIndexed(job) || indexOf(job, pod) !== undefined

/** True if a terminating pod is replaced only once it has terminated. */
export const awaitsTermination = ({ spec }: Job): boolean =>
  spec.podReplacementPolicy === "Failed" || spec.podFailurePolicy !== undefined

export const hasSucceeded = ({ status }: Pod): boolean => status.phase === "Succeeded"

export const hasFailed = (job: Job, pod: Pod): boolean =>
  pod.status.phase === "Failed" || (!awaitsTermination(job) && hasDeletionTimestamp(pod) && !hasSucceeded(pod))

export const containersOf = ({ status }: Pod): ReadonlyArray<ContainerStatus> => [
  ...(status.containerStatuses ?? []),
  ...(status.initContainerStatuses ?? [])
]

type FailureRule = NonNullable<Job["spec"]["podFailurePolicy"]>["rules"][number]

const matches = ({ onExitCodes, onPodConditions = [] }: FailureRule, pod: Pod): boolean => {
  if (onExitCodes === undefined) {
    return onPodConditions.some(({ status, type }) => conditionOf(pod.status.conditions, type)?.status === status)
  }
  const { containerName, operator, values } = onExitCodes
  return containersOf(pod).some(({ name, state }) => {
    const exitCode = state?.terminated?.exitCode ?? 0
    return exitCode !== 0 && (containerName ?? name) === name && values.includes(exitCode) === (operator === "In")
  })
}

/** The action of the first rule of spec.podFailurePolicy that the pod matches. */
export const actionFor = ({ spec }: Job, pod: Pod): string =>
  spec.podFailurePolicy?.rules.find((rule) => matches(rule, pod))?.action ?? "Count"

export interface IndexFailures {
  readonly counted: number
  readonly ignored: number
}

/** The failures of the pod's index before the pod, as its annotations give them. */
export const failuresBefore = (pod: Pod): IndexFailures => ({
  counted: numberIn(pod, failuresAnnotation) ?? 0,
  ignored: numberIn(pod, ignoredAnnotation) ?? 0
})

/** The failures of an index whose last pod is this failed one, or that has had none. */
export const failuresAfter = (job: Job, pod: Pod | undefined): IndexFailures => {
  if (pod === undefined) return { counted: 0, ignored: 0 }
  const { counted, ignored } = failuresBefore(pod)
  return actionFor(job, pod) === "Ignore" ? { counted, ignored: ignored + 1 } : { counted: counted + 1, ignored }
}

export const podTerms = {
  tracked: `The pod has the finalizer ${trackingFinalizer}.`,
  index: `In an Indexed Job, the number in the pod's annotation ${indexAnnotation}. It is valid if it is below
    spec.completions. A pod without a valid one is active, terminating and done like any other, but is never newly
    finished, and adds nothing to the successes, failures and indexes. The status lists indexes as
    intervals, such as "1,3-5", of which those from spec.completions on are ignored.`,
  "waits for": "A Job waits for its terminating pods if it has a podFailurePolicy, or the podReplacementPolicy Failed.",
  failed: `The pod's phase is Failed. Unless the Job waits for terminating pods, a pod with a deletionTimestamp that has
    not Succeeded has failed too.`,
  action: `That of the first rule of spec.podFailurePolicy that the pod matches, and otherwise Count. onExitCodes
    matches a container or init container, of containerName if that is given, that has terminated with a code other than
    0 that is In or NotIn the values. onPodConditions matches a condition of one of these types with that status.`,
  "failures of its index": `The counted and the ignored failures, in the annotations ${failuresAnnotation} and
    ${ignoredAnnotation}; an absent, negative or malformed one is 0. After a failed pod they are that pod's, with one
    more ignored if its action is Ignore, and otherwise one more counted.`
}
