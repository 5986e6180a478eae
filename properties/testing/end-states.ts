/** Compares the objects at the end of a run with what a case of a suite claims. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isChange } from "#properties/framework/history.ts"
import { type Case, caseId } from "#properties/harness/engine/suite/case.ts"

/** `null` in the pattern matches an absent field. */
const matches = (value: unknown, pattern: unknown): boolean => {
  if (pattern === null) return value === undefined || value === null
  if (typeof pattern !== "object") return value === pattern
  if (typeof value !== "object" || value === null) return false
  if (Array.isArray(pattern)) return pattern.every((item) => [value].flat().some((other) => matches(other, item)))
  return Object.entries(pattern).every(([key, part]) => matches((value as Record<string, unknown>)[key], part))
}

export class EndStates {
  readonly #objects = new Map<string, { readonly resource: string; readonly object: ApiObject }>()

  readonly listen = ({ event }: Line): void => {
    if (event.type === "run.started") this.#objects.clear()
    if (!isChange(event)) return
    if (event.type === "object.deleted") this.#objects.delete(event.key)
    else this.#objects.set(event.key, { resource: event.resource, object: event.object as ApiObject })
  }

  /** Describes each claim of the case that the last run does not meet. */
  unmetBy({ ends = [], id }: Case): ReadonlyArray<string> {
    return ends.flatMap(({ count, having = {}, resource }) => {
      const pattern = JSON.stringify(having).replaceAll(caseId, id)
      const found = [...this.#objects.values()].filter((stored) => {
        const { name, namespace = name } = stored.object.metadata
        return stored.resource === resource && namespace.startsWith(id) && matches(stored.object, JSON.parse(pattern))
      })
      return found.length === count ? [] : [`${found.length} ${resource} match ${pattern}, expected ${count}`]
    })
  }
}
