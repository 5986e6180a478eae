/** Sessions about Services: their allocations, their ports, and EndpointSlices that users write. */
import * as fc from "fast-check"
import {
  container, create, createPod, type Fields, get, held, inAnyOrder, inStages, invalid, kept, labelled, list, named,
  patch, podSpecWith, released, remove, type Sessions, update
} from "#harness/generate/sessions/steps.ts"

const service = (name: string, spec: Fields) =>
  create("services", named(name, { spec: { ports: [{ port: 80 }], ...spec } }))
const serviceLabel = "kubernetes.io/service-name"
const slice = (name: string, labels: Fields, rest: Fields) =>
  create("endpointslices", named(name, { addressType: "IPv4", ...rest }, { labels }))
const address = { addresses: ["{{backend.status.podIP}}"] }
const ports = [{ name: "tcp", port: 53, targetPort: "dns", appProtocol: "dns" },
  { name: "udp", port: 53, targetPort: "dns-udp", protocol: "UDP" }]
const backend = podSpecWith({ hostname: "first", subdomain: "backends" }, container({
  ports: [{ name: "dns", containerPort: 8080 }, { name: "dns-udp", containerPort: 8080, protocol: "UDP" }] }))
const rangeIsReady =
  { type: "Ready", status: "True", reason: "Added", message: "", lastTransitionTime: "2026-01-01T00:00:00Z" }

export const serviceSessions: Sessions = {
  "service.allocations": () => inAnyOrder([service("allocated", {})], [
    ...[{ clusterIP: "10.96.0.0" }, { clusterIP: "192.0.2.1" }, { ipFamilies: ["IPv6"] },
      { type: "NodePort", ports: [{ port: 80, nodePort: 80 }] }].map((spec) => invalid(service("invalid", spec))),
    invalid(patch("services", "absent", {})), update("services", "put",
      named("put", { spec: { ports: [{ port: 80 }] } })),
    service("portless", { type: "LoadBalancer", allocateLoadBalancerNodePorts: false }),
    patch("services", "allocated", { spec: { type: "NodePort" } }, { dryRun: true }),
    ...[1, 2, 3].map((n) => patch("services", "allocated", { metadata: { labels: { edit: `${n}` } } }))]),
  /** The repair loop restores the address that a user deleted, and leaves alone one that a user created. */
  "service.lostAddress": () => inStages([kept("made", service("repaired", {}))],
    [remove("ipaddresses", "{{made.spec.clusterIP}}"), create("ipaddresses", named("10.96.0.99",
      { spec: { parentRef: { resource: "nodes", name: "worker-1" } } }))]),
  "service.protocols": () => fc.constantFrom<Fields>({ clusterIP: "None" }, { type: "NodePort" }).chain((kind) =>
    inStages([createPod("backend", backend, { labels: labelled("backends") }),
      service("backends", { selector: labelled("backends"), ports, ...kind })],
    [kept("slices", list("endpointslices", { labelSelector: `${serviceLabel}=backends` })),
      patch("endpointslices", "{{slices.items.0.metadata.name}}",
        { metadata: { labels: { [serviceLabel]: "other" } } })])),
  /** A Service without a selector, whose slices omit conditions and list one address twice. */
  "service.ownSlices": () => inStages([createPod("manual"), service("manual", {})],
    [kept("backend", get("pods", "manual")),
      slice("manual-0", { [serviceLabel]: "manual" },
        { endpoints: [address], ports: [{ port: 8080 }, { name: "all" }] }),
      slice("manual-1", { [serviceLabel]: "manual" }, { ports: [{ port: 8081 }], endpoints: [address] }),
      slice("manual-2", { [serviceLabel]: "manual" },
        { ports: [{ port: 8080 }], endpoints: [{ ...address, conditions: { ready: false, terminating: true } }] }),
      slice("manual-3", { [serviceLabel]: "manual-v6" }, { addressType: "IPv6", endpoints: [] }),
      create("endpointslices", named("manual-4", { addressType: "IPv4", endpoints: [] }, held))],
    [patch("endpointslices", "manual-4", { ports: [{ port: 8080 }] }), remove("endpointslices", "manual-4"),
      patch("endpointslices", "manual-4", released)],
    [0, 1, 2, 3].map((i) => remove("endpointslices", `manual-${i}`))),
  "service.withoutPorts": () => inStages([createPod("portless", podSpecWith(), { labels: labelled("portless") }),
    service("headless", { clusterIP: "None", ports: [], selector: labelled("portless") }),
    service("alias", { type: "ExternalName", externalName: "example.org", ports: [] })],
  [kept("slices", list("endpointslices", { labelSelector: `${serviceLabel}=headless` })),
    patch("endpointslices", "{{slices.items.0.metadata.name}}", { metadata: { labels: null } })],
  [remove("services", "headless"), remove("services", "alias")]),
  /** An administrator adds ranges with two addresses and with none. The Services overflow them. */
  "service.smallRanges": () => inStages(
    ["10.200.0.0/32", "10.200.0.4/30"].flatMap((cidr, i) => [
      create("servicecidrs", named(`extra-${i}`, { spec: { cidrs: [cidr] } })),
      patch("servicecidrs", `extra-${i}`, { status: { conditions: [rangeIsReady] } }, { subresource: "status" })]),
    [0, 1, 2, 3, 4].map((i) => service(`crowded-${i}`, {})),
    [remove("services", "crowded-0"), service("crowded-5", {})])
}
