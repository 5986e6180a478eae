/** The objects and claims that the cases of the ResourceQuota controller share. */
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  named,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { claimSpec, counted, manual } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"
import { notes } from "#properties/cases/components/shared/custom-resources.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"

export const quotas = "resourcequotas"
export const using = (used: Fields): Counts => counted(quotas, 1, { status: { used } })
export const podWith = (name: string, resources: Fields, spec: Fields = {}): SessionStep =>
  createPod(name, manual({ containers: [container({ resources })], ...spec }))
export const counts = (name: string, objects: Steps, used: Fields, spec: Fields = {}): Situation => {
  const hard = Object.fromEntries(Object.keys(used).map((key) => [key, "1Ti"]))
  return { name, given: objects, when: [create(quotas, named("all", { spec: { hard, ...spec } }))], ends: using(used) }
}
export const claim = (name: string, spec: Fields): SessionStep =>
  create("persistentvolumeclaims", named(name, { spec: { ...claimSpec, ...spec } }))
export const exposed = (name: string, spec: Fields): SessionStep =>
  create(
    "services",
    named(name, { spec: { ports: [80, 81].map((port) => ({ name: `port-${port}`, port })), ...spec } })
  )
export const selecting = (scopeName: string, operator: string, ...values: ReadonlyArray<string>): Fields => ({
  scopeSelector: { matchExpressions: [{ scopeName, operator, values }] }
})
export const limit = (hard: Fields, spec: Fields = {}): SessionStep =>
  after(2_000, create(quotas, named("all", { spec: { hard, ...spec } })))
export const countOfNotes = `count/${notes}`
