/**
 * The states that a controller may have observed. Its cache is slightly stale, so a write is compared with every recent
 * state of its objects. Only committed objects are required, so recorded clusters can be checked too. staleness.ts
 * exempts the writes that may be based on older state.
 */
import type { Line } from "#model/events.ts"
import { sync_ms } from "#properties/history/bounds.ts"
import type { Version, View } from "#properties/history/versioned.ts"
import type { History } from "#properties/history.ts"

/** How old the state may be on which a write is based. */
export const lag_ms = sync_ms

/** Yields the object's recent states, newest first. Undefined means that it did not exist. */
export function* recentStates<T, By extends string>(
  view: View<T, By>, uid: string, at_ms: number, within_ms = lag_ms
): Generator<T | undefined> {
  const versions = view.versions(uid)
  for (let place = versions.length - 1; place >= 0; place--) {
    yield versions[place]!.object
    if (at_ms - versions[place]!.at_ms > within_ms) return
  }
  yield undefined
}

/** The versions of the object that a controller may have in its cache, newest first. Never empty. */
export const recentVersions = <T extends { readonly metadata: { readonly uid: string } }, By extends string>(
  view: View<T, By>, object: T, at_ms: number
): ReadonlyArray<T> => {
  const versions = [...recentStates(view, object.metadata.uid, at_ms)].filter((one) => one !== undefined)
  return versions.length > 0 ? versions : [object]
}

/** Like `recentStates`, for every object that had the name. */
export function* recentStatesByName<T, By extends string>(
  view: View<T, By>, key: string, at_ms: number, within_ms = lag_ms
): Generator<T | undefined> {
  for (const version of view.history(key)) {
    yield version.object
    if (at_ms - version.at_ms > within_ms) return
  }
  yield undefined
}

export const wasRecently = <T, By extends string>(
  view: View<T, By>, uid: string, at_ms: number, is: (object: T) => boolean
): boolean => {
  for (const object of recentStates(view, uid, at_ms)) if (object !== undefined && is(object)) return true
  return false
}

/**
 * Yields the revisions at and just before each recent change to the owner's dependents, newest first. A watch delivers
 * a resource's changes in order, so the cache matched one of them, usually the first. Includes dependents that were
 * both created and deleted in that period.
 */
export function* recentRevisions(
  { now }: History, owns: "pods" | "replicasets", { at_ms, entity, event }: Line
): Generator<number> {
  const { revision: newest } = event as { readonly revision: number }
  yield newest
  const changes = [...now[owns].changedBy("owner", entity, at_ms - lag_ms)]
    .flatMap((uid): ReadonlyArray<Pick<Version<unknown>, "at_ms" | "revision">> => now[owns].versions(uid))
    .filter((version) => version.at_ms >= at_ms - lag_ms).flatMap(({ revision }) => [revision, revision - 1])
  for (const revision of [...new Set(changes)].toSorted((a, b) => b - a)) if (revision !== newest) yield revision
}

/** Yields the revisions at and just before each recent change to any pod, newest first. */
export function* recentPodRevisions({ changes, now }: History, newest: number, at_ms: number): Generator<number> {
  yield newest
  for (let revision = newest; revision > 0; revision--) {
    const change = changes.at(revision)
    const version = change?.key.startsWith("/registry/pods/") === true ? now.pods.written(change.uid, revision)
      : undefined
    if (version === undefined) continue
    if (at_ms - version.at_ms > lag_ms) return
    yield revision
    yield revision - 1
  }
}
