import { expect, it } from "vitest"
import { externalActor } from "#properties/framework/history/clients.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const labels = { app: "db" }
const spec = { replicas: 2, selector: { matchLabels: labels }, volumeClaimTemplates: [{ metadata: { name: "data" } }] }
const set = objectOf("StatefulSet", "db", { spec, status: { observedGeneration: 1 } })
const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
const pod = (name) => objectOf("Pod", name, { status }, { ...ownedBy("StatefulSet", "db"), labels })

/** The watch of the resource is held while the first claim is created. The set never gets its second pod. */
const check = (resource, deleted_ms) => {
  const fault = { id: 1, type: "watch.hold", process: "external/controller-manager", resource, duration_ms: 4_000 }
  return new Outcomes({ isExternal: true })
    .led()
    .event(100_000, "world", { type: "fault.injected", fault })
    .put(100_100, "statefulsets", set)
    .put(100_200, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data-db-0"))
    .put(100_300, "pods", pod("db-0"))
    .event(104_000, "world", { type: "fault.ended", fault })
    .put(deleted_ms - 1_000, "leases", objectOf("Lease", "other"))
    .write(deleted_ms, "delete", "statefulsets", set, externalActor)
    .check("stateful-set.pods-managed-promptly")
}

it("a StatefulSet may back off for a bounded time after the event of its claim was delayed", () => {
  expect(check("persistentvolumeclaims", 120_000)).toBe("retry-backoff")
  expect(check("persistentvolumeclaims", 200_000)).toContain("has no pod db-1")
  expect(check("pods", 120_000)).toContain("has no pod db-1")
})
