import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

it("Endpoints may lack their slice only in a terminating namespace", () => {
  const subsets = [{ addresses: [{ ip: "192.0.2.1" }], ports: [{ port: 5432, protocol: "TCP" }] }]
  const inNamespace = (metadata) =>
    new Outcomes({ resources: ["endpoints"] })
      .led()
      .put(0, "namespaces", objectOf("Namespace", "default", {}, { namespace: undefined, ...metadata }))
      .put(20_000, "services", objectOf("Service", "db", { spec: {} }))
      .put(20_000, "endpoints", objectOf("Endpoints", "db", { subsets }))
      .check("endpoint-slice-mirroring.converges")
  expect(inNamespace({ deletionTimestamp: "2026-01-01T00:00:00Z" })).toBe("namespace-terminating")
  expectNearMiss("namespace-terminating", inNamespace({})).toContain("its slices list []")
})
