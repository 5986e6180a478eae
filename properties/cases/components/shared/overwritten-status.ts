/** The cases in which one field of a status is wrong, so that a controller must compare each field. */
import type { Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { counted, patchStatus } from "#properties/cases/objects.ts"

/** By field: the value that a user writes, and the pattern of the right one. The counts must still add up. */
type Values = Readonly<Record<string, readonly [wrong: unknown, right: unknown]>>

export const overwrittenFields = (resource: string, given: Steps, values: Values): ReadonlyArray<Situation> =>
  Object.entries(values).map(([field, [wrong, right]]) => ({
    name: `A user overwrites only status.${field}`,
    checks: ["common.status/repair"],
    given,
    when: [patchStatus(resource, "web", { [field]: wrong })],
    ends: counted(resource, 1, { status: { [field]: right } })
  }))
