/**
 * Tracks a controller's objects and their dependents from committed changes, and reports where they differ from the
 * desired state. Counts are updated incrementally, in O(1) per change to a dependent.
 */
import { isGoing } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import type { Objects, Resource } from "#model/kinds.ts"
import { changeOf, identityOf, ownerOf, type Controller } from "#properties/controller/description.ts"

export interface Known<R extends Resource, W extends Resource> {
  /** Undefined if the owner does not exist yet or has been deleted. */
  object: Objects[R] | undefined
  readonly owned: Map<string, Objects[W]>
  /** The number of active dependents. */
  active: number
  /** The number of active dependents that do not match the selector. */
  unselected: number
  /** The actual value of each status field, in the order of `Controller.status`. */
  readonly sums: Array<number>
}

export class Census<R extends Resource, W extends Resource> {
  /** By owner identity: the uid, or the key if dependents do not refer to a uid. */
  readonly known = new Map<string, Known<R, W>>()
  /** Active dependents without a controller, by uid. */
  readonly orphans = new Map<string, Objects[W]>()
  readonly #ruled: Controller<R, W>
  readonly #owners = new Map<string, string>()

  constructor(ruled: Controller<R, W>) {
    this.#ruled = ruled
  }

  /** Applies the event and returns the identities of the affected owners. */
  line(line: Line): ReadonlyArray<string> {
    const change = changeOf(line)
    if (change === undefined) return []
    if (change.resource === this.#ruled.of) {
      return this.#object(identityOf(this.#ruled, (change.object ?? change.previous)!),
        change.object as Objects[R] | undefined)
    }
    return change.resource === this.#ruled.owns
      ? this.#own(line.entity, change.object as Objects[W] | undefined) : []
  }

  /**
   * Describes how a non-terminating owner differs from its desired state, or returns undefined. `isSettled` also checks
   * the status fields that depend on time. `isEnding` permits too few dependents, because creations are rejected.
   */
  wrong({ active, object, unselected, sums }: Known<R, W>, isSettled: boolean, isEnding: boolean): string | undefined {
    if (object === undefined || isGoing(object)) return undefined
    const wanted = this.#ruled.wants(object)
    if (active !== wanted && !(isEnding && active < wanted)) {
      return `has ${active} active dependents, expected ${wanted}`
    }
    if (unselected > 0) return `controls ${unselected} dependents that do not match its selector`
    const { metadata: { generation }, status = {} } = object as Reported
    const { observedGeneration } = status
    if (this.#ruled.status.length > 0 && generation !== undefined && observedGeneration !== generation) {
      return `has observedGeneration ${observedGeneration ?? "unset"}, expected ${generation}`
    }
    for (let i = 0; i < sums.length; i++) {
      const { isSlow, name, said } = this.#ruled.status[i]!
      const figure = said(object)
      if (figure === sums[i] || (!isSettled && isSlow?.(object) === true)) continue
      return `reports ${figure} ${name}, expected ${sums[i]}`
    }
    return undefined
  }

  #of(uid: string): Known<R, W> {
    let known = this.known.get(uid)
    if (known === undefined) {
      known = { object: undefined, owned: new Map(), active: 0, unselected: 0, sums: this.#ruled.status.map(() => 0) }
      this.known.set(uid, known)
    }
    return known
  }

  #object(uid: string, object: Objects[R] | undefined): ReadonlyArray<string> {
    const known = this.#of(uid)
    const hadSpec = known.object === undefined ? undefined : specOf(known.object)
    known.object = object
    if (object === undefined) {
      if (known.owned.size === 0) this.known.delete(uid)
    } else if (hadSpec === undefined || hadSpec !== specOf(object)) {
      known.active = 0
      known.unselected = 0
      known.sums.fill(0)
      for (const owned of known.owned.values()) this.#count(known, owned, 1)
    }
    return [uid]
  }

  #own(uid: string, owned: Objects[W] | undefined): ReadonlyArray<string> {
    const before = this.#owners.get(uid)
    const owner = owned === undefined ? undefined : ownerOf(this.#ruled, owned)
    if (before !== undefined) {
      const known = this.known.get(before)!
      this.#count(known, known.owned.get(uid)!, -1)
      known.owned.delete(uid)
      if (known.owned.size === 0 && known.object === undefined) this.known.delete(before)
    }
    if (owner === undefined) this.#owners.delete(uid)
    else {
      const known = this.#of(owner)
      this.#owners.set(uid, owner)
      known.owned.set(uid, owned!)
      this.#count(known, owned!, 1)
    }
    if (owned === undefined || owner !== undefined || !this.#ruled.counts(owned)) this.orphans.delete(uid)
    else this.orphans.set(uid, owned)
    return before === undefined ? owner === undefined ? [] : [owner]
      : owner === undefined || owner === before ? [before] : [before, owner]
  }

  #count(known: Known<R, W>, owned: Objects[W], sign: 1 | -1): void {
    const { object, sums } = known
    if (object === undefined) return
    const { counts, selects, status } = this.#ruled
    if (counts(owned)) {
      known.active += sign
      if (selects?.(object, owned) === false) known.unselected += sign
    }
    for (let i = 0; i < sums.length; i++) if (status[i]!.counts(owned, object)) sums[i]! += sign
  }
}

interface Reported {
  readonly metadata: { readonly generation?: number }
  readonly status?: { readonly observedGeneration?: number }
}
const specOf = (object: object): unknown => (object as { readonly spec?: unknown }).spec ?? "none"
