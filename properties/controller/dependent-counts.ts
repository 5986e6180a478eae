/** Counts the dependents of each of a controller's objects, in O(1) per change to a dependent. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Controller, identityOf, ownerOf } from "#properties/controller/description.ts"
import type { Moment } from "#properties/history/versioned.ts"
import { isChange, type Part } from "#properties/history.ts"

export interface Counts {
  /** The last event that changed the owner or a dependent. */
  readonly seq: number
  readonly at_ms: number
  readonly active: number
  /** The number of active dependents that do not match the selector. */
  readonly unselected: number
  /** The actual value of each status field, in the order of `Controller.status`. */
  readonly status: ReadonlyArray<number>
  /** When a kubelet last evicted one of the dependents. */
  readonly evicted_ms: number
}
export interface DependentCounts extends Part {
  of(owner: ApiObject): Counts
}

interface Owner {
  /** Undefined if the owner does not exist yet or has been deleted. */
  object: ApiObject | undefined
  readonly owned: Map<string, ApiObject>
  /** The counts after each event of the current batch, and those before it. */
  readonly counts: Array<Counts>
}
const specOf = (object: object | undefined): unknown => (object as { readonly spec?: unknown } | undefined)?.spec

const plus = (
  controller: Controller, counts: Counts, object: ApiObject | undefined, owned: ApiObject, sign: 1 | -1
): Counts => {
  if (object === undefined) return counts
  const active = controller.counts(owned) ? sign : 0
  return {
    ...counts, active: counts.active + active,
    unselected: counts.unselected + (active !== 0 && controller.selects?.(object, owned) === false ? sign : 0),
    status: controller.status.map((field, i) => counts.status[i]! + (field.counts(owned, object) ? sign : 0))
  }
}

/** Returns the part of the history that counts for this controller. */
export const dependentCounts = (controller: Controller): new (moment: Moment) => DependentCounts => {
  const zero = { active: 0, unselected: 0, status: controller.status.map(() => 0) }
  const none: Counts = { ...zero, seq: -1, at_ms: 0, evicted_ms: -Infinity }

  return class implements DependentCounts {
    readonly hears = ["object.seen", "object.created", "object.updated", "object.deleted"] as const
    readonly #moment: Moment
    readonly #owners = new Map<string, Owner>()
    /** The identity of each dependent's owner, by the dependent's uid. */
    readonly #identities = new Map<string, string>()
    readonly #changed = new Set<string>()

    constructor(moment: Moment) {
      this.#moment = moment
    }

    of(owner: ApiObject): Counts {
      return this.#owners.get(identityOf(controller, owner))?.counts.findLast(({ seq }) => seq <= this.#moment.seq)
        ?? none
    }

    onEvent(line: Line): void {
      const { entity, event } = line
      if (!isChange(event)) return
      const object = event.type === "object.deleted" ? undefined : event.object as ApiObject
      if (event.resource === controller.owns) this.#dependentChanged(line, entity, object)
      if (event.resource !== controller.of) return
      this.#update(line, identityOf(controller, event.object as ApiObject), (owner, counts) => {
        const isSame = owner.object !== undefined && object !== undefined && specOf(owner.object) === specOf(object)
        owner.object = object
        return isSame ? counts
          : [...owner.owned.values()]
            .reduce<Counts>((sum, one) => plus(controller, sum, object, one, 1), { ...counts, ...zero })
      })
    }

    settle(): void {
      for (const identity of this.#changed) {
        const { counts, object, owned } = this.#owners.get(identity)!
        counts.splice(0, counts.length - 1)
        if (object === undefined && owned.size === 0) this.#owners.delete(identity)
      }
      if (this.#changed.size > 0) this.#changed.clear()
    }

    #dependentChanged(line: Line, uid: string, dependent: ApiObject | undefined): void {
      const before = this.#identities.get(uid)
      if (before !== undefined) {
        this.#update(line, before, ({ object, owned }, counts) => {
          const was = owned.get(uid)!
          owned.delete(uid)
          return plus(controller, counts, object, was, -1)
        })
      }
      const after = dependent && ownerOf(controller, dependent)
      if (after === undefined) return void this.#identities.delete(uid)
      this.#identities.set(uid, after)
      this.#update(line, after, ({ object, owned }, counts) => {
        owned.set(uid, dependent!)
        const isEvicted = (dependent as Partial<Pod>).status?.reason === "Evicted"
        return plus(controller, isEvicted ? { ...counts, evicted_ms: line.at_ms } : counts, object, dependent!, 1)
      })
    }

    #update({ at_ms, seq }: Line, identity: string, next: (owner: Owner, counts: Counts) => Counts): void {
      let owner = this.#owners.get(identity)
      if (owner === undefined) this.#owners.set(identity, owner = { object: undefined, owned: new Map(), counts: [] })
      owner.counts.push({ ...next(owner, owner.counts.at(-1) ?? none), seq, at_ms })
      this.#changed.add(identity)
    }
  }
}
