/**
 * endpoint-slice/packing: reconciles the existing slices with the desired endpoints in few writes. An endpoint stays in
 * its slice; nothing is moved only to fill slices.
 *
 * Source: staging/src/k8s.io/endpointslice/reconciler.go reconcileByPortMapping, reconcileByAddressType, finalize;
 * utils.go newEndpointSlice, setEndpointSliceLabels, getSliceToFill, v1.36.
 * Deviates: The placeholder slice of an earlier Service of the same name is replaced. Kubernetes reuses it, and the
 * Service has no slice once the garbage collector has deleted it. No verdict rests on this, because every property is
 * checked on the real run slice-deletion-ignored.
 */
import { ownerReference } from "#impl/controller.ts"
import { sortedSlicePorts } from "#impl/controller/hash-order.ts"
import { familyOf, type Group, identityOf, keyOfPorts } from "#impl/controllers/endpoint-slice/endpoints.ts"
import type { Endpoint, EndpointSlice, GivenEndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import type { Service } from "#model/objects/service.ts"

export const managedBy = "endpointslice.kubernetes.io/managed-by"
export const serviceName = "kubernetes.io/service-name"
const headlessLabel = "service.kubernetes.io/headless"
export const controllerName = "endpointslice-controller.k8s.io"

export interface Changes {
  readonly creates: ReadonlyArray<GivenEndpointSlice>
  /** An update that reuses a slice for new content has no resourceVersion. */
  readonly updates: ReadonlyArray<GivenEndpointSlice>
  readonly deletes: ReadonlyArray<EndpointSlice>
}

const endpointsIn = ({ endpoints }: EndpointSlice): ReadonlyArray<Endpoint> => endpoints ?? []

const reserved: ReadonlySet<string> = new Set([managedBy, serviceName, headlessLabel])
const withoutReserved = (labels: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => !reserved.has(key)))
const labelsFor = ({ metadata: { labels, name }, spec: { clusterIP = "" } }: Service) => ({
  ...withoutReserved(labels), ...(clusterIP === "" || clusterIP === "None" ? { [headlessLabel]: "" } : {}),
  [serviceName]: name, [managedBy]: controllerName
})

const sliceFor = (service: Service, { ports }: Pick<Group, "ports">, endpoints: ReadonlyArray<Endpoint>) => ({
  apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: familyOf(service),
  metadata: {
    generateName: `${service.metadata.name}-`, namespace: service.metadata.namespace, labels: labelsFor(service),
    ownerReferences: [ownerReference("services", service)]
  },
  endpoints: [...endpoints], ports: [...sortedSlicePorts(ports)]
}) satisfies GivenEndpointSlice

/** The desired content of an existing slice. */
interface Draft {
  readonly slice: EndpointSlice
  readonly endpoints: Array<Endpoint>
  isChanged: boolean
}

/** Keeps and refreshes the slice's endpoints that are still desired, and removes them from `desired`. */
const draftOf = (slice: EndpointSlice, desired: Map<string, Endpoint>): Draft => {
  const endpoints: Array<Endpoint> = []
  let isChanged = false
  for (const endpoint of endpointsIn(slice)) {
    const identity = identityOf(endpoint)
    const desiredEndpoint = desired.get(identity)
    desired.delete(identity)
    if (desiredEndpoint !== undefined) endpoints.push(desiredEndpoint)
    isChanged ||= desiredEndpoint === undefined || !equal(desiredEndpoint, endpoint)
  }
  return { slice, endpoints, isChanged }
}

const fill = (endpoints: Array<Endpoint>, desired: Map<string, Endpoint>, max: number): void => {
  for (const [identity, endpoint] of desired) {
    if (endpoints.length >= max) return
    endpoints.push(endpoint)
    desired.delete(identity)
  }
}

/** The fullest unchanged slice with capacity for `count` more endpoints. */
const sliceWithCapacity = (count: number, drafts: ReadonlyArray<Draft>, max: number): Draft | undefined => drafts
  .filter(({ endpoints, isChanged }) => !isChanged && endpoints.length + count <= max)
  .toSorted((a, b) => b.endpoints.length - a.endpoints.length)[0]

interface Packed {
  readonly creates: Array<GivenEndpointSlice>
  readonly updates: Array<GivenEndpointSlice>
  readonly deletes: Array<EndpointSlice>
}
const packGroup = (
  service: Service, group: Group, slices: ReadonlyArray<EndpointSlice>, max: number, packed: Packed
): void => {
  const desired = new Map(group.endpoints)
  const labels = labelsFor(service)
  const drafts = slices.map((slice) => draftOf(slice, desired))
  const isEmptied = ({ endpoints, isChanged }: Draft): boolean => isChanged && endpoints.length === 0
  packed.deletes.push(...drafts.filter(isEmptied).map(({ slice }) => slice))
  const remainingDrafts = drafts.filter((draft) => !isEmptied(draft))
  for (const draft of remainingDrafts) draft.isChanged ||= !equal(withoutReserved(draft.slice.metadata.labels),
    withoutReserved(labels))
  const changed = remainingDrafts.filter(({ isChanged }) => isChanged)
  for (const { endpoints } of changed.toSorted((a, b) => b.endpoints.length - a.endpoints.length)) {
    fill(endpoints, desired, max)
  }
  while (desired.size > 0) {
    const target = desired.size < max ? sliceWithCapacity(desired.size, remainingDrafts, max) : undefined
    const endpoints = target?.endpoints ?? []
    fill(endpoints, desired, max)
    if (target === undefined) packed.creates.push(sliceFor(service, group, endpoints))
    else target.isChanged = true
  }
  for (const { endpoints, isChanged, slice } of remainingDrafts) {
    if (isChanged) packed.updates.push({ ...slice, metadata: { ...slice.metadata, labels }, endpoints })
  }
}

const isPlaceholder = (service: Service, { addressType, endpoints, metadata, ports }: EndpointSlice): boolean =>
  (endpoints ?? []).length === 0 && (ports ?? []).length === 0 && addressType === familyOf(service)
  && equal(metadata.labels, labelsFor(service))

/** Merges a deletion and a creation into one update, which saves a write and leaves no gap in the endpoints. */
const reuseDeletedSlices = (
  service: Service, { creates, deletes, updates }: Packed, isOwn: (slice: EndpointSlice) => boolean
): Changes => {
  const remainingDeletes: Array<EndpointSlice> = []
  for (const slice of deletes) {
    const replacement = isOwn(slice) && slice.addressType === familyOf(service) ? creates.pop() : undefined
    if (replacement === undefined) remainingDeletes.push(slice)
    else updates.push({ ...replacement, metadata: { ...replacement.metadata, name: slice.metadata.name } })
  }
  return { creates, updates, deletes: remainingDeletes }
}

/** `isOwn`: whether a slice belongs to this Service rather than to an earlier one of the same name. */
export const pack = (
  service: Service, groups: ReadonlyMap<string, Group>, slices: ReadonlyArray<EndpointSlice>, max: number,
  isOwn: (slice: EndpointSlice) => boolean
): Changes => {
  const packed: Packed = { creates: [], updates: [], deletes: [] }
  const byPorts = new Map<string, Array<EndpointSlice>>()
  for (const slice of slices) {
    const key = keyOfPorts(slice.ports)
    const isUsed = isOwn(slice) && slice.addressType === familyOf(service) && groups.has(key)
    if (!isUsed) packed.deletes.push(slice)
    else byPorts.set(key, [...byPorts.get(key) ?? [], slice])
  }
  for (const [key, group] of groups) packGroup(service, group, byPorts.get(key) ?? [], max, packed)
  // A Service without endpoints gets a placeholder slice, so that consumers know that it has been reconciled.
  if (packed.deletes.length === slices.length && packed.creates.length === 0) {
    const [only, ...others] = packed.deletes
    if (only !== undefined && others.length === 0 && isOwn(only) && isPlaceholder(service, only)) {
      return { creates: [], updates: [], deletes: [] }
    }
    packed.creates.push(sliceFor(service, { ports: [] }, []))
  }
  return reuseDeletedSlices(service, packed, isOwn)
}
