/** Says what a controller had in its caches when it took a step. */
import type { Stored } from "#model/composition/requests.ts"
import { storedPrefix } from "#model/composition/design/chart-syncs.ts"
import { equal } from "#model/objects/equality.ts"
import type { RuleModel, State, SyncAction } from "#harness/model-check/explore/composition/model.ts"
import { recalled } from "#harness/model-check/explore/composition/memories.ts"
import { type Listing, observedBy } from "#harness/model-check/explore/composition/reads.ts"
import { fieldsText } from "#harness/model-check/explore/composition/turns.ts"

/** Lists the cached objects of one resource, and then describes the writes that the cache has not received yet. */
export const seenText = (resource: string, cached: ReadonlyArray<Stored>, stored: ReadonlyArray<Stored>): string => {
  const identities = new Set([...cached, ...stored].map(({ metadata }) => metadata.uid))
  const lacking = [...identities].flatMap((uid) => {
    const before = cached.find(({ metadata }) => metadata.uid === uid)
    const after = stored.find(({ metadata }) => metadata.uid === uid)
    return equal(before, after) ? [] : [fieldsText({ before, after, label: (before ?? after)!.metadata.name })]
  })
  const names = `${resource}: ${cached.map(({ metadata }) => metadata.name).join(", ") || "none"}`
  return lacking.length === 0 ? names : `${names}; not yet that ${lacking.join(", or that ")}`
}

/** Returns one `seenText` for each cache that the controller reads in the step. */
export const seenIn = (
  { tables }: RuleModel,
  { memories, store }: State,
  action: SyncAction
): ReadonlyArray<string> => {
  const { behind, mover, subject } = action
  const lagOf = (resource: string): number =>
    behind.find(({ table }) => table === tables.tableOf(resource))?.commits ?? 0
  const resources = new Set<string>([mover.of])
  const read = (resource: string): Listing => {
    if (resource.startsWith(storedPrefix))
      return tables.read(store, resource.slice(storedPrefix.length), 0, mover).listing
    resources.add(resource)
    return tables.read(store, resource, lagOf(resource), mover).listing
  }
  // The sync runs again only so that `read` can note which resources it reads.
  Array.from(mover.syncs(observedBy(read), subject as never, recalled(memories, mover, subject)))
  // Machines are no API objects, so no controller has a cache of them.
  resources.delete("machines")
  return Array.from(resources, (resource) => {
    const objectsAt = (lag: number): ReadonlyArray<Stored> => tables.read(store, resource, lag).listing.objects
    return seenText(resource, objectsAt(lagOf(resource)), objectsAt(0))
  })
}
