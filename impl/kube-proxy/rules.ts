/**
 * kube-proxy/rules: computes the kernel's forwarding rules from a Service's ports and endpoints. Spec:
 * model/kube-proxy.ts.
 *
 * Source: CategorizeEndpoints in pkg/proxy/topology.go, syncProxyRules in pkg/proxy/iptables/proxier.go, v1.36.
 * Deviates: kube-proxy ignores `loadBalancerSourceRanges`. No verdict rests on this, because the table of fields states
 * that assumption.
 */
import type { Endpoint, EndpointsByPort } from "#impl/kube-proxy/endpoint-slices.ts"
import type { ServicePort } from "#impl/kube-proxy/services.ts"
import type { ServiceRule, Verdict } from "#impl/ports/node-network.ts"

const none: ReadonlyArray<Endpoint> = []
const reject: Verdict = { type: "reject" }
const drop: Verdict = { type: "drop" }

/** The ready endpoints or, if there are none, those that are terminating and still serving. */
const usableEndpoints = (endpoints: ReadonlyArray<Endpoint>): ReadonlyArray<Endpoint> => {
  const ready = endpoints.filter((one) => one.ready)
  return ready.length > 0 ? ready : endpoints.filter(({ serving, terminating }) => serving && terminating)
}

/** Where kube-proxy runs. */
export interface Topology {
  readonly node?: string
  readonly zone?: string | undefined
}

/** The endpoints whose hints have this name. Undefined if there is none, or if any endpoint lacks such hints. */
const hintedFor = (
  endpoints: ReadonlyArray<Endpoint>, field: "forNodes" | "forZones", name: string | undefined
): ReadonlyArray<Endpoint> | undefined => {
  if (!endpoints.every(({ hints, ready }) => ready && hints?.[field]?.length)) return undefined
  const hinted = endpoints.filter(({ hints }) => hints![field]!.some((hint) => hint.name === name))
  return hinted.length === 0 ? undefined : hinted
}

const verdictOf = (endpoints: ReadonlyArray<Endpoint>): Verdict => endpoints.length === 0 ? drop
  : { type: "backends", backends: endpoints.map(({ ip, port }) => ({ ip, port })) }

const ruleOf = (
  service: string, port: ServicePort, endpoints: ReadonlyArray<Endpoint>, { node, zone }: Topology
): ServiceRule => {
  const { frontend, isExternalLocal, isInternalLocal, name } = port
  const usable = usableEndpoints(endpoints)
  const clusterEndpoints = hintedFor(usable, "forNodes", node) ?? hintedFor(usable, "forZones", zone) ?? usable
  const toAll = clusterEndpoints.length === 0 ? reject : verdictOf(clusterEndpoints)
  const toLocal = clusterEndpoints.length === 0 ? reject
    : verdictOf(usableEndpoints(endpoints.filter(({ isLocal }) => isLocal)))
  return {
    service: `${service}:${name}`, ...frontend, internal: isInternalLocal ? toLocal : toAll,
    external: isExternalLocal ? toLocal : toAll, externalFromHere: toAll
  }
}

export const rulesOf = (
  service: string, ports: ReadonlyArray<ServicePort>, endpoints: EndpointsByPort, topology: Topology = {}
): ReadonlyArray<ServiceRule> => ports.map((port) => ruleOf(service, port, endpoints.get(port.name) ?? none, topology))
