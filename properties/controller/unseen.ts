/**
 * Detects dependents that were created and deleted while an informer had no watch. The relist shows no difference, so
 * the informer never observes them. A controller with expectations recovers when they expire. One without, such as the
 * ServiceAccount controller, does not recreate the dependent until another event triggers a sync.
 * Source: client-go tools/cache/the_real_fifo.go Replace; serviceaccounts_controller.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Resource } from "#model/kinds.ts"
import { ownerOf, type Controller } from "#properties/controller/description.ts"
import { type History, isChange } from "#properties/history.ts"

export const heardByUnseen = ["reflector.listed", "reflector.reported"]

/** The revisions at which a dependent was created and deleted. */
interface Gone {
  readonly from: number
  readonly to: number
}

export class Unseen<R extends Resource, W extends Resource> {
  readonly #ruled: Controller<R, W>
  readonly #now: History["now"]
  /** By owner, until it gets a new dependent. */
  readonly #gone = new Map<string, Gone>()
  /** By controller manager: the revision of its informer cache of dependents. */
  readonly #shown = new Map<string, number>()
  readonly #owners = new Set<string>()

  constructor(ruled: Controller<R, W>, { now }: History) {
    this.#ruled = ruled
    this.#now = now
  }

  line({ actor, entity, event }: Line): void {
    const { counts, isForgetful, owns } = this.#ruled
    if (isForgetful === undefined) return
    if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      if (!actor.startsWith("controller-manager/") || event.resource !== owns) return
      // The initial list triggers a sync of every owner.
      const before = this.#shown.get(actor) ?? Infinity
      this.#shown.set(actor, event.resourceVersion)
      for (const [owner, { from, to }] of this.#gone) {
        if (before < from && to <= event.resourceVersion) this.#owners.add(owner)
      }
    } else if (isChange(event) && event.resource === owns) {
      const owner = ownerOf(this.#ruled, event.object as never)
      if (owner === undefined || !counts(event.object as never)) return
      if (event.type === "object.created") {
        this.#gone.delete(owner)
        this.#owners.delete(owner)
      } else if (event.type === "object.deleted") {
        this.#gone.set(owner, { from: this.#now[owns].first(entity)?.revision ?? 0, to: event.revision })
      }
    }
  }
  /** True if the informer may have missed the deletion of a dependent of the owner with this identity. */
  has(owner: string): boolean {
    return this.#owners.has(owner)
  }
}
