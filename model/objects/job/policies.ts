/**
 * Validates a Job's podFailurePolicy and successPolicy.
 * Source: kubernetes apis/batch/validation validatePodFailurePolicy, validateSuccessPolicy, v1.36.
 */
import {
  type Causes, duplicate, each, invalidValue, notNegative, notSupported, required, tooLong, tooMany, unfit
} from "#model/objects/causes.ts"
import type { JobSpec } from "#model/objects/job.ts"
import { countOf } from "#model/objects/job/indexes.ts"
import { qualifiedName } from "#model/objects/names.ts"

type FailurePolicy = NonNullable<JobSpec["podFailurePolicy"]>
type FailureRule = FailurePolicy["rules"][number]
type SuccessRule = NonNullable<JobSpec["successPolicy"]>["rules"][number]

const rules_max = 20 // maxPodFailurePolicyRules, maxSuccessPolicyRule, maxPodFailurePolicyOnPodConditionsPatterns
const exitCodes_max = 255 // maxPodFailurePolicyOnExitCodesValues
const succeededIndexes_max_bytes = 64 * 1024 // maxJobSuccessPolicySucceededIndexesLimit

const actions = ["Count", "FailIndex", "FailJob", "Ignore"]
const operators = ["In", "NotIn"]
const statuses = ["False", "True", "Unknown"]
const quoted = (all: ReadonlyArray<string>): string => `valid values: [${all.map((one) => `"${one}"`).join(" ")}]`
const chosen = (field: string, value: string | undefined, from: ReadonlyArray<string>): Causes =>
  value === undefined || value === "" ? [required(field, quoted(from))]
    : from.includes(value) ? [] : [notSupported(field, value, from)]

const validateExitCodes = (
  { containerName, operator, values = [] }: NonNullable<FailureRule["onExitCodes"]>, field: string,
  containers: ReadonlyArray<string>
): Causes => [
  ...chosen(`${field}.operator`, operator, operators),
  ...(containerName === undefined || containers.includes(containerName) ? [] : [invalidValue(`${field}.containerName`,
    containerName, "must be one of the container or initContainer names in the pod template")]),
  ...(values.length === 0 ? [invalidValue(`${field}.values`, values, "at least one value is required")]
    : values.length > exitCodes_max ? [tooMany(`${field}.values`, values.length, exitCodes_max)] : []),
  ...values.flatMap((value, i): Causes => [
    ...(operator === "In" && value === 0
      ? [invalidValue(`${field}.values[${i}]`, value, "must not be 0 for the In operator")] : []),
    ...(values.indexOf(value) < i ? [duplicate(`${field}.values[${i}]`, value)] : [])
  ]),
  ...(values.every((value, i) => i === 0 || values[i - 1]! <= value) ? []
    : [invalidValue(`${field}.values`, values, "must be ordered")])
]

const validateFailureRule = (
  { action, onExitCodes, onPodConditions = [] }: FailureRule, field: string, spec: JobSpec,
  containers: ReadonlyArray<string>
): Causes => [
  ...(action === "FailIndex" ? spec.backoffLimitPerIndex === undefined
    ? [invalidValue(`${field}.action`, action, "requires the backoffLimitPerIndex to be set")] : []
    : chosen(`${field}.action`, action, actions)),
  ...(onExitCodes === undefined ? [] : validateExitCodes(onExitCodes, `${field}.onExitCodes`, containers)),
  ...(onPodConditions.length > rules_max
    ? [tooMany(`${field}.onPodConditions`, onPodConditions.length, rules_max)] : []),
  ...onPodConditions.flatMap(({ status, type }, i) => [
    ...each(`${field}.onPodConditions[${i}].type`, type, qualifiedName(type)),
    ...chosen(`${field}.onPodConditions[${i}].status`, status, statuses)
  ]),
  ...(onExitCodes !== undefined && onPodConditions.length > 0
    ? [unfit(field, "specifying both OnExitCodes and OnPodConditions is not supported")] : []),
  ...(onExitCodes === undefined && onPodConditions.length === 0
    ? [unfit(field, "specifying one of OnExitCodes and OnPodConditions is required")] : [])
]

export const validateFailurePolicy = ({ rules }: FailurePolicy, spec: JobSpec): Causes => {
  const { containers, initContainers = [] } = spec.template.spec
  const names = [...containers, ...initContainers].map(({ name }) => name)
  const field = "spec.podFailurePolicy.rules"
  return [
    ...(rules.length > rules_max ? [tooMany(field, rules.length, rules_max)] : []),
    ...rules.flatMap((rule, i) => validateFailureRule(rule, `${field}[${i}]`, spec, names))
  ]
}

const validateSuccessRule = (
  { succeededCount, succeededIndexes }: SuccessRule, field: string, completions: number
): Causes => {
  const count = succeededIndexes === undefined ? undefined : countOf(succeededIndexes, completions)
  const indexCount = typeof count === "number" ? count : 0
  const atMost = (maximum: number, boundName: string): Causes =>
    succeededCount === undefined || succeededCount <= maximum ? []
    : [invalidValue(`${field}.succeededCount`, succeededCount,
      `must be less than or equal to ${maximum} (${boundName})`)]
  return [
    ...(succeededCount === undefined && succeededIndexes === undefined
      ? [required(field, "at least one of succeededCount or succeededIndexes must be specified")] : []),
    ...((succeededIndexes ?? "").length > succeededIndexes_max_bytes
      ? [tooLong(`${field}.succeededIndexes`, succeededIndexes_max_bytes)] : []),
    ...(typeof count === "string" ? [invalidValue(`${field}.succeededIndexes`, succeededIndexes,
      `error parsing succeededIndexes: ${count}`)] : []),
    ...notNegative(`${field}.succeededCount`, succeededCount),
    ...atMost(completions, "the number of specified completions"),
    ...(succeededIndexes === undefined ? []
      : atMost(indexCount, "the number of indexes in the specified succeededIndexes field"))
  ]
}

export const validateSuccessPolicy = (
  { rules = [] }: NonNullable<JobSpec["successPolicy"]>, completions: number
): Causes => {
  const field = "spec.successPolicy.rules"
  return [
    ...(rules.length === 0
      ? [required(field, "at least one rules must be specified when the successPolicy is specified")] : []),
    ...(rules.length > rules_max ? [tooMany(field, rules.length, rules_max)] : []),
    ...rules.flatMap((rule, i) => validateSuccessRule(rule, `${field}[${i}]`, completions))
  ]
}
