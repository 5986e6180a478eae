import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const withSet = (spec: object, status: object = {}) =>
  new Outcomes().put(
    0,
    "statefulsets",
    objectOf("StatefulSet", "db", {
      spec: { replicas: 1, selector: { matchLabels: { app: "db" } }, ...spec },
      status: { observedGeneration: 1, ...status }
    })
  )
const owned = ownedBy("StatefulSet", "db")

it("a missing pod is excused only while its claim is terminating", () => {
  const withClaim = (meta: object) =>
    withSet({ volumeClaimTemplates: [{ metadata: { name: "data" } }] })
      .put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data-db-0", {}, meta))
      .check("stateful-set.converges")
  expect(withClaim({ deletionTimestamp: "2026-01-01T00:00:00Z" })).toBe("claim-terminating")
  expectNearMiss("claim-terminating", withClaim({})).toContain("has no pod db-0")
})

it("an outdated pod is excused only while a foreign pod has a replica's name", () => {
  const status = { updateRevision: "new", replicas: 1, readyReplicas: 1, availableReplicas: 1 }
  const up = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
  const labels = { app: "db", "controller-revision-hash": "old" }
  const start = () =>
    withSet({ replicas: 2, podManagementPolicy: "Parallel" }, status).put(
      0,
      "pods",
      objectOf("Pod", "db-1", { status: up }, { ...owned, labels })
    )
  const id = "stateful-set.converges"
  expect(start().put(0, "pods", objectOf("Pod", "db-0")).check(id)).toBe("name-taken")
  expect(start().check(id)).toContain("has no pod db-0")
})

it("the revision that is rolled out is in use, even if another has its number", () => {
  const fields = { spec: { revisionHistoryLimit: 0 }, status: { currentRevision: "a", updateRevision: "b" } }
  const withRevisions = (...names: ReadonlyArray<string>) =>
    new Outcomes()
      .put(
        0,
        "controllerrevisions",
        ...names.map((name) => objectOf("ControllerRevision", name, { revision: 3 }, owned))
      )
      .put(20_000, "statefulsets", objectOf("StatefulSet", "db", fields))
      .check("stateful-set.history-limited")
  expect(withRevisions("a", "b")).toBe("held")
  expect(withRevisions("a", "b", "c")).toContain("has 1 unused")
})

it("after a terminating claim is gone, the creation of its pod may wait for a back-off of a like length", () => {
  const spec = { replicas: 1, selector: { matchLabels: {} }, volumeClaimTemplates: [{ metadata: { name: "data" } }] }
  const set = objectOf("StatefulSet", "db", { spec, status: { observedGeneration: 1 } })
  const claim = objectOf("PersistentVolumeClaim", "data-db-0", {}, { deletionTimestamp: "2026-01-01T00:01:40Z" })
  const withoutPodUntil = (end_ms) =>
    new Outcomes()
      .led()
      .put(100_000, "persistentvolumeclaims", claim)
      .put(100_100, "statefulsets", set)
      .drop(130_000, "persistentvolumeclaims", claim)
      .put(end_ms - 1_000, "leases", objectOf("Lease", "other"))
      .write(end_ms, "delete", "statefulsets", set)
      .check("stateful-set.pods-managed-promptly")
  expect(withoutPodUntil(160_000)).toBe("claim-terminating")
  expect(withoutPodUntil(200_000)).toContain("has no pod db-0")
})
