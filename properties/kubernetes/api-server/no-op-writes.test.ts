import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const afterEqualVersions = (versions, resource, object) =>
  new Outcomes().put(0, resource, ...Array(versions).fill(object)).check("api-server.no-op-write-not-committed")

const claim = (phase) => objectOf("PersistentVolumeClaim", "data", { spec: {}, status: { phase } })

it("only the first update of a new claim may be committed without a change", () => {
  expect(afterEqualVersions(2, "persistentvolumeclaims", claim("Pending"))).toBe("default-phase-stored")
  const second = afterEqualVersions(3, "persistentvolumeclaims", claim("Pending"))
  expectNearMiss("default-phase-stored", second).toContain("without a change")
  expect(afterEqualVersions(2, "persistentvolumeclaims", claim("Bound"))).toContain("without a change")
  expect(afterEqualVersions(2, "configmaps", objectOf("ConfigMap", "data"))).toContain("without a change")
})
