/** The Services, pods and claims that the cases of EndpointSlices and Endpoints share. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  container,
  create,
  type Fields,
  kept,
  labelled,
  list,
  named,
  podSpecWith,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import { counted, patchStatus, podOf } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const slices = "endpointslices"
export const http = { name: "http", port: 80, targetPort: 8080 }

export const service = (spec: Fields = {}, metadata: Fields = {}, name = "web"): SessionStep =>
  create("services", named(name, { spec: { selector: labelled("web"), ports: [http], ...spec } }, metadata))
export const pod = (name = "web-0", spec?: Fields, metadata?: Fields): SessionStep => podOf("web", name, spec, metadata)
export const twoPods = [pod("web-0"), pod("web-1")]
export const usual = [service(), ...twoPods]

export const findSlices = kept("slices", list(slices, { labelSelector: "kubernetes.io/service-name=web" }))
export const firstSlice = "{{slices.items.0.metadata.name}}"

export const publishing = service({ publishNotReadyAddresses: true })
export const deletePod = [remove("pods", "web-0")]
export const conditionsOf = (ready: boolean, serving: boolean, terminating: boolean): Fields => ({
  conditions: { ready, serving, terminating }
})
export const withHostname = (subdomain?: string): Fields => podSpecWith({ hostname: "first", subdomain })

/** A pod on a Node without a kubelet, whose status the case writes. */
export const podWithAddress = (name: string, node: string, podIP: string): Steps => [
  pod(name, podSpecWith({ nodeName: node })),
  patchStatus("pods", name, { phase: "Running", podIP, podIPs: [{ ip: podIP }] })
]

export const withContainerPorts = (...ports: ReadonlyArray<Fields>): Fields => podSpecWith({}, container({ ports }))
export const byName = service({ ports: [{ ...http, targetPort: "web" }] })
export const webPort = (containerPort: number, protocol = "TCP"): Fields => ({ name: "web", containerPort, protocol })
export const second = (rest: Fields): Fields =>
  container({ name: "second", ports: [webPort(9090)], ...rest }, { kind: "server", ports: [9090] })

const serviceName = "kubernetes.io/service-name"
export const managedLabels = {
  [serviceName]: "web",
  "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io"
}

/** The pattern of the controller's slices for a Service. */
export const slicesOf = (name: string, labels: Fields = {}): Fields => ({
  metadata: { labels: { ...managedLabels, [serviceName]: name, ...labels } }
})

/** The number of matching endpoints in all matching slices. */
export const listed = (count: number, endpoint: Fields = {}, slice: Fields = {}): Counts => [
  { resource: slices, count, having: { ...slicesOf("web"), ...slice }, items: { field: "endpoints", having: endpoint } }
]
export const listsOnly = (...pods: ReadonlyArray<string>): Counts => [
  ...listed(pods.length),
  ...pods.flatMap((name) => listed(1, { targetRef: { kind: "Pod", name } }))
]
export const listsBoth = listsOnly("web-0", "web-1")
export const withPorts = (count: number, ...ports: ReadonlyArray<Fields>): Counts =>
  listed(count, {}, { ports: { $only: ports } })
export const withLabels = (count: number, labels: Fields): Counts => listed(count, {}, slicesOf("web", labels))
export const noSlice = counted(slices, 0)
