/** Exemptions that no simulated run needs, each beside the nearest history that it does not cover. */
import { describe, expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { Coverage } from "#properties/framework/history/coverage.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { manager, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const recording = () => new Outcomes({ isRecording: true })
const lease = (holderIdentity) =>
  objectOf(
    "Lease",
    "kube-controller-manager",
    { spec: { holderIdentity, leaseDurationSeconds: 15, renewTime: timeOf(epoch_ms) } },
    { namespace: "kube-system" }
  )

describe("a write that no recorded state allows", () => {
  const pod = objectOf(
    "Pod",
    "web",
    { spec: { nodeName: "one", containers: [] }, status: { phase: "Running" } },
    { resourceVersion: "7" }
  )
  const conditions = [{ type: "DisruptionTarget", status: "True", reason: "DeletionByPodGC" }]
  const start = () => recording().put(0, "nodes", objectOf("Node", "one")).seen(60_000, "pods", pod)
  const markedAt = (outcomes, at_ms) =>
    outcomes
      .put(at_ms, "pods", { ...pod, status: { phase: "Failed", conditions } })
      .check("pod-gc.marks-only-orphaned-pods")
  const violation = "the pod garbage collector"

  it("is exempt only just after the recording has begun", () => {
    expect(markedAt(start(), 61_000)).toBe("recording-began")
    expectNearMiss("recording-began", markedAt(start(), 300_000)).toContain(violation)
  })
  it("is exempt only just after another leader has taken over", () => {
    const takenOver = (at_ms) => start().put(60_000, "leases", lease("a_1")).put(at_ms, "leases", lease("b_1"))
    expect(markedAt(takenOver(299_000), 300_000)).toBe("leader-change")
    expectNearMiss("leader-change", markedAt(takenOver(100_000), 300_000)).toContain(violation)
  })
  it("is exempt only if etcd got it long before the commit", () => {
    const put = { type: "kv.invoked", kind: "put", key: "/registry/pods/default/web", expected: 7 }
    const sentAt = (at_ms) => start().event(at_ms, "api-server/0", put)
    expect(markedAt(sentAt(100_000), 300_000)).toBe("slow-commit")
    expectNearMiss("slow-commit", markedAt(sentAt(299_900), 300_000)).toContain(violation)
  })
  it("is exempt only just after a long pause of the controller manager", () => {
    const pausedUntil = (at_ms) =>
      start()
        .event(60_000, "machine/cp-0", { type: "process.started", process: manager })
        .event(70_000, "machine/cp-0", { type: "process.paused", process: manager })
        .event(at_ms, "machine/cp-0", { type: "process.resumed", process: manager })
    expect(markedAt(pausedUntil(299_900), 300_000)).toBe("informer-outage")
    expectNearMiss("informer-outage", markedAt(pausedUntil(100_000), 300_000)).toContain(violation)
  })
})

it("a Lease may be taken over early only if its last renewal came before the trace", () => {
  const takenOver = (outcomes) =>
    outcomes.put(1_000, "leases", lease("b_1")).check("leader-election.takeover-needs-expiry")
  expect(takenOver(recording().seen(0, "leases", lease("a_1")))).toBe("changed-before-trace")
  expectNearMiss("changed-before-trace", takenOver(recording().put(0, "leases", lease("a_1")))).toContain("a_1")
})

it("a terminating pod may stay at the end of a recording only if its node is not Ready", () => {
  const terminating = { deletionTimestamp: timeOf(epoch_ms), deletionGracePeriodSeconds: 30 }
  const pod = objectOf("Pod", "web", { spec: { nodeName: "one", containers: [] } }, terminating)
  const onNode = (status) =>
    recording()
      .put(0, "nodes", objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status }] } }))
      .put(0, "pods", pod)
      .checkUntilEnd("kubelet.terminating-pod-removed", 3_600_000)
  expect(onNode("Unknown")).toBe("node-down-at-end")
  expectNearMiss("node-down-at-end", onNode("True")).toContain("expected it to be removed")
})

it("a kubelet owes no removal of a pod without a Node only if it has never existed", () => {
  const terminating = { deletionTimestamp: timeOf(epoch_ms), deletionGracePeriodSeconds: 30 }
  const afterStartOf = (process) =>
    new Outcomes()
      .event(0, "machine/one", { type: "process.started", process })
      .put(0, "nodes", objectOf("Node", "one"))
      .put(0, "pods", objectOf("Pod", "web", { spec: { nodeName: "one", containers: [] } }, terminating))
      .drop(1_000, "nodes", objectOf("Node", "one"))
      .check("kubelet.terminating-pod-removed", 3_600_000)
  expect(afterStartOf("kubelet/other")).toBe("machine-gone")
  expect(afterStartOf("kubelet/one")).toContain("expected it to be removed")
})

describe("a ReplicaSet without its pod", () => {
  const labels = { app: "web" }
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "web:1" }] } }
  const spec = { replicas: 1, selector: { matchLabels: labels }, template }
  const set = objectOf("ReplicaSet", "web", {
    spec,
    status: { replicas: 0, observedGeneration: 1, terminatingReplicas: 0 }
  })
  const after = (wait_ms) => recording().put(0, "replicasets", set).checkUntilEnd("replica-set.converges", wait_ms)

  it("is exempt only if the recording ends at once", () => {
    expect(after(100)).toBe("recording-ended")
    expectNearMiss("recording-ended", after(3_600_000)).toContain("ReplicaSet default/web")
  })
})

it("a pod may stay Pending on an unknown Node only if the input does not cover the Nodes", () => {
  const ready = objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status: "True" }] } })
  const pod = objectOf("Pod", "web", { spec: { nodeName: "one", containers: [] }, status: { phase: "Pending" } })
  const check = (outcomes, resources) =>
    outcomes.put(0, "pods", pod).checkUntilEnd("scheduler.scheduled-pod-runs", 3_600_000, new Coverage({ resources }))
  expect(check(recording(), ["pods"])).toBe("obstacle-unknown")
  expectNearMiss("obstacle-unknown", check(recording().put(0, "nodes", ready), ["pods", "nodes"])).toContain(
    "Pod default/web"
  )
})

it("a budget's status may stay unwritten only if the input does not cover the owners of its pods", () => {
  const budget = objectOf("PodDisruptionBudget", "all", { spec: { selector: {}, maxUnavailable: 1 } })
  const covering = (...owners) => {
    const resources = ["pods", "poddisruptionbudgets", ...owners]
    return recording()
      .put(0, "replicasets", objectOf("ReplicaSet", "web", { spec: { replicas: 1 } }))
      .put(0, "pods", objectOf("Pod", "web-1", { spec: { containers: [] } }, ownedBy("ReplicaSet", "web")))
      .put(0, "poddisruptionbudgets", budget)
      .checkUntilEnd("disruption.status-converges", 3_600_000, new Coverage({ resources }))
  }
  expect(covering("replicasets")).toBe("scale-unknown")
  expect(covering("replicasets", "deployments")).toContain("PodDisruptionBudget default/all")
})

it("a quota may count objects that the input lacks only if the input does not cover their resource", () => {
  const hard = { services: "5" }
  const quota = objectOf("ResourceQuota", "all", { spec: { hard }, status: { hard, used: { services: "1" } } })
  const covering = (...others) =>
    recording()
      .put(0, "resourcequotas", quota)
      .put(900_000, "leases", objectOf("Lease", "tick"))
      .checkUntilEnd(
        "resource-quota.hard-limits-published",
        3_600_000,
        new Coverage({ resources: ["resourcequotas", "pods", ...others] })
      )
  expect(covering()).toBe("untested")
  expect(covering("services")).toContain("ResourceQuota default/all")
})

it("a failed sync without a failed write is exempt only if its plan has other actions", () => {
  const failedWith = (acts) =>
    new Outcomes()
      .put(0, "configmaps", objectOf("ConfigMap", "web"))
      .event(0, manager, { type: "sync.began", uid: "web" }, "queue:default/web")
      .event(0, manager, { type: "sync.planned", creates: 0, deletes: [], acts }, "queue:default/web")
      .event(0, manager, { type: "sync.ended", outcome: "failed" }, "queue:default/web")
      .check("controller.sync-failure-justified")
  expect(failedWith(true)).toBe("read-may-have-failed")
  expectNearMiss("read-may-have-failed", failedWith(false)).toContain(manager)
})

it("a creation in a missing namespace is exempt only soon after a fault of the servers", () => {
  const createdAfter = (process, wait_ms) => {
    const fault = { id: 1, type: "watch.hold", process, at_ms: 1_000, duration_ms: 1_000 }
    return new Outcomes()
      .event(1_000, "world", { type: "fault.injected", fault }, "1")
      .event(2_000, "world", { type: "fault.ended", fault }, "1")
      .event(2_000, "world", { type: "phase.began", phase: "healed", frozen: [] })
      .put(2_000 + wait_ms, "configmaps", objectOf("ConfigMap", "late", {}, { namespace: "absent" }))
      .check("api-server.no-create-in-terminating-namespace")
  }
  expect(createdAfter("api-server/0", 1_000)).toBe("recent-fault")
  expect(createdAfter("api-server/0", 300_000)).toContain("does not exist")
  expect(createdAfter("scheduler/0", 1_000)).toContain("does not exist")
})

it("a stale MemoryPressure is exempt only while the containers use most of the node's memory", () => {
  const status = { capacity: { memory: "8Gi" }, conditions: [{ type: "MemoryPressure", status: "True" }] }
  const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
  const using = (memory_mib) =>
    new Outcomes()
      .event(0, "machine/one", { type: "process.started", process: "kubelet/one" })
      .put(0, "nodes", objectOf("Node", "one", { status }))
      .event(
        0,
        "container-runtime/one",
        { type: "container.created", ...identity, program: { kind: "server", memory_mib } },
        "c"
      )
      .event(0, "container-runtime/one", { type: "container.started", ...identity }, "c")
      .check("kubelet.pressure-condition-cleared", 3_600_000)
  expect(using(8_100)).toBe("memory-in-use")
  expect(using(6_000)).toContain("MemoryPressure is True")
})

it("a status that a user has overwritten exempts its object", () => {
  const web = objectOf("Deployment", "web", {
    spec: {
      replicas: 1,
      selector: {},
      strategy: { type: "Recreate" },
      template: { metadata: {}, spec: { containers: [] } }
    }
  })
  const writtenBy = (writer) =>
    new Outcomes()
      .put(0, "deployments", web)
      .put(1_000, "deployments", { ...web, status: { replicas: 7 } })
      .writtenBy(writer)
      .check("deployment.converges")
  expect(writtenBy("external/kubectl")).toBe("foreign-write")
  expectNearMiss("foreign-write", writtenBy("kube-controller-manager")).toContain("Deployment default/web")
})
