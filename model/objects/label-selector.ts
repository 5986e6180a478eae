/**
 * Validates and evaluates label selectors.
 * Source: apimachinery apis/meta/v1/validation ValidateLabelSelector, meta/v1/helpers.go LabelSelectorAsSelector,
 * v1.36.
 */
import { type Causes, each, forbidden, invalidValue, required } from "#model/objects/causes.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import { validateLabels } from "#model/objects/metadata-rules.ts"
import { labelValue, qualifiedName } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"

type Requirement = NonNullable<LabelSelector["matchExpressions"]>[number]

const validateRequirement = ({ key, operator, values = [] }: Requirement, field: string): Causes => {
  const ofValues = operator === "In" || operator === "NotIn"
    ? values.length === 0 ? [required(`${field}.values`, "must be specified when `operator` is 'In' or 'NotIn'")] : []
    : operator === "Exists" || operator === "DoesNotExist"
      ? values.length === 0 ? []
        : [forbidden(`${field}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")]
      : [invalidValue(`${field}.operator`, operator, "not a valid selector operator")]
  return [
    ...ofValues, ...each(`${field}.key`, key, qualifiedName(key)),
    ...values.flatMap((one, i) => each(`${field}.values[${i}]`, one, labelValue(one)))
  ]
}

export const validateLabelSelector = (selector: LabelSelector | undefined, field: string): Causes => [
  ...validateLabels(selector?.matchLabels ?? {}, `${field}.matchLabels`),
  ...(selector?.matchExpressions ?? []).flatMap((one, i) => validateRequirement(one, `${field}.matchExpressions[${i}]`))
]

export const isEmptySelector = ({ matchExpressions, matchLabels }: LabelSelector): boolean => {
  for (const _ in matchLabels) return false
  return matchExpressions === undefined || matchExpressions.length === 0
}

type Labels = Readonly<Record<string, string>>
/** This loop does not allocate, because controllers run it for every pod of a workload at each change. */
const hasAll = (labels: Labels, wanted: Labels): boolean => {
  for (const key in wanted) if (ownValue(labels, key) !== wanted[key]) return false
  return true
}

export const selects = ({ matchExpressions, matchLabels }: LabelSelector, labels: Labels): boolean =>
  (matchLabels === undefined || hasAll(labels, matchLabels))
  && (matchExpressions === undefined || matchExpressions.every(({ key, operator, values = [] }) => {
    const value = ownValue(labels, key)
    switch (operator) {
      case "In": return value !== undefined && values.includes(value)
      case "NotIn": return value === undefined || !values.includes(value)
      case "Exists": return value !== undefined
      default: return value === undefined
    }
  }))

/** "app=web,tier in (a,b),!old", as the query of a list has it. */
export const selectorText = ({ matchExpressions = [], matchLabels = {} }: LabelSelector): string => {
  const formatRequirement = ({ key, operator, values = [] }: Requirement): string => operator === "Exists" ? key
    : operator === "DoesNotExist" ? `!${key}`
      : `${key} ${operator === "In" ? "in" : "notin"} (${values.toSorted().join(",")})`
  return [...Object.entries(matchLabels).map(([key, value]) => ({ key, text: `${key}=${value}` })),
    ...matchExpressions.map((one) => ({ key: one.key, text: formatRequirement(one) }))]
    .toSorted((a, b) => a.key < b.key ? -1 : a.key > b.key ? 1 : 0).map(({ text }) => text).join(",")
}
