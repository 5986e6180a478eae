/**
 * controller/hash-order: the order in which the controllers of endpoints write ports and subsets. Kubernetes sorts them
 * by a hash of the Go value as go-spew prints it with `%#v`. Pure.
 *
 * Source: staging/src/k8s.io/endpointslice/util/controller_utils.go NewPortMapKey; pkg/api/v1/endpoints/util.go
 * SortSubsets; k8s.io/utils/dump ForHash, v1.36.
 */

export interface Port {
  readonly name?: string | undefined
  readonly port?: number | undefined
  readonly protocol?: string | undefined
  readonly appProtocol?: string | undefined
}

export interface PodAddress {
  readonly ip: string
  readonly hostname?: string | undefined
  readonly nodeName?: string | undefined
  readonly targetRef?: Readonly<Partial<Record<"kind" | "namespace" | "name" | "uid", string | undefined>>> | undefined
}

export interface Subset {
  readonly addresses?: ReadonlyArray<PodAddress>
  readonly notReadyAddresses?: ReadonlyArray<PodAddress>
  readonly ports?: ReadonlyArray<Port>
}

const offsetBasis = 0x6c62272e07bb014262b821756295c58dn
const prime = 0x1000000000000000000013bn

/** 128-bit FNV-1a. Validation limits all the hashed fields to ASCII. */
const fnv128a = (text: string): bigint => {
  let hash = offsetBasis
  for (let index = 0; index < text.length; index++) {
    hash = BigInt.asUintN(128, (hash ^ BigInt(text.charCodeAt(index))) * prime)
  }
  return hash
}

const sortedByHash = <T>(items: ReadonlyArray<T>, print: (item: T) => string): ReadonlyArray<T> => {
  if (items.length < 2) return items
  return items
    .map((item) => ({ item, hash: fnv128a(print(item)) }))
    .toSorted((a, b) => Number(a.hash - b.hash))
    .map(({ item }) => item)
}

const nil = "<nil>"

const printSlicePort = ({ appProtocol = nil, name = "", port, protocol = "TCP" }: Port): string =>
  `{Name:(*string)${name} Protocol:(*v1.Protocol)${protocol} Port:(*int32)${port} AppProtocol:(*string)${appProtocol}}`

const printCorePort = ({ appProtocol = nil, name = "", port, protocol = "TCP" }: Port): string =>
  `{Name:(string)${name} Port:(int32)${port} Protocol:(v1.Protocol)${protocol} AppProtocol:(*string)${appProtocol}}`

const printAddress = ({ hostname = "", ip, nodeName = "", targetRef }: PodAddress): string =>
  `{IP:(string)${ip} Hostname:(string)${hostname} NodeName:(*string)${nodeName} ` +
  `TargetRef:(*v1.ObjectReference){Kind:(string)Pod Namespace:(string)${targetRef?.namespace} ` +
  `Name:(string)${targetRef?.name} UID:(types.UID)${targetRef?.uid} ` +
  "APIVersion:(string) ResourceVersion:(string) FieldPath:(string)}}"

const printList = <T>(items: ReadonlyArray<T> | undefined, print: (item: T) => string): string =>
  items === undefined ? nil : `[${items.map(print).join(" ")}]`

const printSubset = ({ addresses, notReadyAddresses, ports }: Subset): string =>
  `{Addresses:([]v1.EndpointAddress)${printList(addresses, printAddress)} ` +
  `NotReadyAddresses:([]v1.EndpointAddress)${printList(notReadyAddresses, printAddress)} ` +
  `Ports:([]v1.EndpointPort)${printList(ports, printCorePort)}}`

/** Sorts the ports of an EndpointSlice. */
export const sortedSlicePorts = <P extends Port>(ports: ReadonlyArray<P>): ReadonlyArray<P> =>
  sortedByHash(ports, (port) => `(v1.EndpointPort)${printSlicePort(port)}`)

/** Sorts the ports of a subset of core/v1 Endpoints. Their Go type differs from that of a slice, and so their order. */
export const sortedSubsetPorts = (ports: ReadonlyArray<Port>): ReadonlyArray<Port> =>
  sortedByHash(ports, (port) => `(v1.EndpointPort)${printCorePort(port)}`)

/** Sorts the subsets of core/v1 Endpoints. Their addresses and ports must be sorted already. */
export const sortedSubsets = (subsets: ReadonlyArray<Subset>): ReadonlyArray<Subset> =>
  sortedByHash(subsets, (subset) => `(v1.EndpointSubset)${printSubset(subset)}`)
