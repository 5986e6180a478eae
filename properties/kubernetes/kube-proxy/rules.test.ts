/** Compares the rules that kube-proxy derives from Services and EndpointSlices with the model's validation. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { EndpointSlices, type Slice } from "#impl/kube-proxy/endpoint-slices.ts"
import { rulesOf } from "#impl/kube-proxy/rules.ts"
import { portsOf, type Service } from "#impl/kube-proxy/services.ts"
import { wrongChecks, wrongRules } from "#model/kube-proxy/valid-rules.ts"
import type { ServiceRule, Verdict } from "#model/objects/service-rule.ts"

const node = "n1"
const zone = "z1"
const service = (spec: object, labels: object = {}): Service => ({
  apiVersion: "v1", kind: "Service", status: {},
  metadata: { name: "web", namespace: "default", uid: "s", resourceVersion: "1", creationTimestamp: "", labels },
  spec: { type: "NodePort", clusterIP: "10.96.0.10",
    ports: [{ name: "http", port: 80, nodePort: 30_080, protocol: "TCP" }], ...spec }
}) as unknown as Service
const slice = (name: string, endpoints: ReadonlyArray<object>, ports: ReadonlyArray<object> = [{
  name: "http", port: 8080, protocol: "TCP"
}]): Slice => ({
  apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4", endpoints, ports,
  metadata: { name, namespace: "default", uid: name, resourceVersion: "1", generation: 1, creationTimestamp: "",
    labels: { "kubernetes.io/service-name": "web" } }
}) as unknown as Slice
const endpoint = (ip: string, nodeName: string, conditions: object = {}): object =>
  ({ addresses: [ip], nodeName, conditions })

const written = (of: Service, slices: ReadonlyArray<Slice>): ReadonlyArray<ServiceRule> => {
  const known = new EndpointSlices(node)
  for (const one of slices) known.update(undefined, one)
  known.checkout()
  return rulesOf("default/web", portsOf(of), known.endpointsOf("default/web"), { node, zone })
}
const to = (...ips: ReadonlyArray<string>): Verdict =>
  ({ type: "backends", backends: ips.map((ip) => ({ ip, port: 8080 })) })
const local = { internalTrafficPolicy: "Local", externalTrafficPolicy: "Local" }
const terminating = { ready: false, serving: true, terminating: true }

describe("the rules of a Service's port", () => {
  const cases: ReadonlyArray<readonly [string, object, ReadonlyArray<object>, Verdict, Verdict, Verdict]> = [
    ["no endpoints", {}, [], { type: "reject" }, { type: "reject" }, { type: "reject" }],
    ["no ready endpoints, with policy Local", local, [endpoint("a", node, { ready: false })],
      { type: "reject" }, { type: "reject" }, { type: "reject" }],
    ["ready endpoints", {}, [endpoint("b", "n2"), endpoint("a", node), endpoint("c", node, terminating)],
      to("a", "b"), to("a", "b"), to("a", "b")],
    ["serving endpoints", {}, [endpoint("a", node, { ready: false }), endpoint("b", "n2", terminating)],
      to("b"), to("b"), to("b")],
    ["no local endpoint", local, [endpoint("b", "n2")], { type: "drop" }, { type: "drop" }, to("b")],
    ["terminating local", local, [endpoint("a", node, terminating), endpoint("b", "n2")], to("a"), to("a"), to("b")],
    ["different policies", { externalTrafficPolicy: "Local" }, [endpoint("a", node), endpoint("b", "n2")],
      to("a", "b"), to("a"), to("a", "b")]
  ]
  it.each(cases)("%s", (_name, spec, endpoints, internal, external, externalFromHere) => {
    expect(written(service(spec), [slice("x", endpoints)])).toEqual([{
      service: "default/web:http", clusterIP: "10.96.0.10", port: 80, nodePort: 30_080, internal, external,
      externalFromHere
    }])
  })
  it("have both backends if two slices give one IP different target ports", () => {
    const moved = slice("y", [endpoint("a", node)], [{ name: "http", port: 9090, protocol: "TCP" }])
    expect(written(service({}), [slice("x", [endpoint("a", node)]), moved])[0]?.internal)
      .toEqual({ type: "backends", backends: [{ ip: "a", port: 8080 }, { ip: "a", port: 9090 }] })
  })
  it("are absent for headless and ExternalName Services", () => {
    expect(written(service({ clusterIP: "None" }), [])).toEqual([])
    expect(written(service({ type: "ExternalName", clusterIP: undefined }), [])).toEqual([])
  })
  it("have the Service's session affinity timeout", () => {
    const affine = { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } } }
    expect(written(service(affine), [])[0]?.affinity_s).toBe(60)
  })
})

describe("hints", () => {
  const hinted = (ip: string, forZone?: string, forNode?: string, conditions = {}): object => ({
    ...endpoint(ip, "n2", conditions),
    hints: { forZones: forZone ? [{ name: forZone }] : [], forNodes: forNode ? [{ name: forNode }] : [] }
  })
  it.each([
    ["keep traffic in the zone", [hinted("a", zone), hinted("b", "z2")], to("a")],
    ["prefer the node to the zone", [hinted("a", zone, "n2"), hinted("b", "z2", node)], to("b")],
    ["fall back to the zone", [hinted("a", zone, "n2"), hinted("b", "z2", "n3")], to("a")],
    ["are not needed by an unready one", [hinted("a", zone), hinted("b", "z2"), hinted("c", "", "", terminating)],
      to("a")],
    ["are ignored if none names the zone", [hinted("a", "z2"), hinted("b", "z3")], to("a", "b")],
    ["are ignored if a ready endpoint has none", [hinted("a", zone), hinted("b")], to("a", "b")],
    ["are ignored if no endpoint is ready", [hinted("a", zone, "", terminating), hinted("b", "z2", "", terminating)],
      to("a", "b")]
  ])("%s", (_name, endpoints, expected) => {
    const [of, all] = [service({}), [slice("x", endpoints)]]
    const [rule] = written(of, all) as readonly [ServiceRule]
    expect(rule.internal).toEqual(expected)
    const isValid = (internal: Verdict) => wrongRules(node, [of], all, [{ ...rule, internal }], zone) === undefined
    expect([to("a"), to("b"), to("a", "b")].filter(isValid)).toEqual([expected])
  })
})

const anyHints = fc.record({
  forZones: fc.subarray([{ name: zone }, { name: "z2" }]), forNodes: fc.subarray([{ name: node }, { name: "n2" }])
})
const anyEndpoint = fc.tuple(fc.constantFrom("a", "b", "c"), fc.constantFrom(node, "n2"), fc.record({
  ready: fc.boolean(), serving: fc.boolean(), terminating: fc.boolean()
}, { requiredKeys: [] }), anyHints).map(([ip, on, conditions, hints]) => ({ ...endpoint(ip, on, conditions), hints }))
const ports = fc.subarray([
  { name: "http", port: 8080, protocol: "TCP" }, { name: "admin", port: 9090, protocol: "TCP" },
  { name: "dns", port: 53, protocol: "UDP" }
])
const slices = fc.array(fc.tuple(fc.array(anyEndpoint, { maxLength: 4 }), ports), { maxLength: 3 })
  .map((all) => all.map(([endpoints, some], i) => slice(`x${i}`, endpoints, some)))
const policy = fc.constantFrom("Cluster", "Local")
const services = fc.record({
  type: fc.constantFrom("ClusterIP", "NodePort", "ExternalName"), clusterIP: fc.constantFrom("10.96.0.10", "None"),
  internalTrafficPolicy: policy, externalTrafficPolicy: policy,
  ports: fc.subarray([{ name: "http", port: 80, nodePort: 30_080, protocol: "TCP" },
    { name: "admin", port: 90, protocol: "TCP" }, { name: "dns", port: 53, protocol: "UDP" }])
}).map((spec) => service(spec.type === "ExternalName" ? { ...spec, clusterIP: undefined } : spec))

describe("kube-proxy and the model", () => {
  it("agree on any Service with any slices", async () => {
    await fc.assert(fc.property(services, slices, (of, all) => {
      expect(wrongRules(node, [of], all, written(of, all), zone)).toBeUndefined()
    }), { numRuns: 2_000, seed: 1 })
  })
  it("disagree on a missing or extra backend, a wrong verdict, and a rule without a Service", () => {
    const [of, all] = [service(local), [slice("x", [endpoint("a", node), endpoint("b", node), endpoint("c", "n2")])]]
    const [rule] = written(of, all) as readonly [ServiceRule]
    const mutations: ReadonlyArray<Partial<ServiceRule>> = [
      { internal: to("a") }, { internal: to("a", "b", "c") }, { internal: { type: "drop" } },
      { external: { type: "reject" } }, { externalFromHere: to("a", "b") }, { service: "default/other:http" },
      { port: 81 }, { nodePort: 30_081 }, { affinity_s: 5 }
    ]
    expect(wrongRules(node, [of], all, [rule])).toBeUndefined()
    expect(mutations.filter((mutation) => wrongRules(node, [of], all, [{ ...rule, ...mutation }]) === undefined))
      .toEqual([])
  })
  it("agree that session affinity matters only with backends, and external verdicts only with a node port", () => {
    const affine = service({ sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } } })
    const some = [slice("x", [endpoint("a", node)])]
    const flawWith = (of: Service, all: ReadonlyArray<Slice>, change: Partial<ServiceRule>) =>
      wrongRules(node, [of], all, [{ ...written(of, all)[0]!, ...change }])
    expect(flawWith(affine, [], { affinity_s: undefined })).toBeUndefined()
    expect(flawWith(affine, some, { affinity_s: undefined })).toContain("session affinity")
    const withoutNodePort = service({ type: "LoadBalancer", ports: [{ name: "http", port: 80, protocol: "TCP" }] })
    expect(flawWith(withoutNodePort, some, { external: { type: "reject" } })).toBeUndefined()
  })
})

describe("a node's health check for load balancers", () => {
  const balanced = service({ type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort: 30_100 })
  const slices = [slice("a", [endpoint("a", node), endpoint("b", "n2"), endpoint("c", node, terminating)])]
  const violationOf = (of: Service, ...checks: ReadonlyArray<readonly [port: number, endpoints: number]>) =>
    wrongChecks(node, [of], slices, checks.map(([port, endpoints]) => ({ service: "default/web", port, endpoints })))
  it("reports the number of ready local endpoints", () => {
    expect(violationOf(balanced, [30_100, 1])).toBeUndefined()
    expect(violationOf(balanced, [30_100, 2])).toMatch(/2 local endpoints; expected 1/)
    expect(violationOf(balanced, [30_100, 0])).toMatch(/0 local endpoints; expected 1/)
    expect(violationOf(balanced, [30_101, 1])).toMatch(/port 30101; expected 30100/)
    expect(violationOf(balanced)).toMatch(/port undefined; expected 30100/)
  })
  it("counts the endpoints of a port that the Service lacks", () => {
    const other = { ...balanced, spec: { ...balanced.spec, ports: [{ name: "admin", port: 81, protocol: "TCP" }] } }
    expect(violationOf(other, [30_100, 1])).toBeUndefined()
    expect(violationOf(other, [30_100, 0])).toMatch(/0 local endpoints; expected 1/)
    expect(violationOf(other, [30_100, 2])).toMatch(/2 local endpoints; expected 1/)
  })
  it("is absent with externalTrafficPolicy Cluster", () => {
    expect(violationOf(service({ type: "LoadBalancer" }))).toBeUndefined()
    expect(violationOf(service({ type: "LoadBalancer" }), [30_100, 1])).toMatch(/needs none/)
  })
})
