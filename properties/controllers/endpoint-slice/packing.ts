/**
 * A sync minimizes its writes, because every written slice is sent to every node. Endpoints stay in their slice, none
 * is moved just to fill a slice, and no slice is created while another has capacity.
 *
 * Source: kubernetes.io, "EndpointSlices", "Distribution of EndpointSlices"; endpointslice/reconciler.go finalize,
 * v1.36: a slice that would be deleted is reused for one that would be created.
 */
import { controllerOf } from "#model/controller.ts"
import { endpointsOf, portsListed } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"

type Slices = ReadonlyMap<string, EndpointSlice>

const isSameEndpoint = (a: Endpoint) => (b: Endpoint): boolean =>
  a.targetRef?.uid === b.targetRef?.uid && equal(a.addresses, b.addresses)
const has = (slice: EndpointSlice | undefined, endpoint: Endpoint): boolean =>
  slice !== undefined && endpointsOf(slice).some(isSameEndpoint(endpoint))
const isAlike = (a: EndpointSlice, b: EndpointSlice): boolean =>
  a.addressType === b.addressType && portsListed(a) === portsListed(b)

/**
 * True if the write changed nothing. An empty placeholder slice may be rewritten when other slices are deleted, because
 * the controller checks for an existing placeholder only if there is a single slice.
 */
export const isIdle = (before: EndpointSlice | undefined, after: EndpointSlice): boolean => before !== undefined
  && endpointsOf(after).length > 0 && equal(endpointsOf(before), endpointsOf(after)) && isAlike(before, after)
  && equal(before.metadata.labels, after.metadata.labels)

const checkNoMove = (before: Slices, after: Slices): string | undefined => {
  for (const [uid, was] of before) {
    const is = after.get(uid)
    if (is === undefined || !isAlike(was, is)) continue
    for (const endpoint of endpointsOf(was)) {
      if (has(is, endpoint)) continue
      const other = [...after].find(([to, slice]) =>
        isAlike(slice, is) && has(slice, endpoint) && !has(before.get(to), endpoint))
      if (other !== undefined) return `moves ${endpoint.targetRef?.name} from ${was.metadata.name} to another slice`
    }
  }
  return undefined
}

/** Describes an unnecessary write, given the slices before and after the sync, or returns undefined. */
export const checkPacking =
  (owner: string, before: Slices, after: Slices, endpoints_max: number): string | undefined => {
  const created = [...after].filter(([uid]) => !before.has(uid)).map(([, slice]) => slice)
  const deleted = [...before].filter(([uid]) => !after.has(uid)).map(([, slice]) => slice)
  for (const slice of created) {
    const reusable = deleted.find((one) => controllerOf(one)?.uid === owner && one.addressType === slice.addressType)
    if (reusable !== undefined) {
      return `deletes ${reusable.metadata.name} and creates ${slice.metadata.name} in one sync`
    }
    const count = endpointsOf(slice).length
    // Enough endpoints to fill a slice get a new one.
    if (count >= endpoints_max) continue
    const withCapacity = [...before.keys()].map((uid) => after.get(uid)).find((one) => one !== undefined
      && isAlike(one, slice) && endpointsOf(one).length + count <= endpoints_max)
    if (withCapacity !== undefined) {
      return `creates ${slice.metadata.name} while ${withCapacity.metadata.name} has capacity`
    }
  }
  return checkNoMove(before, after)
}
