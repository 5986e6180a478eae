import { expect, it } from "vitest"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const specOf = (image) => ({ containers: [{ name: "main", image }] })
const setWith = (readyReplicas) =>
  objectOf("ReplicaSet", "web", {
    spec: { template: { metadata: {}, spec: specOf("web:1") } },
    status: { readyReplicas }
  })

const afterLateStatus = (owner) =>
  new Outcomes()
    .put(0, "replicasets", setWith(1))
    .put(0, "pods", objectOf("Pod", "old", { spec: specOf("crasher:1") }, ownedBy("ReplicaSet", owner)))
    .put(600_000, "replicasets", setWith(0))
    .check("cluster.quiesces", 1_000)

it("a ReplicaSet with a steady template may keep changing only if it owns a pod that does", () => {
  expect(afterLateStatus("web")).toBe("pods-change-by-themselves")
  expect(afterLateStatus("other")).toContain("replicaset default/web was updated")
})
