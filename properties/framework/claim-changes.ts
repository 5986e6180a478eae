/** What the checks of several components read from the commits of ResourceClaims. */
import type { Line } from "#model/events.ts"
import {
  type ClaimEntry,
  claimNameFor,
  type Consumer,
  consumersOf,
  isReservedFor,
  type ResourceClaim
} from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Commit } from "#properties/framework/specification/cached.ts"

export interface StatusChange {
  readonly added: ReadonlyArray<Consumer>
  readonly removed: ReadonlyArray<Consumer>
  readonly allocates: boolean
  readonly deallocates: boolean
}

const onlyIn = (claim: ResourceClaim, other: ResourceClaim): ReadonlyArray<Consumer> =>
  consumersOf(claim).filter(({ uid }) => consumersOf(other).every((consumer) => consumer.uid !== uid))

/** Only an update changes anything. */
export const statusChangeOf = ({ object, previous = object }: Pick<Commit, "object" | "previous">): StatusChange => {
  const before = previous as ResourceClaim
  const after = object as ResourceClaim
  return {
    added: onlyIn(after, before),
    removed: onlyIn(before, after),
    allocates: before.status.allocation === undefined && after.status.allocation !== undefined,
    deallocates: before.status.allocation !== undefined && after.status.allocation === undefined
  }
}

export const uidsOf = (consumers: ReadonlyArray<Consumer>): ReadonlyArray<string> => consumers.map(({ uid }) => uid)

export const revisionOf = ({ event }: Line): number => (event as { readonly revision: number }).revision

/**
 * The versions of the entry's claims that were reserved for the pod. A reservation can end between a component's read
 * and its action, for example because the pod is deleted.
 */
export const reservationsOf = (now: Stored, pod: Pod, entry: ClaimEntry): ReadonlyArray<ResourceClaim> => {
  const names = new Set(now.pods.versions(pod.metadata.uid).map(({ object }) => object && claimNameFor(object, entry)))
  return [...names]
    .flatMap((name) => [...now.resourceclaims.history(`${pod.metadata.namespace}/${name}`)])
    .flatMap(({ object }) => (object && isReservedFor(object, pod) ? object : []))
}
