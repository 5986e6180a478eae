/**
 * The type, defaults and validation of a stored CronJob.
 * Source: kubernetes apis/batch/v1/defaults.go, apis/batch/validation validateCronJobSpec, v1.36.
 */
import { type Causes, invalidValue, notNegative, notSupported, oneOf, required } from "#model/objects/causes.ts"
import { isTimeZone, scheduleOf } from "#model/objects/cron-schedule.ts"
import { defaultJob, type Job } from "#model/objects/job.ts"
import { validateJobSpec } from "#model/objects/job/spec.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { defaultTemplate } from "#model/objects/pod/template.ts"

export type GivenCronJob = Schemas["io.k8s.api.batch.v1.CronJob"]
export type CronJob = Replace<With<GivenCronJob, "spec" | "status">, {
  readonly apiVersion: "batch/v1"
  readonly kind: "CronJob"
  readonly metadata: With<NamespacedMeta, "generation">
}>

export const guaranteedCronJob: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

export const scheduledAnnotation = "batch.kubernetes.io/cronjob-scheduled-timestamp"
/** A Job's name has 11 more characters, and must be a label value. */
const name_max = 52

export const defaultCronJob = (given: CronJob): CronJob => {
  const { jobTemplate } = given.spec
  const template = defaultTemplate({ spec: { containers: [] }, ...jobTemplate.spec?.template } as PodTemplate)
  return { ...given, spec: { concurrencyPolicy: "Allow", suspend: false, successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1, ...given.spec,
    jobTemplate: { ...jobTemplate, spec: { ...jobTemplate.spec, template } } } }
}

const validateSchedule = (schedule: string): Causes => {
  if (schedule === "") return [required("spec.schedule")]
  const parsed = schedule.includes("TZ") ? "cannot use TZ or CRON_TZ in schedule, use timeZone field instead"
    : scheduleOf(schedule)
  return typeof parsed === "string" ? [invalidValue("spec.schedule", schedule, parsed)] : []
}

const validateSpec = (spec: CronJob["spec"]): Causes => {
  const { concurrencyPolicy, jobTemplate: { spec: job }, schedule, timeZone } = spec
  const defaulted = defaultJob({ metadata: {}, spec: job } as Job).spec
  return [
    ...validateSchedule(schedule),
    ...timeZone === undefined || isTimeZone(timeZone) ? []
      : [invalidValue("spec.timeZone", timeZone, 
        timeZone === "" ? "timeZone must be nil or non-empty string" : `unknown time zone ${timeZone}`)],
    ...oneOf("spec.concurrencyPolicy", concurrencyPolicy, ["Allow", "Forbid", "Replace"]),
    // The template gets no default for completions, which the Indexed mode requires.
    ...validateJobSpec({ ...defaulted, completions: job?.completions, selector: {} } as Job["spec"])
      .map((cause) => ({ ...cause, field: `spec.jobTemplate.${cause.field}` })),
    ...job?.selector === undefined ? []
      : [invalidValue("spec.jobTemplate.spec.selector", job.selector, "`selector` will be auto-generated")],
    ...job?.manualSelector ? [notSupported("spec.jobTemplate.spec.manualSelector", true, ["nil", "false"])] : [],
    ...(["startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"] as const)
      .flatMap((field) => notNegative(`spec.${field}`, spec[field]))
  ]
}

export const validateCronJob = ({ metadata, spec }: CronJob): Causes => [
  ...validateMeta(metadata, true, dnsSubdomain, true), ...validateSpec(spec),
  ...(metadata.name ?? "").length <= name_max ? []
    : [invalidValue("metadata.name", metadata.name, `must be no more than ${name_max} characters`)]
]

export const validateCronJobUpdate = ({ metadata, spec }: CronJob, existing: CronJob): Causes =>
  [...validateMetaUpdate(metadata, existing.metadata), ...validateSpec(spec)]
