/**
 * A new pod has everything that its template has. Admission may add more.
 * Source: pkg/controller/controller_utils.go GetPodFromTemplate, v1.36.
 */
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

export const followsTemplate = (pod: Pod, { metadata, spec }: PodTemplate): boolean => {
  const { annotations = {}, finalizers = [], labels = {} } = metadata
  return contains(pod.metadata, { annotations, finalizers, labels }) && contains(pod.spec, spec)
}
