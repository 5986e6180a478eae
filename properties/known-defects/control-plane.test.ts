/** Known defects of the real controllers and of etcd, each beside the nearest history that is a violation. */
import { expect, it } from "vitest"
import { externalActor } from "#properties/framework/history/clients.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

it("a lost Node is known to get no NoExecute taint only if a new zone has ended the full disruption", () => {
  const node = (name, status, taints = []) =>
    objectOf(
      "Node",
      name,
      { spec: { taints }, status: { conditions: [{ type: "Ready", status }] } },
      { labels: { "topology.kubernetes.io/zone": name } }
    )
  const lost = (name) => node(name, "Unknown", [{ key: "node.kubernetes.io/unreachable", effect: "NoSchedule" }])
  const recoveredBy = (name) =>
    new Outcomes({ isExternal: true })
      .led()
      .put(0, "nodes", lost("a"), lost("b"))
      .put(300_000, "nodes", node(name, "True"))
      .check("node-lifecycle.taints-match-conditions")
  expect(recoveredBy("new")).toBe("evictions-not-resumed")
  expectNearMiss("evictions-not-resumed", recoveredBy("b")).toContain("no NoExecute taint")
})

it("a mirrored slice is known to stay outdated only if its name was refused since its last change", () => {
  const labels = {
    "endpointslice.kubernetes.io/managed-by": "endpointslicemirroring-controller.k8s.io",
    "kubernetes.io/service-name": "db"
  }
  const endpoints = [{ addresses: ["192.0.2.1"], conditions: { ready: true } }]
  const fields = { addressType: "IPv4", endpoints, ports: [{ port: 80 }] }
  const slice = objectOf("EndpointSlice", "db-1", fields, { ...ownedBy("Endpoints", "db"), labels })
  const subsets = [{ addresses: [{ ip: "192.0.2.1" }], ports: [{ port: 81, protocol: "TCP" }] }]
  const refused = (name) =>
    new Outcomes({ isExternal: true })
      .led()
      .put(0, "services", objectOf("Service", "db", { spec: { clusterIP: "10.0.0.1" } }))
      .put(0, "endpointslices", slice)
      .put(1_000, "endpoints", objectOf("Endpoints", "db", { subsets }))
      .event(1_000, externalActor, { type: "request.sent", verb: "create", resource: "endpointslices", key: name }, "1")
      .event(1_000, externalActor, { type: "request.answered", code: 409 }, "1")
  const verdict = (outcomes) => outcomes.check("endpoint-slice-mirroring.converges")
  const changedSince = refused("default/db-1").put(2_000, "endpointslices", slice)
  expect(verdict(refused("default/db-1"))).toBe("wrong-slice-recycled")
  expectNearMiss("wrong-slice-recycled", verdict(refused("default/db-2"))).toContain("its slices list")
  expectNearMiss("wrong-slice-recycled", verdict(changedSince)).toContain("its slices list")
})

it("etcd is known to take a watch back only with a notification that may predate the watch", () => {
  const notified = (fields) =>
    new Outcomes({ isExternal: true, replaced: "etcd" })
      .event(0, "etcd/0", { type: "etcdWatch.opened", startRevision: 5 }, "1/1")
      .event(0, "etcd/0", { type: "etcdWatch.progressed", revision: 3, ...fields }, "1/1")
      .check("etcd.progress-notification-resumable")
  expect(notified({ mayPredateWatch: true })).toBe("progress-overtaken")
  expectNearMiss("progress-overtaken", notified({})).toContain("expected at least 4")
})
