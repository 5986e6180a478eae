/**
 * endpoint-slice/endpoints: what the EndpointSlices of a Service must say about its pods.
 *
 * Source: kubernetes.io, "EndpointSlices" (conditions, management, ownership, distribution) and "Service" (ports,
 *         publishNotReadyAddresses); invariants 98 to 100. Written from the documentation, not from the code.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { type Difference, differenceAt, valueText } from "#model/difference.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service, ServicePort } from "#model/objects/service.ts"
import { isOver, isReady } from "#model/pod/phase.ts"

const managedBy = "endpointslice.kubernetes.io/managed-by"
const serviceName = "kubernetes.io/service-name"
export const headlessLabel = "service.kubernetes.io/headless"

/** True if this controller manages the slice, rather than a user, the mirroring controller or the API server. */
export const isManaged = ({ metadata: { labels = {} } }: EndpointSlice): boolean =>
  labels[managedBy] === "endpointslice-controller.k8s.io"
/** The key of the Service that the slice belongs to. */
export const serviceKeyOf = ({ metadata: { labels = {}, namespace } }: EndpointSlice): string =>
  `${namespace}/${labels[serviceName]}`
/** The Service's labels, plus service-name and managed-by, plus headless if the Service has no cluster IP. */
export const labelsWanted = ({ metadata, spec }: Service): Readonly<Record<string, string>> => {
  const { [managedBy]: _manager, [serviceName]: _service, [headlessLabel]: _headless, ...own } = metadata.labels ?? {}
  const hasAddress = spec.clusterIP !== undefined && spec.clusterIP !== "" && spec.clusterIP !== "None"
  return { ...own, [managedBy]: "endpointslice-controller.k8s.io", [serviceName]: metadata.name,
    ...hasAddress ? {} : { [headlessLabel]: "" } }
}
/** An empty list of endpoints is serialized as null. */
export const endpointsOf = ({ endpoints }: EndpointSlice): ReadonlyArray<Endpoint> => endpoints ?? []

/** The controller ignores Services without a selector and ExternalName Services. */
export const needsSlices = ({ spec: { selector, type } }: Service): boolean =>
  type !== "ExternalName" && selector !== undefined
export const selects = ({ metadata: { namespace }, spec: { selector } }: Service, { metadata }: Pod): boolean =>
  selector !== undefined && metadata.namespace === namespace
  && Object.entries(selector).every(([label, value]) => metadata.labels?.[label] === value)

const addressesOf = ({ status: { podIP, podIPs } }: Pod): ReadonlyArray<string> =>
  podIPs?.map(({ ip }) => ip) ?? (podIP === undefined ? [] : [podIP])
/** The pod's addresses in the Service's IP families. Source: getEndpointAddresses in endpointslice/utils.go, v1.36. */
export const addressesFor = ({ spec: { ipFamilies } }: Service, pod: Pod): ReadonlyArray<string> =>
  addressesOf(pod).filter((ip) => ipFamilies?.includes(ip.includes(":") ? "IPv6" : "IPv4") ?? true)
/** True if the pod must have an endpoint in the Service's slices, ready or not. */
export const isWanted = (service: Service, pod: Pod): boolean =>
  selects(service, pod) && !isOver(pod) && addressesFor(service, pod).length > 0

/** What an endpoint must say about its pod, apart from the addresses and the zone. Invariant 98. */
export const descriptionOf = (service: Service, pod: Pod): Omit<Endpoint, "addresses"> => {
  const { metadata, spec } = pod
  const serving = isReady(pod)
  const terminating = hasDeletionTimestamp(pod)
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating)
  return {
    conditions: { serving, terminating, ready },
    ...(spec.subdomain === service.metadata.name && spec.hostname && { hostname: spec.hostname }),
    ...(spec.nodeName !== undefined && { nodeName: spec.nodeName }),
    targetRef: { kind: "Pod", namespace: metadata.namespace, name: metadata.name, uid: metadata.uid }
  }
}

/** The first field of the endpoint that contradicts its pod. */
export const differenceOfEndpoint = (endpoint: Endpoint, service: Service, pod: Pod): Difference | undefined => {
  const { addresses, conditions, hostname, nodeName, targetRef } = endpoint
  if (!selects(service, pod)) return { field: "targetRef", found: "a pod that is not selected", expected: "none" }
  if (isOver(pod)) return { field: "targetRef", found: `a pod that has ${pod.status.phase}`, expected: "none" }
  const wanted = descriptionOf(service, pod)
  // A pod's hostname never changes, so this difference is the same in every view.
  const ofHostname = differenceAt("hostname", hostname || undefined, wanted.hostname)
  if (ofHostname !== undefined) return ofHostname
  if (addressesOf(pod).length === 0) return { field: "targetRef", found: "a pod without an IP", expected: "none" }
  const hasOwnAddresses = addresses.length > 0 && addresses.every((address) => addressesOf(pod).includes(address))
  if (!hasOwnAddresses) {
    return { field: "addresses", found: valueText(addresses), expected: valueText(addressesOf(pod)) }
  }
  return differenceAt("conditions", conditions, wanted.conditions)
    ?? differenceAt("nodeName", nodeName, wanted.nodeName)
    ?? differenceAt("targetRef.kind", targetRef?.kind, "Pod")
    ?? differenceAt("targetRef.name", targetRef?.name, pod.metadata.name)
    ?? differenceAt("targetRef.namespace", targetRef?.namespace, pod.metadata.namespace)
}

/** The pod's port number for a Service port. A named targetPort is resolved through the containers' ports. */
const numberIn = ({ spec: { containers, initContainers = [] } }: Pod, port: ServicePort): number | undefined => {
  const { protocol, targetPort } = port
  if (typeof targetPort === "number") return targetPort
  const running = containers.concat(initContainers.filter(({ restartPolicy }) => restartPolicy === "Always"))
  for (const { ports = [] } of running) {
    const found = ports.find((one) => one.name === targetPort && (one.protocol ?? "TCP") === protocol)
    if (found !== undefined) return found.containerPort
  }
  return undefined
}
const suffixOf = (appProtocol: string | undefined): string => appProtocol === undefined ? "" : `/${appProtocol}`
const portTexts = (ports: ReadonlyArray<string>): string => ports.toSorted().join(", ")
/** The same ports as `portsWanted`, as a slice has them. */
export const slicePortsOf = ({ spec: { ports = [] } }: Service, pod: Pod): NonNullable<EndpointSlice["ports"]> =>
  ports.flatMap((servicePort) => {
    const { appProtocol, name = "", protocol } = servicePort
    const port = numberIn(pod, servicePort)
    return port === undefined ? [] : { name, port, protocol, ...(appProtocol !== undefined && { appProtocol }) }
  })
/** The ports that the pod's slice must have. */
export const portsWanted = ({ spec: { ports = [] } }: Service, pod: Pod): string =>
  portTexts(ports.map((port) => [port, numberIn(pod, port)] as const).filter(([, number]) => number !== undefined)
    .map(([{ appProtocol, name = "", protocol }, number]) => `${name}:${number}/${protocol}${suffixOf(appProtocol)}`))
export const portsListed = ({ ports }: EndpointSlice): string =>
  portTexts((ports ?? []).map(({ appProtocol, name, port, protocol }) =>
    `${name ?? ""}:${port}/${protocol ?? "TCP"}${suffixOf(appProtocol)}`))
