/**
 * What the cluster must have for a scope. A design's functions do not declare what they read, so a run finds it out: at
 * the first thing that the cluster lacks, the run starts again with it.
 */
import { Schema } from "effect"
import type { RuleScope } from "#model/composition/scope.ts"
import { resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import { leftOutOf } from "#harness/model-check/explore/whole-cluster.ts"

/**
 * - served: the API server has the resource.
 * - status: the custom resource has the status subresource, because its status has an observedGeneration.
 * - atomic: it otherwise lacks the subresource, because one request writes both its status and another part.
 * - watched by NAME: that process has an informer for the resource.
 */
export type Need = "served" | "status" | "atomic" | `watched by ${string}`

/** What earlier runs have found out. It shapes the cluster, so a replay must begin with the same. */
export const SavedNeeds = Schema.Struct({
  resources: Schema.Record(Schema.String, Schema.Array(Schema.String)),
  bindingMover: Schema.optionalKey(Schema.String)
})
export type SavedNeeds = typeof SavedNeeds.Type

export class UnmetNeed extends Error {}

export class Needs {
  /** Grows whenever `require` throws. */
  size = 0
  /** By name: why the cluster lacks a default component. */
  readonly leftOut: Map<string, string>
  readonly #hasScheduler: boolean
  readonly #resources = new Map<Need, Set<string>>()
  #bindingMover: string | undefined

  constructor(scope: RuleScope, saved?: SavedNeeds) {
    const { movers, objects } = scope
    this.leftOut = new Map(leftOutOf(scope))
    this.#hasScheduler = movers.some(({ name }) => name === "the scheduler")
    for (const object of objects) this.#add("served", resourceOf(object))
    for (const resource of movers.flatMap(({ of, wakeUps }) => wakeUps?.resources ?? of)) this.#add("served", resource)
    for (const [need, resources] of Object.entries(saved?.resources ?? {})) {
      for (const resource of resources) this.#add(need as Need, resource)
    }
    if (saved?.bindingMover !== undefined) this.#replaceScheduler(saved.bindingMover)
  }

  get saved(): SavedNeeds {
    const resources = Object.fromEntries(Array.from(this.#resources, ([need, own]) => [need, [...own]]))
    return { resources, ...(this.#bindingMover !== undefined && { bindingMover: this.#bindingMover }) }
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

  hasStatusSubresource(customKind: string): boolean {
    return this.has("status", customKind) || !this.has("atomic", customKind)
  }

  /** A controller that binds pods replaces the scheduler, unless the scope has both. Throws UnmetNeed at first. */
  noteBindingBy(mover: string): void {
    if (this.#replaceScheduler(mover)) throw new UnmetNeed()
  }

  #replaceScheduler(mover: string): boolean {
    if (this.#hasScheduler || this.leftOut.has("scheduler")) return false
    this.leftOut.set("scheduler", `${mover} binds pods`)
    this.#bindingMover = mover
    this.size++
    return true
  }

  #add(need: Need, resource: string): void {
    this.#resources.set(need, (this.#resources.get(need) ?? new Set<string>()).add(resource))
    this.size++
  }
}
