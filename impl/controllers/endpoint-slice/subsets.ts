/**
 * The subsets of core/v1 Endpoints. Pure.
 * Source: RepackSubsets in pkg/api/v1/endpoints/util.go; truncateEndpoints in
 * pkg/controller/endpoint/endpoints_controller.go, v1.36.
 */
import {
  type PodAddress,
  type Port,
  sortedSubsetPorts,
  sortedSubsets,
  type Subset
} from "#impl/controller/hash-order.ts"
import type { Endpoint } from "#model/objects/endpoint-slice.ts"

const addresses_max = 1_000 // maxCapacity

/** Pods that all have these ports. */
interface Group {
  readonly endpoints: ReadonlyArray<Endpoint>
  readonly ports: ReadonlyArray<Port>
}

const addressesOf = (endpoints: ReadonlyArray<Endpoint>, isReady: boolean): ReadonlyArray<PodAddress> =>
  endpoints
    .filter(({ conditions }) => conditions?.ready === isReady)
    .map(({ addresses: [ip], hostname, nodeName, targetRef }) => ({
      ip: ip!,
      ...(hostname && { hostname }),
      ...(nodeName && { nodeName }),
      targetRef
    }))
    .toSorted((a, b) => (a.ip < b.ip ? -1 : 1))

const subsetOf = ({ addresses = [], notReadyAddresses = [], ports = [] }: Subset): Subset => ({
  ...(addresses.length > 0 && { addresses }),
  ...(notReadyAddresses.length > 0 && { notReadyAddresses }),
  ...(ports.length > 0 && { ports })
})

/** Ports share a subset if the same pods have them. So a pod can be in several subsets. */
export const repacked = (groups: ReadonlyArray<Group>): ReadonlyArray<Subset> => {
  const offers = groups.flatMap((group, index) =>
    (group.ports.length === 0 ? [undefined] : group.ports).map((port) => ({ port, group, index }))
  )
  const byPort = Map.groupBy(offers, ({ port }) => JSON.stringify(port))
  const byGroups = Map.groupBy(byPort.values(), (ofPort) => ofPort.map(({ index }) => index).join())
  const subsets = Array.from(byGroups.values(), (alike) => {
    const endpoints = alike[0]!.flatMap(({ group }) => group.endpoints)
    return subsetOf({
      addresses: addressesOf(endpoints, true),
      notReadyAddresses: addressesOf(endpoints, false),
      ports: sortedSubsetPorts(alike.flatMap(([first]) => first!.port ?? []))
    })
  })
  return sortedSubsets(subsets)
}

const countOf = (subsets: ReadonlyArray<Subset>, field: "addresses" | "notReadyAddresses"): number =>
  subsets.reduce((sum, subset) => sum + (subset[field]?.length ?? 0), 0)

export const isOverCapacity = (subsets: ReadonlyArray<Subset>): boolean =>
  countOf(subsets, "addresses") + countOf(subsets, "notReadyAddresses") > addresses_max

/** Ready addresses are dropped only after all others. The API server rejects a subset without an address. */
export const truncated = (subsets: ReadonlyArray<Subset>): ReadonlyArray<Subset> => {
  if (!isOverCapacity(subsets)) return subsets
  const ready = countOf(subsets, "addresses")
  const field = ready > addresses_max ? "addresses" : "notReadyAddresses"
  const places = field === "addresses" ? addresses_max : addresses_max - ready
  const total = countOf(subsets, field)
  let placesLeft = places
  return subsets
    .map((subset) => {
      const all = subset[field] ?? []
      const kept = all.slice(0, Math.min(Math.ceil((all.length / total) * places), placesLeft))
      placesLeft -= kept.length
      return subsetOf({ ...subset, notReadyAddresses: [], [field]: kept })
    })
    .filter(({ addresses, notReadyAddresses }) => addresses !== undefined || notReadyAddresses !== undefined)
}
