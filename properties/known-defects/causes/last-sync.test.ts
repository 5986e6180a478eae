/** The known defects in which a change triggers no sync, each with its cause and without it. */
import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const external = () => new Outcomes({ isExternal: true })
const claim = (meta) => objectOf("PersistentVolumeClaim", "data-db-0", {}, meta)
const statefulSet = (persistentVolumeClaimRetentionPolicy) =>
  objectOf("StatefulSet", "db", {
    spec: {
      replicas: 1,
      template: {},
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
      persistentVolumeClaimRetentionPolicy
    },
    status: { observedGeneration: 1, updateRevision: "db-1" }
  })

it("a missing pod is known only if the last sync can have found a scaled-down pod's claim", () => {
  const scaledAt = (at_ms, start) =>
    start
      .put(0, "persistentvolumeclaims", claim(ownedBy("Pod", "db-0")))
      .drop(10_000, "persistentvolumeclaims", claim({}))
      .put(at_ms, "statefulsets", statefulSet({ whenScaled: "Delete" }))
      .check("stateful-set.converges")
  expect(scaledAt(10_000, external())).toBe("claim-removal-not-synced")
  expectNearMiss("claim-removal-not-synced", scaledAt(20_000, external())).toContain("has no pod db-0")
  expect(scaledAt(10_000, new Outcomes())).toBe("claim-removal-not-synced")
})

it("a claim's reference may stay without controller only if it has an older apiVersion", () => {
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
  const referringIn = (apiVersion) =>
    new Outcomes()
      .put(
        0,
        "persistentvolumeclaims",
        claim({ ownerReferences: [{ apiVersion, kind: "StatefulSet", name: "db", uid: "db" }] })
      )
      .put(20_000, "statefulsets", statefulSet({ whenDeleted: "Delete" }))
      .put(20_000, "pods", objectOf("Pod", "db-0", { status }, ownedBy("StatefulSet", "db")))
      .check("stateful-set.claims-follow-retention-policy")
  expect(referringIn("apps/v1beta2")).toBe("reference-in-older-version")
  expectNearMiss("reference-in-older-version", referringIn("apps/v1")).toContain("does not own data-db-0")
})

it("a claim without its owner is known only if the last sync can have found another owner", () => {
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
  const createdAt = (at_ms) =>
    new Outcomes()
      .put(0, "persistentvolumeclaims", claim(ownedBy("StatefulSet", "earlier")))
      .put(10_000, "persistentvolumeclaims", claim({}))
      .put(at_ms, "statefulsets", statefulSet({ whenDeleted: "Delete" }))
      .put(at_ms, "pods", objectOf("Pod", "db-0", { status }, ownedBy("StatefulSet", "db")))
      .check("stateful-set.claims-follow-retention-policy")
  expect(createdAt(10_000)).toBe("claim-owner-not-synced")
  expectNearMiss("claim-owner-not-synced", createdAt(20_000)).toContain("does not own data-db-0")
})

it("a missing revision is known only if the last sync can have found it", () => {
  const revision = objectOf("ControllerRevision", "db-1")
  const changedAt = (at_ms, start) =>
    start
      .put(0, "controllerrevisions", revision)
      .drop(10_000, "controllerrevisions", revision)
      .put(at_ms, "statefulsets", statefulSet({}))
      .check("stateful-set.newest-revision-matches-template")
  expect(changedAt(10_000, external())).toBe("revision-not-synced")
  expectNearMiss("revision-not-synced", changedAt(20_000, external())).toContain("has no ControllerRevision")
  expect(changedAt(10_000, new Outcomes())).toBe("revision-not-synced")
})

it("a DaemonSet's newest revision may have another template only if the last sync can have missed it", () => {
  const template = (image) => ({ spec: { containers: [{ name: "main", image }] } })
  const revision = { revision: 1, data: { spec: { template: template("old") } } }
  const changedAt = (at_ms) =>
    external()
      .put(
        10_000,
        "controllerrevisions",
        objectOf("ControllerRevision", "agent-1", revision, ownedBy("DaemonSet", "agent"))
      )
      .put(at_ms, "daemonsets", objectOf("DaemonSet", "agent", { spec: { template: template("new") }, status: {} }))
      .check("daemon-set.newest-revision-matches-template")
  expect(changedAt(10_000)).toBe("revision-not-synced")
  expectNearMiss("revision-not-synced", changedAt(20_000)).toContain("has another template")
})

it("a DaemonSet may lack a revision only if its last sync can have found that of a deleted namesake", () => {
  const template = { spec: { containers: [{ name: "main", image: "agent" }] } }
  const changedAt = (at_ms, uid, earlier = template) => {
    const ownerReferences = [{ kind: "DaemonSet", name: "agent", uid, controller: true }]
    const fields = { revision: 1, data: { spec: { template: earlier } } }
    const revision = objectOf("ControllerRevision", "agent-1", fields, { ownerReferences })
    return external()
      .put(0, "controllerrevisions", revision)
      .drop(10_000, "controllerrevisions", revision)
      .put(at_ms, "daemonsets", objectOf("DaemonSet", "agent", { spec: { template }, status: {} }))
      .check("daemon-set.newest-revision-matches-template")
  }
  expect(changedAt(10_000, "earlier")).toBe("revision-not-synced")
  expect(changedAt(20_000, "earlier")).toContain("has no ControllerRevision")
  expect(changedAt(10_000, "agent")).toContain("has no ControllerRevision")
  expect(changedAt(10_000, "earlier", { spec: { containers: [] } })).toContain("has no ControllerRevision")
})

it("a DaemonSet may miss a Node that returns to its pod, but not one that needs a pod", () => {
  const withPodOn = (nodeName) =>
    external()
      .put(
        0,
        "daemonsets",
        objectOf("DaemonSet", "agent", { spec: { template: { spec: {} } }, status: { observedGeneration: 1 } })
      )
      .put(0, "pods", objectOf("Pod", "agent-1", { spec: { nodeName } }, ownedBy("DaemonSet", "agent")))
      .put(30_000, "nodes", objectOf("Node", "one"))
      .check("daemon-set.converges")
  expect(withPodOn("one")).toBe("taint-not-synced")
  expectNearMiss("taint-not-synced", withPodOn("other")).toContain("expected 1")
})

it("a DaemonSet may keep a failed pod only if its Node has returned since the last sync", () => {
  const failed = { spec: { nodeName: "one" }, status: { phase: "Failed" } }
  const withNodeAt = (at_ms, counts = {}) => {
    const status = { observedGeneration: 1, ...counts }
    const outcomes = at_ms === 0 ? external().put(0, "nodes", objectOf("Node", "one")) : external()
    outcomes
      .put(20_000, "daemonsets", objectOf("DaemonSet", "agent", { spec: { template: { spec: {} } }, status }))
      .put(20_000, "pods", objectOf("Pod", "agent-1", failed, ownedBy("DaemonSet", "agent")))
    if (at_ms > 0) outcomes.put(at_ms, "nodes", objectOf("Node", "one"))
    return outcomes.check("daemon-set.converges")
  }
  expect(withNodeAt(30_000)).toBe("taint-not-synced")
  expect(withNodeAt(0)).toContain("expected 1")
  expect(withNodeAt(0, { desiredNumberScheduled: 1, currentNumberScheduled: 1 })).toContain("has not deleted agent-1")
})

it("a DaemonSet with a misscheduled pod may miss the deletion of its Node, but no other change", () => {
  const tainted = objectOf("Node", "one", { spec: { taints: [{ key: "dedicated", effect: "NoSchedule" }] } })
  const status = { observedGeneration: 1, numberMisscheduled: 1 }
  const misscheduled = () =>
    external()
      .put(0, "nodes", tainted)
      .put(0, "daemonsets", objectOf("DaemonSet", "agent", { spec: { template: { spec: {} } }, status }))
      .put(0, "pods", objectOf("Pod", "agent-1", { spec: { nodeName: "one" } }, ownedBy("DaemonSet", "agent")))
  expect(misscheduled().drop(30_000, "nodes", tainted).check("daemon-set.converges")).toBe("taint-not-synced")
  const untainted = objectOf("Node", "one")
  expect(misscheduled().put(30_000, "nodes", untainted).check("daemon-set.converges")).toContain("expected")
})

it("a DaemonSet must count a new Node for which it has created a pod", () => {
  const outcomes = external()
    .put(
      0,
      "daemonsets",
      objectOf("DaemonSet", "agent", { spec: { template: { spec: {} } }, status: { observedGeneration: 1 } })
    )
    .put(30_000, "nodes", objectOf("Node", "one"))
    .put(30_000, "pods", objectOf("Pod", "agent-1", { spec: { nodeName: "one" } }, ownedBy("DaemonSet", "agent")))
  expect(outcomes.check("daemon-set.converges")).toContain("expected 1")
})

it.each([
  ["StatefulSet", "statefulsets", "stateful-set.history-limited"],
  ["DaemonSet", "daemonsets", "daemon-set.history-limited"]
])("a %s may keep only those unused revisions that its last sync can have missed", (kind, resource, id) => {
  const revision = (name, number) => objectOf("ControllerRevision", name, { revision: number }, ownedBy(kind, "db"))
  const withUnusedAt = (...times_ms) => {
    const outcomes = external().put(0, "controllerrevisions", revision("current", 9))
    for (const at_ms of times_ms) outcomes.put(at_ms, "controllerrevisions", revision(`unused-${at_ms}`, 1))
    return outcomes.put(20_000, resource, objectOf(kind, "db", { spec: { revisionHistoryLimit: 0 } })).check(id)
  }
  expect(withUnusedAt(20_000)).toBe("revision-not-synced")
  expect(withUnusedAt(10_000)).toContain("has 1 unused")
  expect(withUnusedAt(10_000, 20_000)).toContain("has 2 unused")
})
