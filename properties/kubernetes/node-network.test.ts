/** The request properties on synthetic traces: each can be violated, and each exemption applies. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/node-network.ts"

const violationOf = (name: string, given: ReadonlyArray<Given>): string | undefined =>
  broken(named(properties, name), given)
const begin: Given = [0, "world", { type: "run.started", workers: ["a", "b"] }, "run"]
const fault: Given = [1, "world", { type: "fault.injected", fault: { type: "network.reset" } }, "0"]

const service = (spec: object = {}) => ({ kind: "Service", metadata: { name: "web", namespace: "default", uid: "s" },
  spec: { type: "NodePort", clusterIP: "10.96.0.9", ports: [{ port: 80, targetPort: 8080 }], ...spec }, status: {} })
const endpoint = (ip: string, uid: string, conditions: object = {}) =>
  ({ addresses: [ip], targetRef: { uid }, conditions })
const slice = (...endpoints: ReadonlyArray<object>) => ({ kind: "EndpointSlice", endpoints, ports: [{ port: 8080 }],
  metadata: { name: "web-1", namespace: "default", uid: "e", labels: { "kubernetes.io/service-name": "web",
    "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io" } },
  spec: {}, status: {} })
const routed = (at_ms: number, id: string, ip: string, rest: object = {}): Given => [at_ms, "network/a", {
  type: "connection.routed", node: "a", rule: "default/web:", via: "clusterIP", from: "10.244.0.9", local: true, ip,
  port: 8080, ...rest }, id]
const arrived = (at_ms: number, id: string, ip: string, podUid: string, node = "a"): Given =>
  [at_ms, "network/a", { type: "connection.arrived", node, podUid, container: "c", ip, port: 8080 }, id]
const ended = (at_ms: number, id: string, how: string): Given =>
  [at_ms, "network/a", { type: `connection.${how}`, code: 200, node: "a", by: "machine" }, id]

describe("a request", () => {
  const reaches = "node-network.request-reaches-recent-endpoint"
  const left = (...more: ReadonlyArray<Given>): ReadonlyArray<Given> => {
    const commits = new Commits()
    return [begin, commits.put(10, "endpointslices", slice(endpoint("i", "p"))),
      commits.put(20_000, "endpointslices", slice()), ...more]
  }
  it("does not reach a pod that left the Service long ago", () => {
    expect(violationOf(reaches, left(routed(21_000, "1.0", "i"), arrived(21_001, "1.0", "i", "p")))).toBeUndefined()
    expect(violationOf(reaches,
      left(routed(25_000, "1.0", "i"), arrived(25_001, "1.0", "i", "p")))).toMatch(/not an endpoint/)
    expect(violationOf(reaches,
      left(routed(25_000, "1.0", "j"), arrived(25_001, "1.0", "j", "q")))).toMatch(/not an endpoint/)
  })
  it("may reach it during a fault, or if the last write of the rules failed", () => {
    const late = [routed(25_000, "1.0", "i"), arrived(25_001, "1.0", "i", "p")]
    expect(violationOf(reaches, left(fault, ...late))).toBeUndefined()
    expect(violationOf(reaches,
      left([24_000, "kube-proxy/a", { type: "proxier.syncFailed", reason: "" }, "a"], ...late)))
      .toBeUndefined()
  })

  const stays = "node-network.local-traffic-policy-respected"
  it("stays on its node if the Service has always had policy Local", () => {
    const way = [routed(50, "1.0", "i"), arrived(51, "1.0", "i", "p", "b")]
    const local = new Commits().put(10, "services", service({ internalTrafficPolicy: "Local" }))
    expect(violationOf(stays, [begin, local, ...way])).toMatch(/must stay on a/)
    expect(violationOf(stays, [begin, new Commits().put(10, "services", service()), ...way])).toBeUndefined()
    const changed = new Commits()
    expect(violationOf(stays, [begin, changed.put(9, "services", service()),
      changed.put(10, "services", service({ internalTrafficPolicy: "Local" })), ...way])).toBeUndefined()
  })
  it("stays on its node soon after the policy became Local, unless the rules may be stale", () => {
    const play = (...more: ReadonlyArray<Given>) => {
      const commits = new Commits()
      return violationOf(stays, [begin, commits.put(0, "services", service()),
        commits.put(1, "services", service({ internalTrafficPolicy: "Local" })), ...more,
        routed(60_000, "1.0", "i"), arrived(60_001, "1.0", "i", "p", "b")])
    }
    expect(play()).toMatch(/must stay on a/)
    expect(play(fault)).toBeUndefined()
    expect(play([2, "kube-proxy/a", { type: "proxier.syncFailed", reason: "" }, "a"])).toBeUndefined()
  })
  it("may leave its node after a Node's deletion only for an address that a slice listed on that node", () => {
    const play = (nodeName: string) => {
      const commits = new Commits()
      return violationOf(stays, [begin, commits.put(1, "services", service({ internalTrafficPolicy: "Local" })),
        commits.put(2, "nodes", nodeOf("a")), commits.put(3, "endpointslices", slice({ addresses: ["i"], nodeName })),
        commits.drop(4, "nodes", nodeOf("a")), routed(50, "1.0", "i"), arrived(51, "1.0", "i", "p", "b")])
    }
    expect(play("a")).toBeUndefined()
    expect(play("b")).toMatch(/must stay on a/)
  })

  const keeps = "node-network.session-affinity-respected"
  it("reaches the same endpoint as the client's previous request", () => {
    const sticky = service({ sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 10 } } })
    const play = (second_ms: number, ...between: ReadonlyArray<Given>) => {
      const commits = new Commits()
      return violationOf(keeps, [begin, commits.put(5, "services", sticky),
        commits.put(10, "endpointslices", slice(endpoint("i", "p"), endpoint("j", "q"))),
        routed(100, "1.0", "i"), ...between, routed(second_ms, "1.1", "j")])
    }
    expect(play(200)).toMatch(/to j instead of i/)
    expect(play(10_200)).toBeUndefined()
    expect(play(200, [150, "machine/a", { type: "machine.powerLost" }])).toBeUndefined()
    expect(play(200, routed(150, "1.2", "j", { via: "nodePort" }))).toBeUndefined()
    const synced = (...ips: ReadonlyArray<string>): Given => [150, "kube-proxy/a", { type: "proxier.synced", rules: [
      { service: "default/web:", internal: { type: "backends", backends: ips.map((ip) => ({ ip, port: 8080 })) } }
    ] }, "a"]
    expect(play(200, synced("i", "j"))).toMatch(/to j instead of i/)
    // A restarted proxy's first rules predate the pod. The next rules, omitted here, include it again.
    expect(play(200, synced("j"))).toBeUndefined()
  })
  it("does so if the Service once had no affinity, but not across that period", () => {
    const sticky = service({ sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 99 } } })
    const play = (first_ms: number) => {
      const commits = new Commits()
      return violationOf(keeps, [begin, commits.put(5, "services", sticky),
        commits.put(10, "endpointslices", slice(endpoint("i", "p"), endpoint("j", "q"))),
        commits.put(1_000, "services", service()), commits.put(2_000, "services", sticky),
        routed(first_ms, "1.0", "i"), routed(60_000, "1.1", "j")].toSorted(([a], [b]) => a - b))
    }
    expect(play(50_000)).toMatch(/to j instead of i/)
    expect(play(500)).toBeUndefined()
    expect(play(2_500)).toBeUndefined()
  })

  const none: ReadonlyArray<string> = []
  const loses = "node-network.graceful-deletion-loses-no-request"
  it("is answered by a pod that has a preStop sleep", () => {
    const play = (seconds: number, how: string, others = ["j"], { args = none, status = "True" } = {}) => {
      const commits = new Commits()
      const spec = { terminationGracePeriodSeconds: 30, containers: [
        { name: "main", image: "web:1", args, lifecycle: { preStop: { sleep: { seconds } } } }] }
      const conditions = [{ type: "Ready", status }]
      return violationOf(loses, [begin, commits.put(5, "pods", podOf("x", "p", spec, { conditions })),
        commits.put(10, "endpointslices", slice(endpoint("i", "p"), ...others.map((ip) => endpoint(ip, ip)))),
        commits.put(9_000, "pods", podOf("x", "p", spec, {},
          { deletionTimestamp: "t", deletionGracePeriodSeconds: 30 })),
        routed(9_500, "1.0", "i"), ended(9_600, "1.0", how)])
    }
    expect(play(5, "refused")).toMatch(/terminating pod x and got connection.refused/)
    expect(play(5, "answered")).toBeUndefined()
    expect(play(1, "refused")).toBeUndefined()
    expect(play(5, "refused", [])).toBeUndefined()
    expect(play(5, "refused", ["j"], { status: "False" })).toBeUndefined()
    expect(play(5, "timedOut", ["j"], { args: ["--hang-after-ms=1000"] })).toBeUndefined()
  })
})

describe("an address", () => {
  const alone = "node-network.pod-ip-unique"
  const created = (at_ms: number, node: string, id: string): Given => [at_ms, `container-runtime/${node}`, {
    type: "sandbox.created", podUid: id, namespace: "default", pod: id, attempt: 0, ip: "10.244.1.2" }, id]
  it("belongs to one pod until its sandbox stops or its Node has another podCIDR", () => {
    const play = (range: string, ...between: ReadonlyArray<Given>) => {
      const commits = new Commits()
      const node = (name: string, podCIDR: string) => commits.put(1, "nodes", nodeOf(name, "True", { podCIDR }))
      return violationOf(alone, [begin, node("a", "10.244.1.0/24"), node("b", range), created(10, "a", "p"), ...between,
        created(30, "b", "q")])
    }
    expect(play("10.244.1.0/24")).toMatch(/got IP 10.244.1.2, which sandbox p on a has/)
    expect(play("10.244.2.0/24")).toBeUndefined()
    expect(play("10.244.1.0/24", [20, "container-runtime/a", { type: "sandbox.stopped" }, "p"])).toBeUndefined()
    expect(play("10.244.1.0/24", [20, "machine/a", { type: "machine.powerLost" }])).toBeUndefined()
  })
})
