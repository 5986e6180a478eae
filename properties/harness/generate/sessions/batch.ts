/** Sessions about Jobs and CronJobs. */
import * as fc from "fast-check"
import {
  after, container, create, evict, type Fields, inStages, kept, labelled, named, nthPod, ownerReference, patch, podsOf,
  podSpecWith, type Sessions
} from "#harness/generate/sessions/steps.ts"

const exiting = (exitCode: number, run_ms = 1_000, rest: Fields = {}): Fields =>
  podSpecWith({ restartPolicy: "Never" }, container(rest, { kind: "job", run_ms, exitCode }))
const jobSpec = (name: string, rest: Fields, spec: Fields, metadata: Fields = {}): Fields =>
  ({ template: { metadata: { labels: labelled(name), ...metadata }, spec }, ...rest })
const job = (name: string, rest: Fields, spec: Fields, metadata?: Fields) =>
  create("jobs", named(name, { spec: jobSpec(name, rest, spec, metadata) }))
const indexed = { completionMode: "Indexed", completions: 3, parallelism: 3 }
const onCode = (action: string, operator: string, value: number): Fields =>
  ({ action, onExitCodes: { containerName: "main", operator, values: [value] } })
const onDisruption = { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }
const indexKey = "batch.kubernetes.io/job-completion-index"

const cronJob = (name: string, rest: Fields, metadata: Fields = {}) => create("cronjobs", named(name, { spec: {
  schedule: "@every 20s", jobTemplate: { metadata, spec: jobSpec(name, {}, exiting(0)) }, ...rest } }))

export const batchSessions: Sessions = {
  "job.failurePolicy": () => fc.tuple(fc.constantFrom("FailIndex", "Count", "FailJob"), fc.constantFrom(0, 1, 3))
    .chain(([action, maxFailedIndexes]) => inStages(
      [job("failing", { ...indexed, backoffLimitPerIndex: 1, maxFailedIndexes, podFailurePolicy: { rules: [
        onDisruption, onCode("FailJob", "In", 42), onCode(action, "NotIn", 2)] } }, exiting(1, 8_000))],
      [podsOf("failing"), evict(nthPod(0))])),
  "job.successPolicy": () => fc.constantFrom<Fields>({ succeededIndexes: "0,2" }, { succeededCount: 2 },
    { succeededIndexes: "1-2", succeededCount: 1 }).chain((rule) => inStages(
    [job("enough", { ...indexed, parallelism: 1, successPolicy: { rules: [rule] } },
      exiting(0, 1_000, { env: [{ name: "JOB_COMPLETION_INDEX", value: "own" }] }),
        { annotations: { note: "kept" } })])),
  /** The Job releases a pod whose labels change, and adopts it when they match again. */
  "job.releaseAndAdopt": () => inStages(
    [job("keeper", { manualSelector: true, selector: { matchLabels: labelled("keeper") } }, exiting(0, 25_000))],
    [podsOf("keeper"), patch("pods", nthPod(0), { metadata: { labels: labelled("other") } })],
    [patch("pods", nthPod(0), { metadata: { labels: labelled("keeper") } })]),
  /** A pod loses its index, or gets that of another. */
  "job.wrongIndex": () => fc.constantFrom(null, "0", "7").chain((index) => inStages(
    [job("numbered", { ...indexed, backoffLimitPerIndex: 1 }, exiting(0, 12_000))],
    [podsOf("numbered"), patch("pods", nthPod(2), { metadata: { annotations: { [indexKey]: index } } })])),
  /** Without completions, the first success ends the creation of pods. */
  "job.workQueue": () => inStages([job("queue", { parallelism: 1 }, exiting(0, 12_000))],
    [patch("jobs", "queue", { spec: { parallelism: 3 } })]),
  "job.longerLifetime": () => inStages([job("brief", { ttlSecondsAfterFinished: 10 }, exiting(0))],
    [patch("jobs", "brief", { spec: { ttlSecondsAfterFinished: 20 } })]),
  "cronJob.rareSchedules": () => inStages([cronJob("never", { schedule: "0 0 30 2 *" }),
    cronJob("often", { successfulJobsHistoryLimit: 1 }, { labels: labelled("often"), annotations: { note: "kept" } })],
  [after(60_000, patch("cronjobs", "often", { spec: { suspend: true } }))]),
  /** As `kubectl create job --from=cronjob/NAME` does. The Jobs start in the same second. */
  "cronJob.manualJobs": () => fc.shuffledSubarray(["a", "b", "c"], { minLength: 3 }).chain((suffixes) => inStages(
    [kept("cron", cronJob("manual", { suspend: true, successfulJobsHistoryLimit: 2 }))],
    suffixes.map((suffix) => create("jobs", named(`manual-${suffix}`, { spec: jobSpec("manual", {}, exiting(0)) },
      { ownerReferences: [ownerReference("cron", { controller: true })] }))))),
  /** The template was copied from a Job's pod, and no rule of the policy matches the failure. */
  "job.copiedTemplate": () => inStages([job("copied", { backoffLimit: 1, podFailurePolicy: { rules: [
    onCode("FailJob", "In", 42)] } }, exiting(1), { finalizers: ["batch.kubernetes.io/job-tracking"] })])
}
