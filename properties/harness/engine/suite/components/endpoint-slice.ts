/** The cases of the EndpointSlice controller. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  held,
  kept,
  labelled,
  list,
  named,
  patch,
  podSpecWith,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import {
  change,
  controllerManager,
  createNode,
  elsewhere,
  exiting,
  gated,
  inNamespace,
  longName,
  neverReady,
  own,
  patchStatus,
  podOf,
  range,
  relabel,
  removeNow,
  running,
  setReady,
  slowToStop,
  unschedulable
} from "#properties/harness/engine/suite/objects.ts"
import { firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"

const slices = "endpointslices"
const http = { name: "http", port: 80, targetPort: 8080 }

const service = (spec: Fields = {}, metadata: Fields = {}, name = "web"): SessionStep =>
  create("services", named(name, { spec: { selector: labelled("web"), ports: [http], ...spec } }, metadata))
const pod = (name = "web-0", spec?: Fields, metadata?: Fields): SessionStep => podOf("web", name, spec, metadata)
const twoPods = [pod("web-0"), pod("web-1")]
const usual = [service(), ...twoPods]

const findSlices = kept("slices", list(slices, { labelSelector: "kubernetes.io/service-name=web" }))
const firstSlice = "{{slices.items.0.metadata.name}}"

const listing = (count: number, endpoint: Fields = {}): ReadonlyArray<EndState> => [
  { resource: slices, count, having: { endpoints: [endpoint] } }
]
const withPorts = (count: number, port: Fields): ReadonlyArray<EndState> => [
  { resource: slices, count, having: { ports: [port], endpoints: [{}] } }
]

const selection: ReadonlyArray<Situation> = [
  { name: "A Service lists its two ready pods", given: usual, ends: listing(1, { conditions: { ready: true } }) },
  { name: "A Service without pods gets a placeholder", given: [service()], ends: [{ resource: slices, count: 1 }] },
  {
    name: "A Service without a selector gets no slice",
    given: [service({ selector: null }), pod()],
    ends: [{ resource: slices, count: 0 }]
  },
  {
    name: "An ExternalName Service gets no slice, although it has a selector",
    given: [service({ type: "ExternalName", externalName: "example.org" }), pod()],
    ends: [{ resource: slices, count: 0 }]
  },
  {
    name: "A pod needs every label of the selector, and may have more",
    given: [
      service({ selector: { app: "web", tier: "front" } }),
      pod("one-label"),
      createPod("other-value", podSpecWith(), { labels: { app: "web", tier: "back" } }),
      createPod("more-labels", podSpecWith(), { labels: { app: "web", tier: "front", extra: "true" } }),
      createPod("no-labels")
    ],
    ends: listing(1, { targetRef: { name: "more-labels" } })
  },
  {
    name: "A selector with an empty value selects only a pod that has the label",
    given: [
      service({ selector: { tier: "" } }),
      pod("lacks-it"),
      createPod("has-it", podSpecWith(), { labels: { tier: "" } })
    ],
    ends: listing(1, { targetRef: { name: "has-it" } })
  },
  {
    name: "A Service and a pod with the same names in another namespace stay apart",
    given: [create("namespaces", named(elsewhere)), ...usual],
    when: [service(), pod()].map((step) => inNamespace(elsewhere, step))
  },
  { name: "Two Services select the same pod", given: [service(), service({}, {}, "web-2"), pod()], ends: listing(2) },
  {
    name: "A pod without an IP is not listed",
    given: [service(), pod("pending", unschedulable)],
    ends: listing(0)
  },
  ...[
    { phase: "Succeeded", exitCode: 0 },
    { phase: "Failed", exitCode: 1 }
  ].map(({ exitCode, phase }) => ({
    name: `A pod that has ${phase} is not listed by a new Service`,
    given: [pod("ended", exiting(exitCode, 500)), pod()],
    when: [service()]
  })),
  {
    name: "A slice of another manager is left alone",
    given: [
      create(
        slices,
        named(
          "manual",
          { addressType: "IPv4", endpoints: [{ addresses: ["192.0.2.1"] }] },
          { labels: { "kubernetes.io/service-name": "web", "endpointslice.kubernetes.io/managed-by": "example.com" } }
        )
      ),
      ...usual
    ],
    ends: listing(2)
  }
]

const publishing = service({ publishNotReadyAddresses: true })
const deletePod = [remove("pods", "web-0")]
const conditionsOf = (ready: boolean, serving: boolean, terminating: boolean): Fields => ({
  conditions: { ready, serving, terminating }
})
const withHostname = (subdomain?: string): Fields => podSpecWith({ hostname: "first", subdomain })

/** A pod on a Node without a kubelet, whose status the case writes. */
const podWithAddress = (name: string, node: string, podIP: string): Steps => [
  pod(name, podSpecWith({ nodeName: node })),
  patchStatus("pods", name, { phase: "Running", podIP, podIPs: [{ ip: podIP }] })
]

const endpoints: ReadonlyArray<Situation> = [
  {
    name: "A pod that is not ready is listed as neither ready nor serving",
    given: [service(), pod("web-0", neverReady)],
    ends: listing(1, conditionsOf(false, false, false))
  },
  {
    name: "A pod that is ready and terminating is serving, but not ready",
    given: [service(), pod("web-0", slowToStop)],
    when: deletePod
  },
  {
    name: "A pod that is terminating and not ready is not serving",
    given: [service(), pod("web-0", gated(slowToStop))],
    when: deletePod
  },
  {
    name: "With publishNotReadyAddresses, a pod that is not ready is listed as ready",
    given: [publishing, pod("web-0", neverReady)],
    ends: listing(1, conditionsOf(true, false, false))
  },
  {
    name: "With publishNotReadyAddresses, a terminating pod stays ready",
    given: [publishing, pod("web-0", slowToStop)],
    when: deletePod
  },
  {
    name: "An endpoint has its pod's hostname if the pod's subdomain is the Service",
    given: [service({ clusterIP: "None" }), pod("web-0", withHostname("web"))],
    ends: listing(1, { hostname: "first" })
  },
  {
    name: "An endpoint has no hostname if the pod's subdomain is another or none",
    given: [service(), pod("web-0", withHostname("other")), pod("web-1", withHostname())],
    ends: listing(0, { hostname: "first" })
  },
  {
    name: "Each endpoint has the node and the zone of its pod",
    given: [service(), ...["worker-1", "worker-2"].map((node) => pod(node, podSpecWith({ nodeName: node })))],
    ends: listing(1, { nodeName: "worker-2", zone: "zone-b" })
  },
  {
    name: "An endpoint on a Node without a zone has none",
    given: [
      createNode(own("node"), { labels: { [zoneLabel]: undefined } }),
      service(),
      ...podWithAddress("web-0", own("node"), "192.0.2.10")
    ],
    ends: listing(1)
  },
  {
    name: "Two pods in the host's network have one address, and both are listed",
    given: [
      service(),
      ...[8080, 8081].map((port) =>
        pod(`port-${port}`, running({ kind: "server", ports: [port] }, { nodeName: "worker-3", hostNetwork: true }))
      )
    ],
    isAlone: true
  }
]

const withContainerPorts = (...ports: ReadonlyArray<Fields>): Fields => podSpecWith({}, container({ ports }))
const byName = service({ ports: [{ ...http, targetPort: "web" }] })
const webPort = (containerPort: number, protocol = "TCP"): Fields => ({ name: "web", containerPort, protocol })
const second = (rest: Fields): Fields =>
  container({ name: "second", ports: [webPort(9090)], ...rest }, { kind: "server", ports: [9090] })

const ports: ReadonlyArray<Situation> = [
  {
    name: "A slice has each port's name, protocol, appProtocol and targetPort",
    given: [
      service({
        ports: [
          { ...http, appProtocol: "kubernetes.io/h2c" },
          { name: "dns", port: 53, targetPort: 1, protocol: "UDP" },
          { name: "last", port: 65535, protocol: "SCTP" }
        ]
      }),
      pod()
    ],
    ends: withPorts(1, { name: "dns", port: 1, protocol: "UDP" })
  },
  { name: "A Service has one port without a name", given: [service({ ports: [{ port: 80 }] }), pod()] },
  {
    name: "A headless Service without ports lists its pods",
    given: [service({ clusterIP: "None", ports: [] }), pod()],
    ends: listing(1)
  },
  {
    name: "A named targetPort is looked up in the pod",
    given: [byName, pod("web-0", withContainerPorts({ name: "admin", containerPort: 81 }, webPort(8081)))],
    ends: withPorts(1, { port: 8081 })
  },
  {
    name: "Pods that give a named targetPort different numbers are in different slices",
    given: [byName, ...[8081, 8082, 8081].map((port, index) => pod(`web-${index}`, withContainerPorts(webPort(port))))],
    ends: listing(2)
  },
  {
    name: "A pod that lacks a named targetPort is listed without that port",
    given: [service({ ports: [http, { name: "admin", port: 81, targetPort: "admin" }] }), pod()],
    ends: withPorts(0, { name: "admin" })
  },
  {
    name: "A named targetPort does not match a container's port of another protocol",
    given: [byName, pod("web-0", withContainerPorts(webPort(8081, "UDP")))],
    ends: withPorts(0, { port: 8081 })
  },
  {
    name: "A named targetPort is found in a second container",
    given: [byName, pod("web-0", podSpecWith({ containers: [container(), second({})] }))],
    ends: withPorts(1, { port: 9090 })
  },
  {
    name: "A named targetPort is found in a sidecar",
    given: [byName, pod("web-0", podSpecWith({ initContainers: [second({ restartPolicy: "Always" })] }))],
    ends: withPorts(1, { port: 9090 })
  },
  {
    name: "A named targetPort is not looked up in an ordinary init container",
    given: [
      byName,
      pod("web-0", podSpecWith({ initContainers: [second(container({ name: "init" }, { kind: "job", run_ms: 100 }))] }))
    ],
    ends: withPorts(0, { port: 9090 })
  }
]

/** Pods without a kubelet cost little. */
const manyPods = (from: number, count: number): Steps =>
  range(count).flatMap((index) => podWithAddress(`web-${from + index}`, own("node"), `192.0.2.${from + index + 1}`))

const ofSlices: ReadonlyArray<Situation> = [
  {
    name: "A slice has the labels of its Service",
    given: [service({}, { labels: { team: "shop", empty: "" } }), pod()],
    ends: [{ resource: slices, count: 1, having: { metadata: { labels: { team: "shop" } } } }]
  },
  {
    name: "A Service's labels do not override those that the controller sets",
    given: [
      service({}, { labels: { "kubernetes.io/service-name": "other", "service.kubernetes.io/headless": "" } }),
      pod()
    ]
  },
  { name: "The slice of a headless Service is labelled headless", given: [service({ clusterIP: "None" }), pod()] },
  { name: "A Service has a name of 63 characters", given: [service({}, {}, longName), pod()], ends: listing(1) },
  { name: "A Service of type NodePort lists its pods", given: [service({ type: "NodePort" }), pod()] },
  {
    name: "A Service that is being deleted gets no new slice",
    given: [service({}, held), pod(), after(3_000, remove("services", "web"))],
    when: [findSlices, remove(slices, firstSlice)],
    ends: [{ resource: slices, count: 0 }]
  },
  {
    name: "A Service with 101 pods needs two slices",
    given: [createNode(own("node")), ...manyPods(0, 101), service()],
    when: [removeNow("pods", "web-0")],
    isAlone: true
  }
]

const update = { verb: "update", resource: slices, does: "updates a slice" } as const
const managedLabels = {
  "kubernetes.io/service-name": "web",
  "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io"
}
const otherPod = podOf("other", "other-0")

const watches: ReadonlyArray<Situation> = [
  { name: "A pod is added", given: usual, when: [pod("web-2")] },
  { name: "The first pod is added", given: [service()], when: [pod()], ends: listing(1) },
  {
    name: "A pod's labels change so that the Service selects it",
    given: [...usual, otherPod],
    when: [relabel("pods", "other-0", labelled("web"))],
    writes: [update],
    ends: listing(1, { targetRef: { name: "other-0" } })
  },
  {
    name: "A pod's labels change so that the Service no longer selects it",
    given: usual,
    when: [relabel("pods", "web-0", labelled("other"))],
    ends: listing(0, { targetRef: { name: "web-0" } })
  },
  { name: "A pod loses all its labels", given: usual, when: [relabel("pods", "web-0", null)] },
  {
    name: "A pod moves from one Service to another",
    given: [...usual, service({ selector: labelled("other") }, {}, "other")],
    when: [relabel("pods", "web-0", labelled("other"))],
    ends: listing(2)
  },
  {
    name: "A pod becomes ready",
    given: [service(), pod("web-0", gated())],
    when: [setReady("web-0", true)],
    ends: listing(1, conditionsOf(true, true, false))
  },
  {
    name: "A pod stops being ready",
    given: [service(), pod("web-0", gated()), setReady("web-0", true)],
    when: [setReady("web-0", false)],
    ends: listing(1, conditionsOf(false, false, false))
  },
  {
    name: "A pod's IP changes",
    given: [createNode(own("node")), service(), ...podWithAddress("web-0", own("node"), "192.0.2.20")],
    when: [patch("pods", "web-0", { status: { podIP: "192.0.2.21", podIPs: null } }, { subresource: "status" })],
    ends: listing(1, { addresses: ["192.0.2.21"] })
  },
  {
    name: "A pod's only container exits",
    given: [service(), pod("web-0", exiting(0, 7_000)), pod("web-1")],
    lasts_ms: 12_000,
    ends: listing(0, { targetRef: { name: "web-0" }, conditions: { ready: true } })
  },
  { name: "A pod is deleted gracefully", given: usual, when: deletePod },
  { name: "A pod is deleted at once", given: usual, when: [removeNow("pods", "web-0")] },
  { name: "The last pod is deleted", given: [service(), pod()], when: [removeNow("pods", "web-0")], ends: listing(0) },
  { name: "A pod is replaced by a namesake", given: usual, when: [removeNow("pods", "web-0"), pod()] },
  {
    name: "The last pod with its port number is deleted",
    given: [byName, ...[8081, 8082].map((port) => pod(`port-${port}`, withContainerPorts(webPort(port))))],
    when: [removeNow("pods", "port-8081")],
    writes: [{ verb: "delete", resource: slices, does: "deletes a slice" }],
    ends: [{ resource: slices, count: 1 }]
  },
  {
    name: "A Service is added after its pods",
    given: twoPods,
    when: [service()],
    writes: [{ verb: "create", resource: slices, does: "creates a slice" }],
    ends: listing(1)
  },
  ...Object.entries<Fields>({
    "A Service's selector changes": { selector: labelled("other") },
    "A Service loses its selector": { selector: null },
    "A Service's targetPort changes": { ports: [{ ...http, targetPort: 8081 }] },
    "A Service's port gets an appProtocol": { ports: [{ ...http, appProtocol: "http" }] },
    "A Service gets a second port": { ports: [http, { name: "admin", port: 81 }] },
    "A Service begins to publish addresses that are not ready": { publishNotReadyAddresses: true }
  }).map(([name, spec]) => ({
    name,
    given: [...usual, otherPod, pod("waiting", neverReady)],
    when: [change("services", "web", spec)]
  })),
  {
    name: "A Service gets a selector",
    given: [service({ selector: null }), ...twoPods],
    when: [change("services", "web", { selector: labelled("web") })],
    ends: listing(1)
  },
  { name: "A Service gets a label", given: usual, when: [relabel("services", "web", { team: "shop" })] },
  {
    name: "A Service loses a label",
    given: [service({}, { labels: { team: "shop" } }), pod()],
    when: [relabel("services", "web", null)]
  },
  { name: "A Service is deleted", given: usual, when: [remove("services", "web")], ends: listing(0) },
  { name: "A Service is replaced by a namesake", given: usual, when: [remove("services", "web"), service()] },
  { name: "A user deletes a slice", given: usual, when: [findSlices, remove(slices, firstSlice)], ends: listing(1) },
  {
    name: "A user removes the endpoints of a slice",
    given: usual,
    when: [findSlices, patch(slices, firstSlice, { endpoints: [] })],
    ends: listing(1)
  },
  {
    name: "A user gives a slice to another manager",
    given: usual,
    when: [findSlices, relabel(slices, firstSlice, { "endpointslice.kubernetes.io/managed-by": "example.com" })],
    ends: listing(2)
  },
  {
    name: "A user labels a slice with the name of another Service",
    given: usual,
    when: [findSlices, relabel(slices, firstSlice, { "kubernetes.io/service-name": "other" })]
  },
  {
    name: "A user adds a slice that the controller seems to manage",
    given: usual,
    when: [
      create(
        slices,
        named("web-copy", { addressType: "IPv4", endpoints: [{ addresses: ["192.0.2.1"] }] }, { labels: managedLabels })
      )
    ],
    ends: listing(0, { addresses: ["192.0.2.1"] })
  },
  {
    name: "A user labels a slice with the name of another Service that exists",
    given: [...usual, service({ selector: labelled("other") }, {}, "other")],
    when: [findSlices, relabel(slices, firstSlice, { "kubernetes.io/service-name": "other" })]
  },
  {
    name: "A pod's Node is deleted, and then the Service changes",
    given: [...usual, createNode(own("node")), ...podWithAddress("web-2", own("node"), "192.0.2.50")],
    when: [remove("nodes", own("node")), after(12_000, change("services", "web", { publishNotReadyAddresses: true }))]
  },
  {
    name: "A Node is added, and then a pod on it",
    given: usual,
    when: [createNode(own("node")), ...podWithAddress("web-2", own("node"), "192.0.2.30")],
    ends: listing(1, { zone: "zone-c" })
  },
  {
    name: "A Node's zone changes, and then a pod on it is added",
    given: [...usual, createNode(own("node"))],
    when: [
      relabel("nodes", own("node"), { [zoneLabel]: "zone-d" }),
      ...podWithAddress("web-2", own("node"), "192.0.2.40").map((step) => after(2_000, step))
    ],
    ends: listing(1, { zone: "zone-d" })
  },
  replaced({ says: "A slice", given: usual, ...firstOf(slices, ["addressType", "ports"]) }),
  replaced({
    says: "The Node of a future pod",
    given: usual,
    creation: createNode(own("node")),
    afterwards: podWithAddress("web-2", own("node"), "192.0.2.60")
  })
]

export const endpointSliceSuite: Suite = {
  component: "endpointslice-controller",
  prefix: "slice",
  process: controllerManager,
  subject: "services",
  groups: { selection, endpoints, ports, slices: ofSlices, watches }
}
