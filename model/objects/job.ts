/**
 * The type of a Job as the API server stores it, with its defaults and generated selector. Spec:
 * model/controllers/job.ts.
 *
 * Source: kubernetes apis/batch/v1/defaults.go SetDefaults_Job, registry/batch/job/strategy.go, v1.36. The validation
 * is in job/spec.ts and job/status.ts.
 */
import { hasCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { guaranteedPodSpec, type PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"

export type GivenJob = Schemas["io.k8s.api.batch.v1.Job"]
export type JobSpec = Replace<
  With<Schemas["io.k8s.api.batch.v1.JobSpec"], "backoffLimit" | "completionMode" | "manualSelector" | "parallelism"
    | "podReplacementPolicy" | "selector" | "suspend">,
  { readonly template: PodTemplate }>
export type JobStatus = Schemas["io.k8s.api.batch.v1.JobStatus"]
export type JobCondition = Schemas["io.k8s.api.batch.v1.JobCondition"]

export interface Job {
  readonly apiVersion: "batch/v1"
  readonly kind: "Job"
  readonly metadata: With<NamespacedMeta, "generation">
  readonly spec: JobSpec
  readonly status: JobStatus
}

export const guaranteedJob: ReadonlyArray<string> = ["metadata.namespace", "metadata.generation", "spec.backoffLimit",
  "spec.completionMode", "spec.manualSelector", "spec.parallelism", "spec.podReplacementPolicy", "spec.selector",
  "spec.suspend", "spec.template.metadata", ...guaranteedPodSpec.map((path) => `spec.template.spec.${path}`), "status"]

export const trackingFinalizer = "batch.kubernetes.io/job-tracking"
export const uidLabel = "batch.kubernetes.io/controller-uid"
export const nameLabel = "batch.kubernetes.io/job-name"
export const legacyUidLabel = "controller-uid"
export const legacyNameLabel = "job-name"

const defaultBackoffLimit = 6 // SetDefaults_Job
/** math.MaxInt32, the default with backoffLimitPerIndex */
const backoffLimit_max = 2_147_483_647

/** A Job without labels gets those of its pod template. */
const withTemplateLabels = (job: Job): Job => {
  const { labels } = job.spec.template.metadata
  return labels === undefined || Object.keys(job.metadata.labels ?? {}).length > 0 ? job
    : { ...job, metadata: { ...job.metadata, labels } }
}

/** SetDefaults_PodFailurePolicyOnPodConditionsPattern */
const defaultFailurePolicy = ({ rules }: NonNullable<JobSpec["podFailurePolicy"]>): JobSpec["podFailurePolicy"] => ({
  rules: rules.map((rule) => rule.onPodConditions === undefined ? rule
    : { ...rule, onPodConditions: rule.onPodConditions.map((one) => ({ ...one, status: one.status || "True" })) })
})

export const defaultJob = (given: Job): Job => {
  const spec = given.spec as GivenJob["spec"] & { readonly template: PodTemplate }
  const { backoffLimitPerIndex, completions, parallelism, podFailurePolicy } = spec!
  return withTemplateLabels({
    ...given,
    spec: {
      backoffLimit: backoffLimitPerIndex === undefined ? defaultBackoffLimit : backoffLimit_max,
      completionMode: "NonIndexed", manualSelector: false, suspend: false,
      podReplacementPolicy: podFailurePolicy === undefined ? "TerminatingOrFailed" : "Failed",
      ...(completions === undefined && parallelism === undefined ? { completions: 1 } : {}), parallelism: 1,
      ...spec!, template: defaultTemplate(spec!.template),
      ...podFailurePolicy?.rules === undefined ? {} : { podFailurePolicy: defaultFailurePolicy(podFailurePolicy) }
    } as JobSpec
  })
}

/** Generates the selector and the template's labels from the Job's uid, unless manualSelector is set. */
export const withSelector = (job: Job): Job => {
  const { metadata: { name, uid }, spec } = job
  if (spec.manualSelector) return job
  const { metadata } = spec.template
  const labels = { [legacyNameLabel]: name, [nameLabel]: name, [legacyUidLabel]: uid, [uidLabel]: uid,
    ...metadata.labels }
  const selector = { ...spec.selector, matchLabels: { [uidLabel]: uid, ...spec.selector?.matchLabels } }
  // Labels that were defaulted from the template are cleared and copied again, now with the generated ones.
  const hasTemplateLabels = equal(job.metadata.labels, metadata.labels)
  return withTemplateLabels({
    ...job, metadata: hasTemplateLabels ? { ...job.metadata, labels: {} } : job.metadata,
    spec: { ...spec, selector, template: { ...spec.template, metadata: { ...metadata, labels } } }
  })
}

export const isIndexed = ({ spec }: Pick<Job, "spec">): boolean => spec.completionMode === "Indexed"
export const isFinished = ({ status }: Pick<Job, "status">): boolean =>
  hasCondition(status, "Complete") || hasCondition(status, "Failed")
