/**
 * What the cluster must have for a scope. A design's functions do not declare what they read, so a run finds it out: at
 * the first thing that the cluster lacks, the run starts again with it.
 */
import type { RuleScope } from "#model/composition/scope.ts"
import { resourceOf } from "#properties/harness/engine/search/composition/reads.ts"

/**
 * - served: the API server has the resource.
 * - status: the custom resource has the status subresource.
 * - watched by NAME: that process has an informer for the resource.
 */
export type Need = "served" | "status" | `watched by ${string}`

export class UnmetNeed extends Error {}

export class Needs {
  /** Grows whenever `require` throws. */
  size = 0
  readonly #resources = new Map<Need, Set<string>>()

  constructor({ movers, objects }: RuleScope) {
    for (const object of objects) this.#add("served", resourceOf(object))
    for (const { of } of movers) this.#add("served", of)
  }

  /** The resources, by their names in the search. */
  of(need: Need): ReadonlyArray<string> {
    return [...(this.#resources.get(need) ?? [])].filter((resource) => resource !== "machines")
  }

  has(need: Need, resource: string): boolean {
    return this.#resources.get(need)?.has(resource) === true
  }

  /** Throws UnmetNeed if it is new. */
  require(need: Need, resource: string): void {
    if (this.has(need, resource)) return
    this.#add(need, resource)
    this.#add("served", resource)
    throw new UnmetNeed()
  }

  #add(need: Need, resource: string): void {
    this.#resources.set(need, (this.#resources.get(need) ?? new Set<string>()).add(resource))
    this.size++
  }
}
