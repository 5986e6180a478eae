/** The API server's override points for planted bugs. Spec: model/api-server.ts. */
import { checkBinding } from "#impl/api-server/binding.ts"
import { decideDeletion } from "#impl/api-server/deletion.ts"
import { checkPreconditions } from "#impl/api-server/preconditions.ts"
import type { Selector } from "#impl/api-server/selectors.ts"
import type { CacheEvent, WatchCache } from "#impl/api-server/watch-cache.ts"
import type { Compare, WatchEvent } from "#impl/ports/etcd.ts"
import type { ApiObject } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"

export const defaultParts = {
  /** A new object as the admission plugins receive it. */
  mutated: (object: ApiObject): ApiObject => object,
  /** What a list with resourceVersion 0 returns. */
  listAnyAge: (cache: WatchCache, selector: Selector): ReadonlyArray<ApiObject> => cache.list(selector),
  /** Whether the cache has reached the revision that a reader requires. */
  isFresh: (cache: WatchCache, revision: number): boolean => cache.revision >= revision,
  /** The position in the cache's history at which a watch from `revision` begins. */
  watchStart: (cache: WatchCache, revision: number): number => cache.positionAfter(revision),
  /** The changes that reach the cache, of those in one response of its etcd watch. */
  receivedEvents: (events: ReadonlyArray<WatchEvent>): ReadonlyArray<WatchEvent> => events,
  /** Applies a change from etcd to the cache. If it returns false, the watchers do not get the change either. */
  applyEvent: (cache: WatchCache, event: CacheEvent): boolean => {
    cache.apply(event)
    return true
  },
  /** The transaction's condition for overwriting what was read at `revision` (0: the key did not exist). */
  compareRevision: (key: string, revision: number): ReadonlyArray<Compare> =>
    [{ key, target: "mod", equals: revision }],
  /** Checks the client's preconditions against the current object. */
  checkPreconditions,
  decideDeletion,
  /** The allocated node ports, from this server's memory and from the stored allocation. */
  portsInUse: (_remembered: ReadonlyArray<number>, stored: ReadonlyArray<number>): ReadonlyArray<number> => stored,
  checkBinding,
  /** Whether a charge that was computed from one version of a quota may overwrite the current version. */
  mayCharge: (counted: ApiObject, now: ApiObject): boolean =>
    counted.metadata.resourceVersion === now.metadata.resourceVersion,
  /** Whether a write would change nothing. */
  isUnchanged: (before: ApiObject, after: ApiObject): boolean => equal(before, after)
}
export type Parts = typeof defaultParts
