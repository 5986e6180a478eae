/**
 * The defaults and validation of a NetworkPolicy's spec.
 * Source: kubernetes apis/networking/v1/defaults.go, apis/networking/validation, v1.36.
 */
import { type Causes, each, forbidden, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { eachItem, invalidIf } from "#model/objects/field-rules.ts"
import { isWithin, parseRange, validateOldRange } from "#model/objects/ip.ts"
import { validateLabelSelector } from "#model/objects/label-selector.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { portNum, portNumOrName } from "#model/objects/ports.ts"

type Policy = Schemas["io.k8s.api.networking.v1.NetworkPolicy"]
type Port = Schemas["io.k8s.api.networking.v1.NetworkPolicyPort"]
type Peer = Schemas["io.k8s.api.networking.v1.NetworkPolicyPeer"]

const withProtocols = <R extends { readonly ports?: ReadonlyArray<Port> }>(rule: R): R =>
  rule.ports === undefined ? rule : { ...rule, ports: rule.ports.map((port) => ({ protocol: "TCP", ...port })) }

export const defaultNetworkPolicy = (policy: Policy): Policy => {
  const { egress, ingress } = policy.spec ?? {}
  return {
    ...policy,
    spec: {
      podSelector: {},
      policyTypes: egress === undefined ? ["Ingress"] : ["Ingress", "Egress"],
      ...policy.spec,
      ...(ingress && { ingress: ingress.map(withProtocols) }),
      ...(egress && { egress: egress.map(withProtocols) })
    }
  }
}

const validatePort = ({ endPort, port, protocol }: Port, field: string): Causes => [
  ...oneOf(`${field}.protocol`, protocol, ["TCP", "UDP", "SCTP"]),
  ...(port === undefined ? [] : portNumOrName(`${field}.port`, port)),
  ...(typeof port === "number" && endPort !== undefined ? portNum(`${field}.endPort`, endPort) : []),
  ...each(
    `${field}.endPort`,
    endPort,
    endPort === undefined
      ? []
      : port === undefined
        ? ["may not be specified when `port` is not specified"]
        : typeof port === "string"
          ? ["may not be specified when `port` is non-numeric"]
          : endPort < port
            ? ["must be greater than or equal to `port`"]
            : []
  )
]

const validateBlock = ({ cidr, except = [] }: NonNullable<Peer["ipBlock"]>, field: string): Causes => {
  if (cidr === "") return [required(`${field}.cidr`)]
  const range = parseRange(cidr)
  const causes = validateOldRange(cidr, `${field}.cidr`)
  if (range === undefined) return causes
  return [
    ...causes,
    ...eachItem(except, `${field}.except`, (text, at) => {
      const inner = parseRange(text)
      const isOutside =
        inner !== undefined &&
        (inner.prefix <= range.prefix || !isWithin(range, { family: inner.family, value: inner.first }))
      return [...validateOldRange(text, at), ...invalidIf(isOutside, at, text, "must be a strict subset of `cidr`")]
    })
  ]
}

const validatePeer = ({ ipBlock, namespaceSelector, podSelector }: Peer, field: string): Causes => [
  ...validateLabelSelector(podSelector, `${field}.podSelector`),
  ...validateLabelSelector(namespaceSelector, `${field}.namespaceSelector`),
  ...(ipBlock === undefined ? [] : validateBlock(ipBlock, `${field}.ipBlock`)),
  ...((ipBlock === undefined) !== ((podSelector ?? namespaceSelector) === undefined)
    ? []
    : [
        ipBlock === undefined
          ? required(field, "must specify a peer")
          : forbidden(field, "may not specify both ipBlock and another peer")
      ])
]

const validateRule = (
  field: string,
  direction: string,
  ports: ReadonlyArray<Port> = [],
  peers: ReadonlyArray<Peer> = []
): Causes => [
  ...ports.flatMap((port, i) => validatePort(port, `${field}.ports[${i}]`)),
  ...peers.flatMap((peer, i) => validatePeer(peer, `${field}.${direction}[${i}]`))
]

export const validateNetworkPolicy = ({
  spec: { egress = [], ingress = [], podSelector, policyTypes = [] } = {}
}: Policy): Causes => [
  ...validateLabelSelector(podSelector, "spec.podSelector"),
  ...ingress.flatMap(({ from, ports }, i) => validateRule(`spec.ingress[${i}]`, "from", ports, from)),
  ...egress.flatMap(({ ports, to }, i) => validateRule(`spec.egress[${i}]`, "to", ports, to)),
  ...(policyTypes.length > 2
    ? [invalidValue("spec.policyTypes", policyTypes, "may not specify more than two policyTypes")]
    : policyTypes.flatMap((type, i) => oneOf(`spec.policyTypes[${i}]`, type, ["Ingress", "Egress"])))
]
