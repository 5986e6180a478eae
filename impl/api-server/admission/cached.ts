/** Reads the objects that configure admission from the watch caches. A resource that is not served has none. */
import type { Cachers } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import type { Resource } from "#model/kinds.ts"

const none: ReadonlyArray<never> = []

/** In the order of their names. */
export const cachedList = <O>(cachers: Partial<Cachers>, resource: string, namespace?: string): ReadonlyArray<O> => {
  const cache = cachers[resource as Resource]?.cache
  if (cache === undefined || cache.size === 0) return none
  return cache
    .list({ index: undefined, matches: ({ metadata }) => namespace === undefined || metadata.namespace === namespace })
    .toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1)) as Array<O>
}

/** An object without a namespace. */
export const cachedNamed = <O>(cachers: Partial<Cachers>, resource: string, name: string): O | undefined =>
  cachers[resource as Resource]?.cache.get(keyFor(resource as Resource, "", name)) as O | undefined
