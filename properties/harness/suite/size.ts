/** Tells the cases that take seconds of CPU time. A campaign plays them last, and does not vary them. */
import type { Case } from "#properties/cases/case.ts"
import { lengthOf_ms } from "#harness/suite/input.ts"

/** ASSUMED: a case with this many objects, or of this length, is large. */
const large = { objects: 100, length_ms: 600_000 }

export const isLarge = (one: Case): boolean => {
  const steps = [...one.given, ...(one.when ?? [])]
  const counts = [...JSON.stringify(steps).matchAll(/"(?:replicas|parallelism|completions)":(\d+)/g)]
  const objects = Math.max(steps.length, ...counts.map(([, count]) => Number(count)))
  return objects >= large.objects || lengthOf_ms(one) >= large.length_ms
}
