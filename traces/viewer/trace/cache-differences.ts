/** Compares an informer's cache with the committed objects. A cache holds the objects of the revision it reported. */
import type { Version } from "#traces/page-data/trace.ts"
import { type Current, lastUpTo, type Store } from "#traces/viewer/trace/store.ts"

export interface Difference {
  readonly object: number
  /** Undefined if the cache lacks the object. */
  readonly cached: Version | undefined
  /** Undefined if the object is deleted, or the reflector's selector has ceased to match it. */
  readonly committed: Version | undefined
  /** The row of the first change that the cache lacks. */
  readonly since: number
  /** True if the change is so recent that the cache may have it, and has not reported so yet. */
  readonly isUncertain: boolean
}

type Change = Version & { readonly object: number }
const changesByStore = new WeakMap<Store, ReadonlyMap<string, ReadonlyArray<Change>>>()

/** For each reflector, the commits of the objects that it selected before or after, in order. */
const changesByReflector = (store: Store): ReadonlyMap<string, ReadonlyArray<Change>> => {
  if (changesByStore.has(store)) return changesByStore.get(store)!
  const changes = new Map<string, Array<Change>>()
  for (const [object, { versions }] of store.index.objects.entries()) {
    for (const [i, version] of versions.entries()) {
      for (const reflector of new Set([...versions[i - 1]?.sets ?? [], ...version.sets])) {
        if (!changes.has(reflector)) changes.set(reflector, [])
        changes.get(reflector)!.push({ ...version, object })
      }
    }
  }
  for (const list of changes.values()) list.sort((a, b) => a.row - b.row)
  changesByStore.set(store, changes)
  return changes
}

export const differencesOf = (store: Store, cache: Current<"cache">, row: number): ReadonlyArray<Difference> => {
  const changes = changesByReflector(store).get(cache.reflector) ?? []
  const lacking = changes.slice(lastUpTo(changes, cache.revision, ({ revision }) => revision) + 1,
    lastUpTo(changes, row, (change) => change.row) + 1)
  const firstByObject = new Map(lacking.toReversed().map((change) => [change.object, change.row]))
  const selected = (version: Version | undefined) => version?.sets.includes(cache.reflector) ? version : undefined
  return [...firstByObject].flatMap(([object, since]): ReadonlyArray<Difference> => {
    const { versions } = store.index.objects[object]!
    const cached = selected(versions[lastUpTo(versions, cache.revision, ({ revision }) => revision)])
    const committed = selected(versions[lastUpTo(versions, row, (version) => version.row)])
    const isUncertain = cache.isWatching && cache.reported < since &&
      store.at_ms(row) - store.at_ms(since) <= store.index.reportDelay_ms
    return cached === committed ? [] : [{ object, cached, committed, since, isUncertain }]
  }).sort((a, b) => a.since - b.since)
}
