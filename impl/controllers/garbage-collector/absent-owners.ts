/**
 * garbage-collector/absent-owners: an LRU cache of owners that a live GET did not find. Entries never become stale,
 * because UIDs are not reused.
 * Source: pkg/controller/garbagecollector/uid_cache.go, v1.36.
 */
import type { Identity } from "#impl/controllers/garbage-collector/graph.ts"
import { absentOwners_max } from "#model/limits/controllers/garbage-collector.ts"

export class AbsentOwners {
  readonly #identify: (identity: Identity) => string
  /** The least recently used first. */
  readonly #keys = new Set<string>()

  constructor(identify: (identity: Identity) => string) {
    this.#identify = identify
  }

  add(identity: Identity): void {
    const name = this.#identify(identity)
    this.#keys.delete(name)
    this.#keys.add(name)
    if (this.#keys.size > absentOwners_max) for (const oldest of this.#keys) return void this.#keys.delete(oldest)
  }

  has(identity: Identity): boolean {
    const isAbsent = this.#keys.has(this.#identify(identity))
    if (isAbsent) this.add(identity)
    return isAbsent
  }
}
