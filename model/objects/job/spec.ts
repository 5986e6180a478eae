/**
 * Validates a Job's spec, and updates to it.
 * Source: kubernetes apis/batch/validation ValidateJob, ValidateJobSpecUpdate; registry/batch/job/strategy.go
 * validationOptionsForJob, v1.36.
 */
import {
  type Causes, immutable, invalidValue, notNegative, notSupported, oneOf, required, tooLong
} from "#model/objects/causes.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import { invalidIf, requiredIf, requiredText } from "#model/objects/field-rules.ts"
import {
  isIndexed, type Job, type JobSpec, legacyNameLabel, legacyUidLabel, nameLabel, uidLabel
} from "#model/objects/job.ts"
import { validateFailurePolicy, validateSuccessPolicy } from "#model/objects/job/policies.ts"
import { selects, validateLabelSelector } from "#model/objects/label-selector.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain, domainPrefixedPath } from "#model/objects/names.ts"
import type { PodSpec, PodTemplate } from "#model/objects/pod.ts"
import { validateTemplate } from "#model/objects/pod/template.ts"

const managedBy_max = 63 // maxManagedByLength
const parallelism_max = 100_000 // maxParallelismForIndexedJob
const failedIndexes_max = 100_000 // maxFailedIndexesForIndexedJob
const manyCompletions = 100_000 // completionsSoftLimit
const parallelismOfMany_max = 10_000 // parallelismLimitForHighCompletions
const failedIndexesOfMany_max = 10_000 // maxFailedIndexesLimitForHighCompletions

/** An invalid selector has errors of its own. */
const excludes = (selector: JobSpec["selector"] | undefined, labels: Readonly<Record<string, string>> = {}): boolean =>
  selector === undefined || (!selects(selector, labels) && validateLabelSelector(selector, "").length === 0)

/** Validates the generated selector and labels. */
const validateGenerated = ({ metadata: { name, uid }, spec }: Job): Causes => {
  // A missing selector is reported as required.
  if (spec.manualSelector || spec.selector === undefined) return []
  const expected = { [legacyUidLabel]: uid, [legacyNameLabel]: name, [uidLabel]: uid, [nameLabel]: name }
  const { labels = {} } = spec.template.metadata
  return [
    ...Object.entries(expected).flatMap(([label, value]): Causes => {
      const field = `spec.template.metadata.labels[${label}]`
      return labels[label] === value ? []
        : [labels[label] === undefined ? required(field, `must be '${value}'`)
          : invalidValue(field, labels, `must be '${value}'`)]
    }),
    ...(!excludes(spec.selector, expected) ? []
      : [invalidValue("spec.selector", spec.selector, "`selector` not auto-generated")])
  ]
}

const validateManager = (managedBy: string): Causes => {
  const field = "spec.managedBy"
  return [
    ...requiredText(field, managedBy, domainPrefixedPath),
    ...(managedBy.length > managedBy_max ? [tooLong(field, managedBy_max)] : [])
  ]
}

const validateManyIndexes = ({ maxFailedIndexes, parallelism }: JobSpec): Causes => {
  const detail = (most: number): string => `must be less than or equal to ${most} when completions are above `
    + `${manyCompletions} and used with backoff limit per index`
  return [
    ...(maxFailedIndexes === undefined
      ? [required("spec.maxFailedIndexes", `must be specified when completions is above ${manyCompletions}`)] : []),
    ...(parallelism > parallelismOfMany_max
      ? [invalidValue("spec.parallelism", parallelism, detail(parallelismOfMany_max))] : []),
    ...((maxFailedIndexes ?? 0) > failedIndexesOfMany_max
      ? [invalidValue("spec.maxFailedIndexes", maxFailedIndexes, detail(failedIndexesOfMany_max))] : [])
  ]
}

const validateIndexed = (spec: JobSpec): Causes => {
  const { backoffLimitPerIndex, completions, maxFailedIndexes, parallelism } = spec
  return [
    ...(completions === undefined ? [required("spec.completions", "when completion mode is Indexed")] : []),
    ...(parallelism > parallelism_max ? [invalidValue("spec.parallelism", parallelism,
      `must be less than or equal to ${parallelism_max} when completion mode is Indexed`)] : []),
    ...(maxFailedIndexes !== undefined && completions !== undefined && maxFailedIndexes > completions
      ? [invalidValue("spec.maxFailedIndexes", maxFailedIndexes, "must be less than or equal to completions")] : []),
    ...((maxFailedIndexes ?? 0) > failedIndexes_max ? [invalidValue("spec.maxFailedIndexes", maxFailedIndexes,
      `must be less than or equal to ${failedIndexes_max}`)] : []),
    ...((completions ?? 0) > manyCompletions && backoffLimitPerIndex !== undefined ? validateManyIndexes(spec) : [])
  ]
}

const validateMode = (spec: JobSpec): Causes => {
  if (spec.completionMode === "Indexed") return validateIndexed(spec)
  if (spec.completionMode !== "NonIndexed") {
    return [notSupported("spec.completionMode", spec.completionMode, ["NonIndexed", "Indexed"])]
  }
  return (["backoffLimitPerIndex", "maxFailedIndexes"] as const).flatMap((name): Causes =>
    spec[name] === undefined ? [] : [invalidValue(`spec.${name}`, spec[name], "requires indexed completion mode")])
}

const restarts = ["OnFailure", "Never"]
const validateRestarts = ({ podFailurePolicy, template }: JobSpec): Causes => {
  const field = "spec.template.spec.restartPolicy"
  const { restartPolicy } = template.spec
  if (restartPolicy === "Always") return [required(field, "valid values: \"OnFailure\", \"Never\"")]
  return podFailurePolicy === undefined || restartPolicy === "Never" ? oneOf(field, restartPolicy, restarts)
    : [invalidValue(field, restartPolicy, "only \"Never\" is supported when podFailurePolicy is specified")]
}

const natural = ["parallelism", "completions", "activeDeadlineSeconds", "backoffLimit", "ttlSecondsAfterFinished",
  "backoffLimitPerIndex", "maxFailedIndexes"] as const

export const validateJobSpec = (spec: JobSpec): Causes => {
  const { backoffLimitPerIndex, completions = 0, managedBy, maxFailedIndexes, podFailurePolicy, successPolicy } = spec
  return [
    ...natural.flatMap((name) => notNegative(`spec.${name}`, spec[name])),
    ...(maxFailedIndexes !== undefined && backoffLimitPerIndex === undefined
      ? [required("spec.backoffLimitPerIndex", "when maxFailedIndexes is specified")] : []),
    ...(managedBy === undefined ? [] : validateManager(managedBy)), ...validateMode(spec),
    ...(podFailurePolicy === undefined ? [] : validateFailurePolicy(podFailurePolicy, spec)),
    ...(successPolicy === undefined ? [] : isIndexed({ spec }) ? validateSuccessPolicy(successPolicy, completions)
      : [invalidValue("spec.successPolicy", successPolicy, "requires indexed completion mode")]),
    ...oneOf("spec.podReplacementPolicy", spec.podReplacementPolicy,
      podFailurePolicy === undefined ? ["Failed", "TerminatingOrFailed"] : ["Failed"]),
    ...validateTemplate(spec.template, "spec.template"), ...validateRestarts(spec),
    ...requiredIf(spec.selector === undefined, "spec.selector"),
    ...validateLabelSelector(spec.selector, "spec.selector"),
    ...invalidIf(excludes(spec.selector, spec.template.metadata.labels), "spec.template.metadata.labels",
      spec.template.metadata.labels, "`selector` does not match template `labels`")
  ]
}

export const validateJob = (job: Job): Causes => {
  const { metadata, spec } = job
  // If the template had no labels, Kubernetes copies the generated ones to the Job only after validation.
  const { labels, ...unlabelled } = metadata
  const generated = [legacyNameLabel, nameLabel, legacyUidLabel, uidLabel]
  const meta = labels === spec.template.metadata.labels && equal(Object.keys(labels ?? {}), generated)
    ? unlabelled : metadata
  const hostname = `${metadata.name}-${(spec.completions ?? 0) - 1}`
  return [
    ...validateMeta(meta, true, dnsSubdomain, true), ...validateGenerated(job), ...validateJobSpec(spec),
    ...(isIndexed(job) && (spec.completions ?? 0) > 0 && dnsLabel(hostname).length > 0 ? [invalidValue("metadata.name",
      metadata.name, `will not able to create pod with invalid DNS label: ${hostname}`)] : [])
  ]
}

/** The template's scheduling fields are mutable while the Job has no pods. */
const placedAs = (old: PodTemplate, template: PodTemplate): PodTemplate => {
  const { affinity, nodeSelector: _selector, schedulingGates: _gates, tolerations: _tolerations, ...rest } = old.spec
  const { affinity: newAffinity, nodeSelector, schedulingGates, tolerations } = template.spec
  const { nodeAffinity: _node, ...others } = affinity ?? {}
  const mergedAffinity =
    { ...others, ...(newAffinity?.nodeAffinity === undefined ? {} : { nodeAffinity: newAffinity.nodeAffinity }) }
  const isEmpty = Object.keys(mergedAffinity).length === 0 && newAffinity === undefined
  const { annotations, labels } = template.metadata
  return {
    metadata: { ...old.metadata, annotations, labels } as PodTemplate["metadata"],
    spec: { ...rest, affinity: isEmpty ? undefined : mergedAffinity, nodeSelector, schedulingGates,
      tolerations } as PodSpec
  }
}
const sized = (old: PodSpec, spec: PodSpec): PodSpec => {
  const lists = ["containers", "initContainers"] as const
  const parts = lists.flatMap((list) => {
    const [before, after] = [old[list], spec[list]]
    return before === undefined || before.length !== after?.length ? [] : [[list, before.map((one, i) =>
      one.name === after[i]!.name ? { ...one, resources: after[i]!.resources } : one)]]
  })
  return { ...old, ...Object.fromEntries(parts) as Partial<PodSpec> }
}

const validateTemplateUpdate = ({ spec: { template } }: Job, existing: Job): Causes => {
  const { spec, status } = existing
  const isOpen = spec.suspend && (status.active ?? 0) === 0
    && (status.startTime === undefined || hasCondition(status, "Suspended"))
  const old = isOpen ? placedAs(spec.template, template) : spec.template
  if (!isOpen) {
    return equal(template, old) ? [] : [invalidValue("spec.template", template, immutable)]
  }
  return equal(template.spec, sized(old.spec, template.spec)) ? []
    : [invalidValue("spec.template.spec", template.spec, immutable)]
}

const fixed = ["completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy", "successPolicy"] as const

export const validateJobUpdate = (job: Job, existing: Job): Causes => {
  const { spec } = job
  const isFixed = (name: keyof JobSpec): Causes =>
    equal(spec[name], existing.spec[name]) ? [] : [invalidValue(`spec.${name}`, spec[name], immutable)]
  const { completions, parallelism } = spec
  return [
    ...validateJob(job), ...validateMetaUpdate(job.metadata, existing.metadata), ...validateJobSpec(spec),
    ...(!isIndexed(job) ? isFixed("completions") : completions === undefined || completions === parallelism
      || completions === existing.spec.completions ? []
      : [invalidValue("spec.completions", completions, "can only be modified in tandem with spec.parallelism")]),
    ...isFixed("selector"), ...validateTemplateUpdate(job, existing), ...fixed.flatMap(isFixed)
  ]
}
