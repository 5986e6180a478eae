/**
 * job/laws: the validation rules for a Job's spec updates and status. Since any controller may manage a Job
 * (managedBy), the API server itself enforces them.
 *
 * Source: kubernetes apis/batch/validation ValidateJobSpecUpdate, validateJobStatus, ValidateJobStatusUpdate;
 * registry/batch/job/strategy.go getStatusValidationOptions, v1.36; invariants 88, 89, 90.
 */
import { onlyIf, type Rules } from "#model/api-server/rules.ts"
import {
  areNatural, areNotRefreshed, areSingle, conditionOf, isTrue, keeps, keepsAllBut
} from "#model/api-server/status-laws.ts"
import { equal } from "#model/objects/equality.ts"
import { millisOf } from "#model/objects/time.ts"
import type { Objects } from "#model/kinds.ts"

export type Job = Objects["jobs"]
type Template = Job["spec"]["template"]
type PodSpec = NonNullable<Template["spec"]>

const hasTrueCondition = ({ status }: Job, type: string): boolean => isTrue(status.conditions, type)
export const isFinished = (job: Job): boolean => hasTrueCondition(job, "Complete") || hasTrueCondition(job, "Failed")
export const isIndexed = ({ spec }: Job): boolean => spec.completionMode === "Indexed"

const immutableFields = ["selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy",
  "successPolicy"] as const

const unplaced = ({ affinity, containers, initContainers, ...rest }: PodSpec): object => {
  const { nodeAffinity: _, ...others } = affinity ?? {}
  const lean = (all: PodSpec["containers"] = []): ReadonlyArray<object> =>
    all.map(({ resources: _resources, ...container }) => container)
  return { ...rest, affinity: others, containers: lean(containers), initContainers: lean(initContainers) }
}
/** Scheduling directives and resources may change only while the Job is suspended and has no active pods. */
const templateIsKept = (before: Job, job: Job): boolean => {
  const [was, is] = [before.spec.template, job.spec.template]
  if (equal(was, is)) return true
  const { active = 0, startTime } = before.status
  return before.spec.suspend === true && active === 0
    && (startTime === undefined || hasTrueCondition(before, "Suspended"))
    && keepsAllBut(unplaced(was.spec!) as PodSpec, unplaced(is.spec!) as PodSpec,
      ["nodeSelector", "tolerations", "schedulingGates"])
}
export const specRules: Rules<[before: Job, job: Job]> = [
  [`an immutable field changed (spec.${immutableFields.join(", ")})`, (before, job) =>
    keeps(before.spec, job.spec, immutableFields)],
  ["spec.template changed in a way that validation forbids", templateIsKept],
  ["spec.completions changed, which only an Indexed Job may do, together with parallelism", (before, job) =>
    job.spec.completions === before.spec.completions
    || (isIndexed(job) && job.spec.completions === job.spec.parallelism)]
]

/** Parses a list of intervals such as "1,3-5,7". */
export const indexesOf = (text: string): ReadonlyArray<readonly [from: number, to: number]> => text === "" ? []
  : text.split(",").map((interval) => {
    const [from, to = from] = interval.split("-").map(Number)
    return [from!, to!] as const
  })
/** True if the intervals are well formed and strictly increasing. */
const areIndexes = (text: string): boolean => {
  let last = -1
  return indexesOf(text).every(([from, to]) => {
    const isNext = Number.isInteger(from) && Number.isInteger(to) && from > last && to >= from
    last = to
    return isNext
  })
}
const overlap = (some: string, others: string): boolean => indexesOf(some).some(([from, to]) =>
  indexesOf(others).some(([otherFrom, otherTo]) => from <= otherTo && otherFrom <= to))

const uncountedOf = ({ status: { uncountedTerminatedPods } }: Job): ReadonlyArray<string> =>
  [...uncountedTerminatedPods?.failed ?? [], ...uncountedTerminatedPods?.succeeded ?? []]

export const countRules: Rules<[job: Job]> = [
  ["a pod count in its status is negative", ({ status: { active, failed, ready, succeeded, terminating } }) =>
    areNatural(active, failed, ready, succeeded, terminating)],
  ["status.ready exceeds status.active", ({ status: { active = 0, ready = 0 } }) => ready <= active],
  ["a pod is listed twice in status.uncountedTerminatedPods", (job) =>
    new Set(uncountedOf(job)).size === uncountedOf(job).length],
  ["status.completedIndexes or failedIndexes is not an increasing list of intervals", ({ status }) =>
    areIndexes(status.completedIndexes ?? "") && areIndexes(status.failedIndexes ?? "")],
  ["an index is both completed and failed", ({ status }) =>
    !overlap(status.completedIndexes ?? "", status.failedIndexes ?? "")]
]

/** A Job has one outcome, announced by an interim condition, and finishes with nothing left to do. */
export const outcomeRules: Rules<[job: Job]> = [
  ["it has two conditions of one type", ({ status }) => areSingle(status.conditions)],
  ["it is Complete without the condition SuccessCriteriaMet", (job) =>
    !hasTrueCondition(job, "Complete") || hasTrueCondition(job, "SuccessCriteriaMet")],
  ["it is Failed without the condition FailureTarget", (job) =>
    !hasTrueCondition(job, "Failed") || hasTrueCondition(job, "FailureTarget")],
  ["it has conditions of both success and failure", (job) =>
    !(hasTrueCondition(job, "SuccessCriteriaMet")
      && (hasTrueCondition(job, "FailureTarget") || hasTrueCondition(job, "Failed")))],
  ["it has only one of status.completionTime and the Complete condition", (job) =>
    hasTrueCondition(job, "Complete") === (job.status.completionTime !== undefined)],
  ["status.completionTime is before status.startTime", ({ status: { completionTime, startTime } }) =>
    completionTime === undefined || startTime === undefined || !(millisOf(completionTime) < millisOf(startTime))],
  ...onlyIf(isFinished, [
    ["it is finished while pods are active", ({ status: { active = 0 } }) => active <= 0],
    ["it is finished while pods are terminating", ({ status: { terminating = 0 } }) => terminating <= 0],
    ["it is finished while pods are uncounted", (job) => uncountedOf(job).length === 0],
    ["it is finished without status.startTime", ({ spec, status }) =>
      status.startTime !== undefined || (spec.suspend === true && spec.completions === 0)]
  ])
]

const final = ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"] as const
const builtIn = "kubernetes.io/job-controller"

/** An outcome is final, and pod counts do not decrease. */
export const statusRules: Rules<[before: Job, job: Job]> = [
  ["a condition was rewritten although its status and reason are unchanged", (before, { spec, status }) =>
    (spec.managedBy ?? builtIn) !== builtIn || areNotRefreshed(before.status.conditions, status.conditions)],
  ["a final condition was withdrawn", (before, job) =>
    final.every((type) => !hasTrueCondition(before, type) || hasTrueCondition(job, type))],
  ["status.failed decreased", (before, job) => (job.status.failed ?? 0) >= (before.status.failed ?? 0)],
  ["status.succeeded decreased", (before, job) => (isIndexed(job) && job.spec.completions === job.spec.parallelism)
    || (job.status.succeeded ?? 0) >= (before.status.succeeded ?? 0)],
  ["status.completionTime changed", ({ status: was }, { status: is }) =>
    was.completionTime === undefined || is.completionTime === undefined || is.completionTime === was.completionTime],
  ["status.startTime changed although it was neither suspended nor resumed", (before, { spec, status }) =>
    before.status.startTime === undefined || status.startTime === before.status.startTime || spec.suspend === true
    || (hasTrueCondition(before, "Suspended") && conditionOf(status.conditions, "Suspended")?.status === "False")]
]

/** Unless manualSelector is set, the Job selects its pods by its UID, and the template carries its UID and name. */
const selectsItsOwn = ({ metadata: { name, uid }, spec: { manualSelector, selector, template } }: Job): boolean => {
  const labels = template.metadata?.labels ?? {}
  return manualSelector === true || (selector?.matchLabels?.["batch.kubernetes.io/controller-uid"] === uid
    && labels["batch.kubernetes.io/controller-uid"] === uid && labels["batch.kubernetes.io/job-name"] === name)
}
/** Source: registry/batch/job/strategy.go PrepareForCreate, generateSelector. */
export const creationRules: Rules<[job: Job]> = [
  ["it is created with a status", ({ status }) => Object.keys(status).length === 0],
  ["its generated selector or template labels do not carry its own UID and name", selectsItsOwn]
]
