/**
 * controllers/job/writes: decides which pods a Job creates and deletes.
 * Source: pkg/controller/job/job_controller.go manageJob, activePodsForRemoval; indexed_job_utils.go, v1.36.
 * Deviates: Pods that tie on every criterion for deletion stay in the informer's order. Kubernetes takes them in the
 * order of a map. (row job-scale-down-ties)
 * Deviates: The same holds in an Indexed Job, where Kubernetes deletes the lowest index first among up to 12 pods.
 * (row indexed-job-ties)
 */
import { ownerReference, type Write } from "#impl/controller.ts"
import { byRestarts, phaseRank, readySince } from "#impl/controller/pod-progress.ts"
import { type BackOff, backoffRemaining_ms } from "#impl/controllers/job/back-off.ts"
import {
  endedAt_ms, failuresAnnotation, failuresBefore, ignoredAnnotation, ignoredBefore, indexAnnotation, indexOf, isTracked,
  replacesOnlyFailed
} from "#impl/controllers/job/pods.ts"
import { failureOf } from "#impl/controllers/job/policies.ts"
import type { Tally } from "#impl/controllers/job/tally.ts"
import * as limits from "#model/limits/controllers/job.ts"
import { isIndexed, type Job, trackingFinalizer } from "#model/objects/job.ts"
import type { GivenContainer, GivenPod, Pod } from "#model/objects/pod.ts"
import { isTerminating } from "#model/objects/pod/phase.ts"
import { millisOf } from "#model/objects/time.ts"

export const withoutFinalizer = { metadata: { "$deleteFromPrimitiveList/finalizers": [trackingFinalizer] } }
const generatedName_max = 58 // MaxGeneratedNameLength; apiserver storage/names/generate.go, v0.36

/** Deletion order (ActivePods): unbound, earlier phase, not ready, ready for less time, more restarts, younger. */
const byProgress = (a: Pod, b: Pod): number => {
  const by = (rank: (pod: Pod) => number): number => rank(a) === rank(b) ? 0 : rank(a) < rank(b) ? -1 : 1
  return by(({ spec }) => spec.nodeName ? 1 : 0) || by(phaseRank) || by((pod) => Number(readySince(pod) !== undefined))
    || by((pod) => -(readySince(pod) ?? 0)) || byRestarts(a, b)
    || by(({ metadata }) => -millisOf(metadata.creationTimestamp))
}

/** The pods to delete. In an Indexed Job, pods with an invalid or duplicate index always go, and go first. */
const victims = (job: Job, active: ReadonlyArray<Pod>, atLeast: number): ReadonlyArray<Pod> => {
  const sorted = [...active].sort(byProgress)
  const isLast = (pod: Pod, i: number): boolean => {
    const index = indexOf(job, pod)
    return index !== undefined && !sorted.slice(i + 1).some((other) => indexOf(job, other) === index)
  }
  const uniquePods = isIndexed(job) ? sorted.filter(isLast) : sorted
  const duplicates = isIndexed(job) ? sorted.filter((pod, i) => !isLast(pod, i)) : []
  return [...duplicates, ...uniquePods.slice(0, Math.max(0, atLeast - duplicates.length))]
}

const indexVariable = "JOB_COMPLETION_INDEX"
/** Adds JOB_COMPLETION_INDEX to each container that does not define it. */
const withIndexVariable = (containers: ReadonlyArray<GivenContainer>): ReadonlyArray<GivenContainer> =>
  containers.map((container) => {
    const { env = [] } = container
    const valueFrom = { fieldRef: { fieldPath: `metadata.labels['${indexAnnotation}']` } }
    return env.some(({ name }) => name === indexVariable) ? container
      : { ...container, env: [...env, { name: indexVariable, valueFrom }] }
  })

/** The counted and ignored failures of an index, including that of the `failed` pod. */
const failuresWith = (job: Job, failed: Pod | undefined): readonly [counted: number, ignored: number] => {
  if (failed === undefined) return [0, 0]
  const isCounted = failureOf(job, failed).counts
  return [failuresBefore(failed) + Number(isCounted), ignoredBefore(failed) + Number(!isCounted)]
}

const podOf = (job: Job, index: number | undefined, replaced: Pod | undefined): GivenPod => {
  const { metadata: { name, namespace }, spec: { backoffLimitPerIndex, template } } = job
  const { metadata: { annotations, finalizers = [], labels }, spec } = template
  const suffix = index === undefined ? "-" : `-${index}-`
  const metadata = {
    generateName: `${index === undefined ? name : name.slice(0, generatedName_max - suffix.length)}${suffix}`,
    namespace, labels: { ...labels }, ...(annotations && { annotations }),
    finalizers: finalizers.includes(trackingFinalizer) ? finalizers : [...finalizers, trackingFinalizer],
    ownerReferences: [ownerReference("jobs", job)]
  }
  if (index === undefined) return { apiVersion: "v1", kind: "Pod", metadata, spec }
  const [failures, ignored] = failuresWith(job, replaced)
  return {
    apiVersion: "v1", kind: "Pod",
    metadata: {
      ...metadata, labels: { ...labels, [indexAnnotation]: `${index}` },
      annotations: { ...annotations, [indexAnnotation]: `${index}`,
        ...(backoffLimitPerIndex === undefined ? {} : { [failuresAnnotation]: `${failures}` }),
        ...(ignored === 0 ? {} : { [ignoredAnnotation]: `${ignored}` }) }
    },
    spec: {
      ...spec, hostname: `${name}-${index}`, containers: withIndexVariable(spec.containers),
      ...(spec.initContainers && { initContainers: withIndexVariable(spec.initContainers) })
    }
  }
}

export const deletions = (pods: ReadonlyArray<Pod>, removesFinalizer: boolean): ReadonlyArray<Write> =>
  pods.map((object) => ({
    verb: "delete", resource: "pods", object,
    ...(removesFinalizer && isTracked(object) ? { first: withoutFinalizer } : {})
  }))

/** The lowest `count` indexes that are neither finished nor held by a pod. */
const missingIndexes = (job: Job, { active, completed, failedIndexes, pods }: Tally, count: number):
  ReadonlyArray<number> => {
  const taken = new Set<number | undefined>([...completed, ...failedIndexes ?? [],
    ...[...active, ...replacesOnlyFailed(job) ? pods.filter(isTerminating) : []].map((pod) => indexOf(job, pod))])
  const missing: Array<number> = []
  for (let i = 0; i < (job.spec.completions ?? 0) && missing.length < count; i++) if (!taken.has(i)) missing.push(i)
  return missing
}

/** A delayed sync is never sooner than a batched one (enqueueSyncJobWithDelay). */
const waitFor = (wait_ms: number): PlannedWrites => ({ writes: [], wait_ms: Math.max(wait_ms, limits.batch_ms) })

const creations = (job: Job, tally: Tally, count: number, backOff: BackOff, now_ms: number): PlannedWrites => {
  if (job.spec.backoffLimitPerIndex === undefined) {
    const wait_ms = backoffRemaining_ms(backOff, now_ms)
    if (wait_ms > 0) return waitFor(wait_ms)
  }
  if (!isIndexed(job)) {
    const object = podOf(job, undefined, undefined)
    return { writes: Array.from({ length: count }, () => ({ verb: "create", resource: "pods", object })) }
  }
  const { awaited } = tally
  const waits = new Map(missingIndexes(job, tally, count).map((index) => {
    const last = awaited.get(index)
    return [index, last === undefined ? 0 : backoffRemaining_ms(
      { failures: failuresBefore(last) + ignoredBefore(last) + 1, last_ms: endedAt_ms(last), limit: backOff.limit },
      now_ms)]
  }))
  const due = [...waits].filter(([, wait_ms]) => wait_ms === 0).map(([index]) => index)
  if (due.length === 0) return waitFor(Math.min(...waits.values()))
  return { writes: due.map((index) =>
    ({ verb: "create", resource: "pods", object: podOf(job, index, awaited.get(index)) })) }
}

export interface PlannedWrites {
  readonly writes: ReadonlyArray<Write>
  /** Set if pods are missing but the back-off has not expired. */
  readonly wait_ms?: number
}

/** Returns either deletions or creations, never both. */
export const writesOf = (job: Job, tally: Tally, backOff: BackOff, now_ms: number): PlannedWrites => {
  const { completions, parallelism, suspend } = job.spec
  const { active, succeeded, terminating } = tally
  if (suspend) return { writes: deletions(victims(job, active, active.length), true) }
  const desiredActive = completions === undefined ? succeeded > 0 ? active.length : parallelism
    : Math.max(0, Math.min(parallelism, completions - succeeded))
  const surplus = victims(job, active, Math.max(0, active.length - desiredActive)).slice(0, limits.burst_max)
  if (surplus.length > 0) return { writes: deletions(surplus, true) }
  const missing = desiredActive - active.length - (replacesOnlyFailed(job) ? terminating : 0)
  return missing <= 0 ? { writes: [] } : creations(job, tally, Math.min(missing, limits.burst_max), backOff, now_ms)
}
