/**
 * The type and validation of a stored EndpointSlice. Spec: model/controllers/endpoint-slice.ts.
 * Source: kubernetes apis/discovery/v1/defaults.go, apis/discovery/validation ValidateEndpointSlice and related,
 * registry/discovery/endpointslice/strategy.go, v1.36.
 */
import {
  type Causes, duplicate, each, immutable, invalidValue, notSupported, required, tooMany
} from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { parseAddress, validateAddress, validateEndpoint, validateOldAddress } from "#model/objects/ip.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateLabels, validateMeta } from "#model/objects/metadata-rules.ts"
import { dnsLabel, dnsSubdomain, fullyQualified, labelValue, qualifiedName } from "#model/objects/names.ts"

type Published = Schemas["io.k8s.api.discovery.v1.EndpointSlice"]
export type GivenEndpointSlice = Replace<Published, {
  readonly endpoints?: Published["endpoints"] | null
  readonly ports?: Published["ports"] | null
}>
export type Endpoint = With<Schemas["io.k8s.api.discovery.v1.Endpoint"], "conditions">
/** An absent `port` means all ports. */
export type EndpointPort = With<Schemas["io.k8s.api.discovery.v1.EndpointPort"], "name" | "protocol">

export interface EndpointSlice {
  readonly apiVersion: "discovery.k8s.io/v1"
  readonly kind: "EndpointSlice"
  readonly metadata: With<NamespacedMeta, "generation">
  readonly addressType: GivenEndpointSlice["addressType"]
  /** Null if there are none. */
  readonly endpoints: ReadonlyArray<Endpoint> | null
  readonly ports: ReadonlyArray<EndpointPort> | null
}

export const guaranteedEndpointSlice: ReadonlyArray<string> = ["metadata.namespace", "metadata.generation",
  "addressType"]

const orNull = <T>(list: ReadonlyArray<T> | null | undefined): ReadonlyArray<T> | null =>
  list === undefined || list === null || list.length === 0 ? null : list

export const defaultEndpointSlice = (given: EndpointSlice): EndpointSlice => {
  const ports = orNull(given.ports)
  return {
    ...given, endpoints: orNull(given.endpoints),
    ports: ports?.every(({ name, protocol }) => name !== undefined && protocol !== undefined) === false
      ? ports.map((port) => ({ ...port, name: port.name ?? "", protocol: port.protocol ?? "TCP" })) : ports
  }
}

/** Source: maxEndpoints and the constants beside it. */
const endpoints_max = 1_000
const ports_max = 20_000
const addresses_max = 100
const topologyLabels_max = 16
const hints_max = 8

const validateOne = (text: string, type: EndpointSlice["addressType"], field: string, i: number): Causes => {
  const at = `${field}[${i}]`
  if (type === "FQDN") return each(at, text, fullyQualified(text))
  // Addresses of an unknown type are not validated.
  if (type !== "IPv4" && type !== "IPv6") return []
  const causes = type === "IPv4" ? validateOldAddress(text, at) : validateAddress(text, at)
  if (causes.length > 0) return causes
  return [
    ...(parseAddress(text)!.family === type ? [] : [invalidValue(field, text, `must be an ${type} address`)]),
    ...validateEndpoint(text, at)
  ]
}

type Hints = NonNullable<Endpoint["hints"]>
const validateHinted = (
  hinted: ReadonlyArray<{ readonly name: string }>, field: string, rule: (name: string) => ReadonlyArray<string>
): Causes => hinted.length > hints_max ? [tooMany(field, hinted.length, hints_max)]
  : hinted.flatMap(({ name }, i) => [
    ...(hinted.findIndex((other) => other.name === name) < i ? [duplicate(`${field}[${i}].name`, name)] : []),
    ...each(`${field}[${i}].name`, name, rule(name))
  ])
const validateHints = ({ forNodes = [], forZones = [] }: Hints, field: string): Causes => [
  ...validateHinted(forZones, `${field}.forZones`, labelValue),
  ...(forZones.length > hints_max ? [] : validateHinted(forNodes, `${field}.forNodes`, dnsSubdomain))
]

const validateEndpointOf = (
  { addresses, deprecatedTopology = {}, hints, hostname, nodeName }: Endpoint, type: EndpointSlice["addressType"],
  field: string
): Causes => {
  const labels = Object.keys(deprecatedTopology).length
  return [
    ...(addresses.length === 0 ? [required(`${field}.addresses`, "must contain at least 1 address")]
      : addresses.length > addresses_max ? [tooMany(`${field}.addresses`, addresses.length, addresses_max)] : []),
    ...addresses.flatMap((one, i) => validateOne(one, type, `${field}.addresses`, i)),
    ...(nodeName === undefined ? [] : each(`${field}.nodeName`, nodeName, dnsSubdomain(nodeName))),
    ...(labels > topologyLabels_max ? [tooMany(`${field}.deprecatedTopology`, labels, topologyLabels_max)] : []),
    ...validateLabels(deprecatedTopology, `${field}.deprecatedTopology`),
    ...(hostname === undefined ? [] : each(`${field}.hostname`, hostname, dnsLabel(hostname))),
    ...(hints === undefined ? [] : validateHints(hints, `${field}.hints`))
  ]
}

const protocols = ["SCTP", "TCP", "UDP"]
const validatePorts = (ports: ReadonlyArray<EndpointPort>): Causes => {
  if (ports.length > ports_max) return [tooMany("ports", ports.length, ports_max)]
  const names = new Set<string>()
  return ports.flatMap(({ appProtocol, name, protocol }, i) => {
    const isTaken = names.has(name)
    names.add(name)
    return [
      ...(name === "" ? [] : each(`ports[${i}].name`, name, dnsLabel(name))),
      ...(isTaken ? [duplicate(`ports[${i}].name`, name)] : []),
      ...(protocols.includes(protocol) ? [] : [notSupported(`ports[${i}].protocol`, protocol, protocols)]),
      ...(appProtocol === undefined ? [] : each(`ports[${i}].appProtocol`, appProtocol, qualifiedName(appProtocol)))
    ]
  })
}

const types = ["FQDN", "IPv4", "IPv6"]
const validateType = (type: string): Causes => type === "" ? [required("addressType")]
  : types.includes(type) ? [] : [notSupported("addressType", type, types)]

const validateEndpoints = ({ addressType, endpoints }: EndpointSlice): Causes => {
  const all = endpoints ?? []
  return all.length > endpoints_max ? [tooMany("endpoints", all.length, endpoints_max)]
    : all.flatMap((one, i) => validateEndpointOf(one, addressType, `endpoints[${i}]`))
}

export const validateEndpointSlice = (slice: EndpointSlice): Causes => [
  ...validateMeta(slice.metadata, true, dnsSubdomain, true), ...validateType(slice.addressType),
  ...validatePorts(slice.ports ?? []), ...validateEndpoints(slice)
]

/** Unchanged endpoints are not validated again. */
export const validateEndpointSliceUpdate = (slice: EndpointSlice, existing: EndpointSlice): Causes => [
  ...validateMeta(slice.metadata, true, dnsSubdomain, true), ...validateType(slice.addressType),
  ...validatePorts(slice.ports ?? []),
  ...(equal(slice.endpoints, existing.endpoints) ? [] : validateEndpoints(slice)),
  ...(slice.addressType === existing.addressType ? []
    : [invalidValue("addressType", slice.addressType, immutable)])
]

/** Drops deprecatedTopology, a v1beta1 field that cannot be written through v1. */
export const withoutTopology = (slice: EndpointSlice): EndpointSlice =>
  slice.endpoints?.some(({ deprecatedTopology }) => deprecatedTopology !== undefined) !== true ? slice : {
    ...slice, endpoints: slice.endpoints.map(({ deprecatedTopology: _topology, ...endpoint }) => endpoint)
  }
