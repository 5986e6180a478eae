/**
 * Decides when a controller with declared watches begins to wait, and which commits wake it.
 *
 * A real controller is woken when its cache receives a change. Here the commit itself wakes it, so that a state needs
 * no queue of events. In return, the controller cannot begin to wait while its caches lack a commit that wakes it. It
 * may begin to wait while they lack any other commit, which is how a stale cache leads to a missed wake-up.
 * Deviates: A woken controller may take a step before its cache has the change that woke it, as after a resync.
 */
import type { Mover, Observed, Sync } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { syncsOf } from "#model/composition/design/chart-syncs.ts"
import { waitEvent } from "#model/composition/design/declared-watches.ts"
import { withVersion } from "#model/composition/resource-versions.ts"
import { keyOf } from "#model/kinds.ts"
import type { Memoization } from "#harness/model-check/explore/composition/memoization.ts"
import { isWaiting, type Memories, woken } from "#harness/model-check/explore/composition/memories.ts"
import type { Pool } from "#harness/model-check/explore/composition/pool.ts"
import { type Read, resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import type { Commit, Store, Tables } from "#harness/model-check/explore/composition/tables.ts"
import type { View } from "#harness/model-check/explore/composition/views.ts"

/** Tells the cluster around a design what the user's functions read. */
export interface UserCode {
  /** While `compute` runs, the watched objects report what it reads. */
  asUser<Value>(compute: () => Value): Value
  watchedObject(object: Stored): Stored
  watchedRead(read: Read): Read
}

const unobservedCode: UserCode = {
  asUser: (compute) => compute(),
  watchedObject: (object) => object,
  watchedRead: (read) => read
}

interface Options {
  readonly memoization: Memoization
  readonly surroundings?: UserCode | undefined
}

export const isWait = ({ origin }: Sync): boolean => origin?.event === waitEvent

/** The last `count` commits of the resource's table, without those that concern another resource. */
function* lastCommits(tables: Tables, store: Store, resource: string, count: number): Generator<Commit> {
  const versionsAt = (behind: number): ReadonlyMap<string, Stored> =>
    new Map(tables.read(store, resource, behind).listing.objects.map((object) => [keyOf(object), object]))
  for (let behind = count; behind > 0; behind--) {
    const earlier = versionsAt(behind)
    const later = versionsAt(behind - 1)
    for (const key of new Set([...earlier.keys(), ...later.keys()])) {
      if (earlier.get(key) !== later.get(key)) yield { before: earlier.get(key), after: later.get(key) }
    }
  }
}

export class WakeUpRules {
  readonly #movers: ReadonlyArray<Mover>
  readonly #tables: Tables
  readonly #pool: Pool
  readonly #user: UserCode
  readonly #waitSync: (read: Read, mover: Mover, remembered: object, subject: Stored) => Sync | undefined

  constructor(movers: ReadonlyArray<Mover>, tables: Tables, pool: Pool, { memoization, surroundings }: Options) {
    const user = surroundings ?? unobservedCode
    this.#movers = movers.filter(({ wakeUps }) => wakeUps !== undefined)
    this.#tables = tables
    this.#pool = pool
    this.#user = user
    this.#waitSync = memoization.byReads((objects: Observed, mover: Mover, remembered: object, subject: Stored) => {
      const step = user.asUser(() => mover.wakeUps!.waitStep(objects, user.watchedObject(subject), remembered))
      return step && pool.shared(syncsOf(objects, step, remembered)[0]!)
    })
  }

  /** For a mover that has no other step in the view: the sync with which it begins to wait, if it may. */
  waitIn(store: Store, view: View, mover: Mover, subject: Stored, remembered: object): Sync | undefined {
    const sync = this.#waitSync(this.#user.watchedRead(view.read), mover, remembered, subject)
    if (sync === undefined) return undefined
    for (const resource of mover.wakeUps!.resources) {
      // The read makes the position of this cache a part of the view.
      view.read(resource)
      const lacking = view.behind.find(({ table }) => table === this.#tables.tableOf(resource))?.commits ?? 0
      const commits = [...lastCommits(this.#tables, store, resource, lacking)]
      if (commits.some((commit) => this.#wakes(mover, commit, subject))) return undefined
    }
    return sync
  }

  /** `before` is the store that the commits have changed. */
  afterCommits(memories: Memories, before: Store, commits: ReadonlyArray<Commit>): Memories {
    let result = memories
    for (const mover of this.#movers) {
      for (const subject of this.#tables.read(before, mover.of).subjects) {
        if (!isWaiting(result, mover, subject)) continue
        if (commits.some((commit) => this.#wakes(mover, commit, subject))) {
          result = woken(this.#pool, result, mover, subject)
        }
      }
    }
    return result
  }

  #wakes(mover: Mover, { after, before }: Commit, subject: Stored): boolean {
    const user = this.#user
    const change = {
      resource: resourceOf((before ?? after)!),
      before: before && user.watchedObject(withVersion(before, 1)),
      after: after && user.watchedObject(withVersion(after, 0))
    }
    return user.asUser(() => mover.wakeUps!.wakes(change, user.watchedObject(subject)))
  }
}
