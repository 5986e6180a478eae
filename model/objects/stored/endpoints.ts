/**
 * The defaults and validation of Endpoints.
 * Source: kubernetes apis/core/v1/defaults.go SetDefaults_Endpoints, apis/core/validation ValidateEndpoints, v1.36.
 */
import { type Causes, oneOf } from "#model/objects/causes.ts"
import type { Endpoints } from "#model/objects/endpoints.ts"
import { equal } from "#model/objects/equality.ts"
import { eachItem, optionalText, requiredIf } from "#model/objects/field-rules.ts"
import { validateEndpoint, validateOldAddress } from "#model/objects/ip.ts"
import { dnsLabel, dnsSubdomain, qualifiedName } from "#model/objects/names.ts"
import { portNum, protocols } from "#model/objects/ports.ts"

type Subset = NonNullable<Endpoints["subsets"]>[number]
type Address = NonNullable<Subset["addresses"]>[number]
type Port = NonNullable<Subset["ports"]>[number]

const withProtocols = (subset: Subset): Subset => {
  if (subset.ports === undefined) return subset
  return { ...subset, ports: subset.ports.map((port) => ({ ...port, protocol: port.protocol || "TCP" })) }
}

export const defaultEndpoints = (given: Endpoints): Endpoints =>
  given.subsets === undefined ? given : { ...given, subsets: given.subsets.map(withProtocols) }

const validateAddress = ({ hostname, ip = "", nodeName }: Address, field: string): Causes => [
  ...validateOldAddress(ip, `${field}.ip`),
  ...optionalText(`${field}.hostname`, hostname || undefined, dnsLabel),
  ...optionalText(`${field}.nodeName`, nodeName, dnsSubdomain),
  ...validateEndpoint(ip, `${field}.ip`)
]

const validatePort = ({ appProtocol, name, port = 0, protocol }: Port, field: string, needsName: boolean): Causes => [
  ...requiredIf(needsName && !name, `${field}.name`),
  ...optionalText(`${field}.name`, name || undefined, dnsLabel),
  ...portNum(`${field}.port`, port),
  ...oneOf(`${field}.protocol`, protocol, protocols),
  ...optionalText(`${field}.appProtocol`, appProtocol, qualifiedName)
]

const validateSubset = ({ addresses = [], notReadyAddresses = [], ports = [] }: Subset, field: string): Causes => [
  ...requiredIf(
    addresses.length + notReadyAddresses.length === 0,
    field,
    "must specify `addresses` or `notReadyAddresses`"
  ),
  ...eachItem(addresses, `${field}.addresses`, validateAddress),
  ...eachItem(notReadyAddresses, `${field}.notReadyAddresses`, validateAddress),
  ...eachItem(ports, `${field}.ports`, (port, at) => validatePort(port, at, ports.length > 1))
]

/** An update may keep invalid subsets. */
export const validateEndpoints = ({ subsets }: Endpoints, existing?: Endpoints): Causes =>
  existing !== undefined && equal(subsets, existing.subsets) ? [] : eachItem(subsets, "subsets", validateSubset)
