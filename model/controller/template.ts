/**
 * A new pod has everything that its template has. Admission may add more.
 * Source: pkg/controller/controller_utils.go GetPodFromTemplate, v1.36.
 */
import { isNamedAfter } from "#model/controller.ts"
import { type Difference, valueText } from "#model/difference.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod, PodTemplate } from "#model/objects/pod.ts"

type Fields = Readonly<Record<string, unknown>>

/** True if `actual` has every field and list item of `expected`. Empty values may be omitted. */
export const contains = (actual: unknown, expected: unknown): boolean => {
  if (actual === expected || expected === null) return true
  if (typeof expected !== "object") return false
  if (Object.keys(expected).length === 0) return true
  if (typeof actual !== "object" || actual === null) return false
  if (Array.isArray(expected)) {
    return Array.isArray(actual) && expected.every((item) => actual.some((other) => contains(other, item)))
  }
  return Object.entries(expected).every(([field, value]) => contains((actual as Fields)[field], value))
}

const nameOf = (item: unknown): unknown => (item as Fields | null)?.["name"]

/** The innermost field for which `contains` is false. It follows the items of a list by their names. */
export const firstLacking = (field: string, actual: unknown, expected: unknown): Difference | undefined => {
  if (contains(actual, expected)) return undefined
  if (Array.isArray(expected) && Array.isArray(actual)) {
    const item: unknown = expected.find((wanted) => !contains(actual, [wanted]))
    const index = actual.findIndex((other) => nameOf(item) !== undefined && nameOf(other) === nameOf(item))
    if (index >= 0) return firstLacking(`${field}[${index}]`, actual[index], item)
    return { field, found: valueText(actual), expected: `the item ${valueText(item)}` }
  }
  if (typeof expected === "object" && typeof actual === "object" && actual !== null) {
    for (const [key, value] of Object.entries(expected!)) {
      const inner = firstLacking(`${field}.${key}`, (actual as Fields)[key], value)
      if (inner !== undefined) return inner
    }
  }
  return { field, found: valueText(actual), expected: valueText(expected) }
}

export const differenceFromTemplate = (pod: Pod, { metadata, spec }: PodTemplate): Difference | undefined => {
  const { annotations = {}, finalizers = [], labels = {} } = metadata
  // The API server stores a negative grace period as 1 in a pod, but not in a template (Convert_v1_Pod_To_core_Pod).
  const grace = (spec.terminationGracePeriodSeconds ?? 0) < 0 ? { terminationGracePeriodSeconds: 1 } : undefined
  return (
    firstLacking("metadata", pod.metadata, { annotations, finalizers, labels }) ??
    firstLacking("spec", pod.spec, grace === undefined ? spec : { ...spec, ...grace })
  )
}

/** A generated name begins with the owner's name and a hyphen. */
export const differenceOfName = (owner: ApiObject, pod: Pod): Difference | undefined => {
  if (isNamedAfter(owner, pod)) return undefined
  return {
    field: "metadata.name",
    found: valueText(pod.metadata.name),
    expected: `the prefix "${owner.metadata.name}-"`
  }
}
