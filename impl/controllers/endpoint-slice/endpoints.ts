/**
 * endpoint-slice/endpoints: computes the desired endpoints of a Service from its pods.
 *
 * Source: staging/src/k8s.io/endpointslice/utils.go podToEndpoint, getEndpointPorts, FindPort; util/controller_utils.go
 * ShouldPodBeInEndpoints, ShouldSetHostname; util/endpointset.go; reconciler.go reconcileByAddressType, v1.36.
 */
import type { Endpoint, EndpointPort } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver, isReady } from "#model/objects/pod/phase.ts"
import type { Service, ServicePort } from "#model/objects/service.ts"

export type Family = "IPv4" | "IPv6"
/** Endpoints with the same ports, which can share slices. */
export interface Group {
  readonly ports: ReadonlyArray<EndpointPort>
  /** Keyed by `identityOf`. */
  readonly endpoints: Map<string, Endpoint>
}

/**
 * The Service's primary IP family.
 * Deviates: Only a Service's first IP family gets EndpointSlices. No verdict rests on this, because the table of fields
 * lists a second IP family as not modelled.
 */
export const familyOf = ({ spec: { ipFamilies } }: Service): Family => ipFamilies?.[0] === "IPv6" ? "IPv6" : "IPv4"

const addressesOf = ({ status: { podIPs = [] } }: Pod, family: Family): ReadonlyArray<string> =>
  podIPs.map(({ ip = "" }) => ip).filter((ip) => ip !== "" && ip.includes(":") === (family === "IPv6"))

/** Resolves targetPort for this pod. A named port is looked up in its containers and sidecars. */
const portIn = ({ spec }: Pod, { protocol, targetPort }: ServicePort): number | undefined => {
  if (typeof targetPort === "number") return targetPort
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always")
  return [...spec.containers, ...sidecars].flatMap(({ ports = [] }) => ports)
    .find((port) => port.name === targetPort && (port.protocol ?? "TCP") === protocol)?.containerPort
}

/** The Service's ports resolved for this pod, omitting named ports that the pod lacks. */
const portsOf = ({ spec: { ports = [] } }: Service, pod: Pod): ReadonlyArray<EndpointPort> =>
  ports.flatMap((port) => {
    const number = portIn(pod, port)
    const { appProtocol, name = "", protocol } = port
    return number === undefined ? []
      : [{ name, port: number, protocol, ...(appProtocol === undefined ? {} : { appProtocol }) }]
  })

/** A key that does not depend on the order of the ports. */
export const keyOfPorts = (ports: ReadonlyArray<EndpointPort> | null): string => (ports ?? [])
  .map(({ appProtocol = "", name, port, protocol }) => `${name} ${port} ${protocol} ${appProtocol}`).toSorted().join()

/** Identifies an endpoint. It omits the UID, so a re-created pod with the same address has the same identity. */
export const identityOf = ({ addresses, hostname = "", targetRef }: Endpoint): string =>
  `${addresses.toSorted().join()} ${hostname} ${targetRef?.namespace}/${targetRef?.name}`

const endpointOf = (service: Service, pod: Pod, node: Node | undefined, family: Family): Endpoint => {
  const { metadata: { deletionTimestamp, name, namespace, uid }, spec: { hostname = "", nodeName, subdomain } } = pod
  const [serving, terminating] = [isReady(pod), deletionTimestamp !== undefined]
  const zone = node?.metadata.labels?.["topology.kubernetes.io/zone"] ?? ""
  return {
    addresses: [...addressesOf(pod, family)],
    conditions: {
      ready: service.spec.publishNotReadyAddresses === true || (serving && !terminating), serving, terminating
    },
    targetRef: { kind: "Pod", namespace, name, uid },
    ...(nodeName === undefined ? {} : { nodeName }), ...(zone === "" ? {} : { zone }),
    ...(hostname === "" || subdomain !== service.metadata.name ? {} : { hostname })
  }
}

const hintsEnabled = ({ metadata: { annotations = {} } }: Service): boolean => /^[Aa]uto$/.test(
  annotations["service.kubernetes.io/topology-aware-hints"] ?? annotations["service.kubernetes.io/topology-mode"] ?? "")

/** Source: preferCloseHeuristic in trafficdist/trafficdist.go, v1.36. */
const withHints = (service: Service, endpoint: Endpoint): Endpoint => {
  const { trafficDistribution } = service.spec
  if (trafficDistribution === undefined || hintsEnabled(service) || !endpoint.conditions.ready) return endpoint
  const hints: Record<string, ReadonlyArray<{ readonly name: string }>> = {}
  if (endpoint.zone !== undefined) hints["forZones"] = [{ name: endpoint.zone }]
  if (endpoint.nodeName !== undefined && trafficDistribution === "PreferSameNode") {
    hints["forNodes"] = [{ name: endpoint.nodeName }]
  }
  return Object.keys(hints).length === 0 ? endpoint : { ...endpoint, hints }
}

/** Groups the endpoints by ports. `podsWithoutNode` lists the pods that were skipped because their Node is unknown. */
export const groupsOf = (
  service: Service, pods: Iterable<Pod>, nodeOf?: (name: string) => Node | undefined
): { readonly groups: ReadonlyMap<string, Group>; readonly podsWithoutNode: ReadonlyArray<Pod> } => {
  const family = familyOf(service)
  const groups = new Map<string, Group>()
  const podsWithoutNode: Array<Pod> = []
  for (const pod of pods) {
    if (isOver(pod) || (pod.status.podIPs ?? []).length === 0) continue
    const ports = portsOf(service, pod)
    const key = keyOfPorts(ports)
    let group = groups.get(key)
    if (group === undefined) groups.set(key, group = { ports, endpoints: new Map() })
    const node = nodeOf?.(pod.spec.nodeName ?? "")
    if (nodeOf !== undefined && node === undefined && service.spec.publishNotReadyAddresses !== true) {
      podsWithoutNode.push(pod)
      continue
    }
    const endpoint = withHints(service, endpointOf(service, pod, node, family))
    if (endpoint.addresses.length > 0) group.endpoints.set(identityOf(endpoint), endpoint)
  }
  return { groups, podsWithoutNode }
}

/**
 * Every update of a terminating pod affects its endpoint. After a new list, `before` can be a namesake of the pod.
 * Deviates: Kubernetes does not compare the UIDs, and notices a namesake only by one of the other differences.
 * (row endpoint-of-namesake)
 */
export const hasChanged = (before: Pod, pod: Pod): boolean => pod.metadata.deletionTimestamp !== undefined
  || before.metadata.uid !== pod.metadata.uid
  || isReady(before) !== isReady(pod) || !equal(before.status.podIPs ?? [], pod.status.podIPs ?? [])
