/**
 * A Job's pods contain every field of its template. Admission may add more.
 * Source: pkg/controller/controller_utils.go GetPodFromTemplate; job/indexed_job_utils.go
 * addCompletionIndexEnvVariable, v1.36.
 */
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Line } from "#model/events.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { lately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { indexNote } from "#properties/controllers/job/fields.ts"
import type { History } from "#properties/history.ts"

type Fields = Readonly<Record<string, unknown>>

/** True if `made` contains every field and list item of `given`. Empty values may be omitted. */
const holds = (made: unknown, given: unknown): boolean => {
  if (typeof given !== "object" || given === null) return made === given || given === null
  if (Object.keys(given).length === 0) return true
  if (typeof made !== "object" || made === null) return false
  return Array.isArray(given) ? Array.isArray(made) && given.every((one) => made.some((other) => holds(other, one)))
    : Object.entries(given).every(([field, value]) => holds((made as Fields)[field], value))
}

/** A variable of that name in the template takes precedence. */
const variable = { name: "JOB_COMPLETION_INDEX",
  valueFrom: { fieldRef: { apiVersion: "v1", fieldPath: `metadata.labels['${indexNote}']` } } }
const isTold = ({ spec }: Pod, { spec: { template } }: Job): boolean =>
  [...spec.containers, ...spec.initContainers ?? []].every(({ env = [], name }) => {
    const given = [...template.spec.containers, ...template.spec.initContainers ?? []].find((one) => one.name === name)
    return given === undefined || given.env?.some((one) => one.name === variable.name) === true
      || holds(env, [variable])
  })

/** The part of the template that the pod lacks, if any. */
const missing = (pod: Pod, job: Job): string | undefined => {
  const { metadata: { annotations = {}, finalizers = [], labels = {} }, spec } = job.spec.template
  const { metadata } = pod
  if (!holds(metadata, { annotations, finalizers, labels })) return "a label, an annotation or a finalizer"
  // A pod of an Indexed Job gets its own hostname.
  const given = Object.entries(spec).filter(([field]) => field !== "hostname" || !isIndexed(job))
  const field = given.find(([name, value]) => !holds((pod.spec as unknown as Fields)[name], value))?.[0]
  return field ?? (isIndexed(job) && !isTold(pod, job) ? "its index in the environment" : undefined)
}

/** Accepts any recent version of the template, because a suspended Job's template may change. */
export const lacksOfTemplate = (job: Job, pod: Pod, line: Line, history: History): string | undefined => {
  const lacks = missing(pod, job)
  const { uid } = job.metadata
  if (lacks === undefined || !history.part(WriteOrigins).areClear(line, uid)) return undefined
  const isOfAnother = [...lately(history.now.jobs, uid, line.at_ms)]
    .some((one) => one !== undefined && missing(pod, one) === undefined)
  return isOfAnother ? undefined : `${pod.metadata.name} lacks ${lacks} of its Job's template`
}
