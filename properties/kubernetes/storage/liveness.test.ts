import { expect, it } from "vitest"
import { provisionerFinalizer } from "#model/objects/volume-constants.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

it("the driver's finalizer stays on a terminating volume only while the volume is in use", () => {
  const metadata = { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [provisionerFinalizer] }
  const inPhase = (phase: string): string =>
    new Outcomes()
      .put(0, "persistentvolumes", objectOf("PersistentVolume", "data", { status: { phase } }, metadata))
      .check("storage.driver-finalizers-removed")
  expect(inPhase("Bound")).toBe("held")
  expect(inPhase("Released")).toContain("still has")
})
