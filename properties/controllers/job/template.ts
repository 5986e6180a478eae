/**
 * A Job's pods contain every field of its template. Admission may add more.
 * Source: pkg/controller/controller_utils.go GetPodFromTemplate; job/indexed_job_utils.go
 * addCompletionIndexEnvVariable, v1.36.
 */
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { indexAnnotation } from "#properties/controllers/job/fields.ts"

type Fields = Readonly<Record<string, unknown>>

/** True if `actual` contains every field and list item of `expected`. Empty values may be omitted. */
const contains = (actual: unknown, expected: unknown): boolean => {
  if (typeof expected !== "object" || expected === null) return actual === expected || expected === null
  if (Object.keys(expected).length === 0) return true
  if (typeof actual !== "object" || actual === null) return false
  return Array.isArray(expected)
    ? Array.isArray(actual) && expected.every((one) => actual.some((other) => contains(other, one)))
    : Object.entries(expected).every(([field, value]) => contains((actual as Fields)[field], value))
}

/** A variable of that name in the template takes precedence. */
const variable = { name: "JOB_COMPLETION_INDEX",
  valueFrom: { fieldRef: { apiVersion: "v1", fieldPath: `metadata.labels['${indexAnnotation}']` } } }
const hasIndexVariable = ({ spec }: Pod, { spec: { template } }: Job): boolean =>
  [...spec.containers, ...spec.initContainers ?? []].every(({ env = [], name }) => {
    const expected =
      [...template.spec.containers, ...template.spec.initContainers ?? []].find((one) => one.name === name)
    return expected === undefined || expected.env?.some((one) => one.name === variable.name) === true
      || contains(env, [variable])
  })

/** The part of the template that the pod lacks, if any. */
export const missingFromTemplate = (pod: Pod, job: Job): string | undefined => {
  const { metadata: { annotations = {}, finalizers = [], labels = {} }, spec } = job.spec.template
  const { metadata } = pod
  if (!contains(metadata, { annotations, finalizers, labels })) return "a label, an annotation or a finalizer"
  // A pod of an Indexed Job gets its own hostname.
  const expected = Object.entries(spec).filter(([field]) => field !== "hostname" || !isIndexed(job))
  const field = expected.find(([name, value]) => !contains((pod.spec as unknown as Fields)[name], value))?.[0]
  return field ?? (isIndexed(job) && !hasIndexVariable(pod, job) ? "its index in the environment" : undefined)
}
