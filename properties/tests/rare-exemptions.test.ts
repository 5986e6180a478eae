/** Exemptions for races that runs rarely reach, each beside the nearest history that it does not cover. */
import { describe, expect, it } from "vitest"
import { uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { containerOf } from "#model/objects/programs.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const runtime = "container-runtime/one"
const fault = { id: 1, type: "machine.kernelPanic", machine: "one", at_ms: 0 }
const injected = (outcomes, at_ms, given = fault) =>
  outcomes.event(at_ms, "world", { type: "fault.injected", fault: given })
const containers = [{ name: "main", image: "web:1" }]

it("a kubelet may patch an outdated status only after a fault", () => {
  const patch = { type: "write.requested", verb: "patch", resource: "pods", agent: "kubelet", uid: "web", expected: 4 }
  const patched = (outcomes) =>
    outcomes
      .event(1_000, "kubelet/one", { type: "podStatus.posted", revision: 5 }, "web")
      .event(2_000, "api-server/0", { ...patch, subresource: "status", key: "web" })
      .check("kubelet.status-patch-targets-same-pod")
  expect(patched(injected(new Outcomes(), 0))).toBe("after-fault")
  expectNearMiss("after-fault", patched(new Outcomes())).toContain("on top of revision 4")
})

it("a migration may lose a process only if a fault has hit that machine", () => {
  const migrated = (machine) =>
    injected(
      new Outcomes()
        .event(0, "machine/one", { type: "process.started", process: "kubelet/one" })
        .event(1_000, "machine/one", { type: "vm.paused" }, "one"),
      1_001,
      { ...fault, machine }
    )
      .event(1_002, "machine/one", { type: "process.crashed", process: "kubelet/one" })
      .event(1_003, "machine/one", { type: "vm.resumed", host: "b" }, "one")
      .check("hardware.migration-preserves-processes")
  expect(migrated("one")).toBe("other-fault")
  expectNearMiss("other-fault", migrated("other")).toContain("lost the processes kubelet/one")
})

describe("a binding to a Node that is not initialized", () => {
  const node = (uid, taints) => objectOf("Node", "one", { spec: { taints } }, { uid })
  const fresh = node("new", [{ key: uninitializedTaint, effect: "NoSchedule" }])
  const pod = (nodeName) => objectOf("Pod", "web", { spec: { containers, nodeName } })
  const binding = { type: "request.sent", verb: "create", resource: "pods", subresource: "binding", key: "default/web" }
  const boundBy = (outcomes, actor) =>
    outcomes
      .put(1_000, "nodes", fresh)
      .put(1_000, "pods", pod())
      .event(2_000, actor, binding, "1.1")
      .put(2_000, "pods", pod("one"))
      .check("cloud-node.no-pod-before-initialization")

  it("is exempt only from a user", () => {
    expect(boundBy(new Outcomes(), "user/0")).toBe("bound-by-user")
    expectNearMiss("bound-by-user", boundBy(new Outcomes(), "scheduler/0")).toContain("is not initialized")
  })
  it("is exempt only if an earlier Node of that name was initialized", () => {
    const after = (old) => boundBy(new Outcomes().put(0, "nodes", old).drop(900, "nodes", old), "scheduler/0")
    expect(after(node("old", []))).toBe("name-reused")
    expectNearMiss("name-reused", after(node("old", fresh.spec.taints))).toContain("is not initialized")
  })
})

it("a victim needs no DisruptionTarget only if the scheduler's own patch has removed it", () => {
  const victim = objectOf("Pod", "low", { spec: { containers } })
  const deletion = { type: "write.requested", verb: "delete", resource: "pods", agent: "kube-scheduler", uid: "low" }
  const removedBy = (actor) =>
    new Outcomes()
      .put(0, "pods", victim)
      .event(0, "scheduler/0", { type: "preemption.began", victims: ["low"] }, "high")
      .drop(1, "pods", victim)
      .event(1, actor, { type: "request.answered", code: 200, uid: "low", revision: 4 })
      .event(2, "api-server/0", { ...deletion, key: "low" })
      .check("scheduler.deletes-only-victims")
  expect(removedBy("scheduler/0")).toBe("removed-by-patch")
  expectNearMiss("removed-by-patch", removedBy("user/0")).toContain("without setting DisruptionTarget")
})

it("an eviction may bypass a budget only if that has just been created", () => {
  const ready = { type: "Ready", status: "True" }
  const evicted = { type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI" }
  const pod = (...conditions) => objectOf("Pod", "web", { status: { phase: "Running", conditions } })
  const createdAt = (at_ms) =>
    new Outcomes()
      .put(0, "pods", pod(ready))
      .put(at_ms, "poddisruptionbudgets", objectOf("PodDisruptionBudget", "all", { spec: { selector: {} } }))
      .put(60_000, "pods", pod(ready, evicted))
      .check("disruption.eviction-consumes-budget")
  expect(createdAt(59_900)).toBe("newly-covered")
  expectNearMiss("newly-covered", createdAt(55_000)).toContain("Pod default/web")
})

it("a machine group may stay short only if its instance has exceeded the quota", () => {
  const failedWith = (reason) =>
    new Outcomes()
      .event(0, "cloud", { type: "instanceGroup.resized" }, "pool", "short")
      .event(0, "cloud", { type: "instance.requested", group: "pool", name: "one" }, "i-1")
      .event(1_000, "cloud", { type: "instance.failed", reason }, "i-1")
      .check("cloud-provider.group-reaches-target-size", 3_600_000)
  expect(failedWith("QuotaExceeded")).toBe("quota-exceeded")
  expectNearMiss("quota-exceeded", failedWith("SoldOut")).toContain("fewer instances")
})

it("two pods may have one address only if it has left the range of a node", () => {
  const node = (name, podCIDR) => objectOf("Node", name, { spec: { podCIDR } })
  const sandbox = { type: "sandbox.created", ip: "10.224.0.2", pod: "web" }
  const besideRange = (podCIDR) =>
    new Outcomes()
      .put(0, "nodes", node("one", podCIDR), node("two", "10.224.0.0/24"))
      .event(0, runtime, sandbox, "a")
      .event(0, "container-runtime/two", sandbox, "b")
      .check("node-network.pod-ip-unique")
  expect(besideRange("10.224.1.0/24")).toBe("pod-cidr-changed")
  expectNearMiss("pod-cidr-changed", besideRange("10.224.0.0/24")).toContain("got IP 10.224.0.2")
})

it("a custom object may outlive its definition only if it was created during the deletion", () => {
  const [definitions, notes] = ["customresourcedefinitions", "notes.example.org"]
  const spec = { group: "example.org", scope: "Namespaced", names: { kind: "Note", plural: "notes" }, versions: [] }
  const definition = objectOf("CustomResourceDefinition", notes, { spec }, { namespace: undefined })
  const terminating = { ...definition, metadata: { ...definition.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } }
  const note = objectOf("Note", "late")
  const removed = (outcomes) =>
    outcomes.drop(1, definitions, terminating).check("api-server.custom-objects-removed-first")
  const start = () => new Outcomes().put(0, definitions, definition)
  expect(removed(start().put(0, definitions, terminating).put(0, notes, note))).toBe("created-during-deletion")
  expectNearMiss(
    "created-during-deletion",
    removed(start().put(0, notes, note).put(0, definitions, terminating))
  ).toContain("before its object late")
})

describe("a volume", () => {
  const volume = (claimRef, meta) =>
    objectOf(
      "PersistentVolume",
      "disk",
      { spec: { accessModes: ["ReadWriteOnce"], csi: { volumeHandle: "h" }, claimRef } },
      meta
    )
  const attachment = (nodeName) =>
    objectOf(
      "VolumeAttachment",
      nodeName,
      { spec: { nodeName, source: { persistentVolumeName: "disk" } } },
      { namespace: undefined }
    )
  const attached = (outcomes, at_ms, node) =>
    outcomes.event(at_ms, "storage/array", { type: "volume.attached", node }, "h")
  const attachedTwice = (outcomes) =>
    attached(attached(outcomes, 60_000, "one"), 60_000, "two").check("storage.single-node-attachment")
  const start = () => new Outcomes().put(0, "persistentvolumes", volume())

  it("may be deleted under a claim only if it was terminating before the binding", () => {
    const deletedAfter = (meta) =>
      new Outcomes()
        .put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data"))
        .put(0, "persistentvolumes", volume({ name: "data" }, meta), volume({ name: "data", uid: "data" }, meta))
        .event(1, "storage/array", { type: "volume.deleted" }, "h")
        .check("storage.claimed-volume-not-deleted")
    expect(deletedAfter({ deletionTimestamp: "2026-01-01T00:00:00Z" })).toBe("bound-while-terminating")
    expectNearMiss("bound-while-terminating", deletedAfter({})).toContain("data")
  })
  it("may belong to another than its bound claim only if a user has taken it from that claim", () => {
    const bound = objectOf("PersistentVolumeClaim", "data", { spec: { volumeName: "v" }, status: { phase: "Bound" } })
    const ofClaim = (uid) => objectOf("PersistentVolume", "v", { spec: { claimRef: { name: uid, uid } } })
    const takenFrom = (first, writer) =>
      new Outcomes()
        .put(0, "persistentvolumes", ofClaim(first), ofClaim("other"))
        .writtenBy(writer)
        .put(1, "persistentvolumeclaims", bound)
        .check("storage.volume-bound-exclusively")
    expect(takenFrom("data", "kubectl")).toBe("claim-ref-overwritten")
    expectNearMiss("claim-ref-overwritten", takenFrom("data", "kube-controller-manager")).toContain("has the uid other")
    expect(takenFrom("third", "kubectl")).toContain("has the uid other")
  })
  it("may be attached without a VolumeAttachment only just after its driver has resumed", () => {
    const resumedAt = (at_ms) =>
      start()
        .event(0, "machine/cp-0", { type: "process.started", process: "csi-driver/0" })
        .event(0, "machine/cp-0", { type: "process.paused", process: "csi-driver/0" })
        .event(at_ms, "machine/cp-0", { type: "process.resumed", process: "csi-driver/0" })
    expect(attachedTwice(resumedAt(59_000))).toBe("unfenced-attachment")
    expectNearMiss("unfenced-attachment", attachedTwice(resumedAt(40_000))).toContain("two")
  })
  it("may have two VolumeAttachments only if the second was requested before the first existed", () => {
    const creation = { type: "request.sent", verb: "create", resource: "volumeattachments", key: "two" }
    const request = (outcomes, at_ms) => outcomes.event(at_ms, "controller-manager/0", creation, "1.1")
    const first = (outcomes) => outcomes.put(2_000, "volumeattachments", attachment("one"))
    const second = (outcomes) => attachedTwice(outcomes.put(4_000, "volumeattachments", attachment("two")))
    expect(second(first(request(start(), 1_000)))).toBe("late-request")
    expectNearMiss("late-request", second(request(first(start()), 3_000))).toContain("two")
  })
})

describe("a container", () => {
  const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
  const started = (outcomes, at_ms, id, attempt = 0) =>
    outcomes
      .event(
        at_ms,
        runtime,
        { type: "container.created", ...identity, attempt, program: { kind: "server", ready_ms: 900_000 } },
        id
      )
      .event(at_ms, runtime, { type: "container.started", ...identity, attempt }, id)
  const podWith = (status, spec = {}, main = {}) =>
    objectOf("Pod", "web", { spec: { nodeName: "one", containers: [{ ...containers[0], ...main }], ...spec }, status })
  const ofProcess = (outcomes, at_ms, type, process) => outcomes.event(at_ms, "machine/one", { type, process })
  const reporting = (fields, phase = "Running") => ({
    phase,
    containerStatuses: [{ name: "main", containerID: "c", state: { running: {} }, ...fields }]
  })

  it("may start on a Node that does not fit it only while the Node reports no resources", () => {
    const pod = podWith({}, {}, { resources: { requests: { cpu: "8" } } })
    const onNode = (status) =>
      started(new Outcomes().put(0, "nodes", objectOf("Node", "one", { status })).put(0, "pods", pod), 1, "c").check(
        "kubelet.running-pods-fit"
      )
    expect(onNode({})).toBe("capacity-not-reported")
    expectNearMiss("capacity-not-reported", onNode({ allocatable: { cpu: "4", pods: "10" } })).toContain("of cpu")
  })
  it("may get a lower restartCount only after the disk of its own machine was replaced", () => {
    const replaced = (machine) =>
      new Outcomes()
        .put(0, "pods", podWith(reporting({ restartCount: 5 })))
        .event(1, `machine/${machine}`, { type: "machine.diskReplaced" }, machine)
        .put(2, "pods", podWith(reporting({ restartCount: 0 })))
        .check("kubelet.restart-count-monotonic")
    expect(replaced("one")).toBe("records-lost")
    expectNearMiss("records-lost", replaced("other")).toContain("from 5 to 0")
  })
  it("may run twice under the policy Never only if its record was gone before the kubelet started", () => {
    const exited = () =>
      started(new Outcomes().put(0, "pods", podWith({}, { restartPolicy: "Never" })), 0, "a").event(
        1,
        runtime,
        { type: "container.exited", ...identity, exitCode: 0 },
        "a"
      )
    const removed = (outcomes) => outcomes.event(2, runtime, { type: "container.removed", ...identity }, "a")
    const restarted = (outcomes) => ofProcess(outcomes, 2, "process.started", "kubelet/one")
    const again = (outcomes) => started(outcomes, 3, "b", 1).check("container-runtime.restart-policy-respected")
    expect(again(restarted(removed(exited())))).toBe("record-lost")
    expectNearMiss("record-lost", again(removed(restarted(exited())))).toContain("Never")
  })
  it("may lose its readiness without a reason only if its runtime was disturbed", () => {
    const after = (process) => {
      const outcomes = started(
        ofProcess(new Outcomes(), 0, "process.started", process).put(0, "pods", podWith(reporting({ ready: true }))),
        1,
        "c"
      )
      return ofProcess(ofProcess(outcomes, 10_000, "process.paused", process), 20_000, "process.resumed", process)
        .put(21_000, "pods", podWith(reporting({ ready: false })))
        .check("kubelet.readiness-loss-justified")
    }
    expect(after(runtime)).toBe("runtime-disturbed")
    expectNearMiss("runtime-disturbed", after("kube-proxy/one")).toContain("hasFailedReadiness")
  })
  it("may become ready before its probe only in a pod that has failed", () => {
    const probed = (status) => podWith(status, {}, { readinessProbe: { httpGet: { path: "/", port: 8080 } } })
    const readyIn = (phase) =>
      started(new Outcomes().put(0, "pods", probed(reporting({ ready: false }))), 1, "c")
        .put(5_000, "pods", probed(reporting({ ready: true }, phase)))
        .check("kubelet.ready-needs-probe-success")
    expect(readyIn("Failed")).toBe("probes-ended")
    expectNearMiss("probes-ended", readyIn("Running")).toContain("hasPassedProbes")
  })
  it("may have a ready sandbox in a terminated pod only if that was created during the termination", () => {
    const sandbox = (outcomes) => outcomes.event(60_000, runtime, { type: "sandbox.created", ...identity }, "s")
    const terminating = (outcomes) =>
      outcomes.event(60_000, "kubelet/one", { type: "podWorker.terminating", ...identity, reason: "deleted" }, "web")
    const start = () => new Outcomes().event(0, "kubelet/one", { type: "podWorker.started", ...identity }, "web")
    const terminated = (outcomes) =>
      outcomes
        .event(70_000, "kubelet/one", { type: "podWorker.terminated", ...identity }, "web")
        .check("kubelet.terminated-pod-has-no-sandbox")
    expect(terminated(sandbox(terminating(start())))).toBe("late-runtime-call")
    expectNearMiss("late-runtime-call", terminated(terminating(sandbox(start())))).toContain("sandbox s is ready")
  })
  it("may have its image pulled twice only if the runtime exited while it removed images", () => {
    const pulledAfter = (resource) => {
      const outcomes = new Outcomes()
        .put(0, "pods", podWith({}))
        .event(0, "kubelet/one", { type: "podWorker.started" }, "web")
        .event(0, runtime, { type: "image.pullBegan" }, "web:1")
        .event(1_000, runtime, { type: "image.pulled" }, "web:1")
        .event(2_000, "kubelet/one", { type: "shortage.observed" }, `one/${resource}`)
      return ofProcess(outcomes, 3_000, "process.crashed", runtime)
        .event(60_000, runtime, { type: "image.pullBegan" }, "web:1")
        .check("container-runtime.pull-policy-respected")
    }
    expect(pulledAfter("disk")).toBe("unreported-removal")
    expectNearMiss("unreported-removal", pulledAfter("memory")).toContain("web:1")
  })
})

it("a write may time out in a healthy etcd only if a snapshot has covered its entry", () => {
  const installedAt = (at_ms) =>
    new Outcomes()
      .event(40_000, "api-server/0", { type: "kv.invoked", id: "a", key: "/a", kind: "put" })
      .event(at_ms, "etcd/1", { type: "snapshot.installed", index: 9 })
      .event(47_000, "api-server/0", { type: "kv.returned", id: "a", outcome: "unknown" })
      .check("etcd.healthy-response-prompt")
  expect(installedAt(40_005)).toBe("entry-skipped-by-snapshot")
  expectNearMiss("entry-skipped-by-snapshot", installedAt(45_000)).toContain("after 7000 ms")
})

it("a budget's status may stay unwritten only if the scale of its pods' owner is unknown", () => {
  const budget = objectOf("PodDisruptionBudget", "all", { spec: { selector: {}, maxUnavailable: 1 } })
  const withOwner = (meta) =>
    new Outcomes({ isExternal: true })
      .led()
      .put(0, "pods", objectOf("Pod", "web", { spec: { containers } }, meta))
      .put(0, "poddisruptionbudgets", budget)
      .check("disruption.generation-observed")
  expect(withOwner(ownedBy("Widget", "web"))).toBe("scale-unknown")
  expectNearMiss("scale-unknown", withOwner({})).toContain("PodDisruptionBudget default/all")
})

it("a Deployment in a recording may lack its ReplicaSet only if it reports that the creation failed", () => {
  const template = { metadata: { labels: { app: "web" } }, spec: { containers } }
  const spec = { replicas: 1, selector: { matchLabels: { app: "web" } }, strategy: { type: "Recreate" }, template }
  const reporting = (status) => {
    const conditions = [{ type: "Progressing", status, reason: "ReplicaSetCreateError" }]
    return new Outcomes({ isRecording: true })
      .put(0, "deployments", objectOf("Deployment", "web", { spec, status: { observedGeneration: 1, conditions } }))
      .check("deployment.converges")
  }
  expect(reporting("False")).toBe("creation-rejected")
  expectNearMiss("creation-rejected", reporting("True")).toContain("Deployment default/web")
})

it("two Services may have one address only if it was freed before the first was committed", () => {
  const parentRef = { name: "a", namespace: "default" }
  const address = objectOf("IPAddress", "10.0.0.7", { spec: { parentRef } }, { namespace: undefined })
  const services = ["b", "a"].map((name) => objectOf("Service", name, { spec: { clusterIPs: ["10.0.0.7"] } }))
  const shared = (outcomes) =>
    outcomes.put(600_000, "services", ...services).check("api-server.service-allocations-unique")
  const taken = () => new Outcomes().put(0, "ipaddresses", address)
  expect(shared(taken().drop(600_000, "ipaddresses", address))).toBe("late-commit")
  expectNearMiss("late-commit", shared(taken())).toContain("both have")
})

it("a wrong list goes unchecked only if it has a selector, and follows more than 5,000 changes", () => {
  const listedAfter = (changes, scope) => {
    const outcomes = new Outcomes()
    for (let index = 0; index < changes; index++) outcomes.put(0, "configmaps", objectOf("ConfigMap", "one"))
    return outcomes
      .event(1, "api-server/0", { type: "read.requested", agent: "kubectl", resource: "configmaps", ...scope })
      .event(1, "api-server/0", { type: "read.served", revision: changes + 2, count: 0, versions: 0 })
      .check("api-server.list-is-snapshot")
  }
  const byName = { fieldSelector: "metadata.name=one" }
  expect(listedAfter(5_001, byName)).toBe("long-history")
  expectNearMiss("long-history", listedAfter(5_000, byName)).toContain("with 0 objects")
  expect(listedAfter(5_001, {})).toContain("with 0 objects")
})

it("a response may show a change of another's condition only if that client's write can have made it", () => {
  const pod = (status) =>
    objectOf("Pod", "web", { spec: { containers }, status: { conditions: [{ type: "Initialized", status }] } })
  const patch = { type: "request.sent", verb: "patch", resource: "pods", subresource: "status", key: "default/web" }
  const afterKubelet = (response) => {
    const outcomes = new Outcomes().put(0, "pods", pod("False")).event(1, "kubelet/one", patch, "1.1")
    if (response !== undefined) outcomes.event(2, "kubelet/one", { type: "request.answered", ...response }, "1.1")
    return outcomes
      .event(3, "controller-manager/0", patch, "1.1")
      .put(4, "pods", pod("True"))
      .event(5, "controller-manager/0", { type: "request.answered", code: 200, uid: "web", revision: 4 }, "1.1")
      .check("cluster.condition-ownership-respected")
  }
  expect(afterKubelet(undefined)).toBe("other-writer")
  expect(afterKubelet({ code: 504 })).toBe("other-writer")
  expectNearMiss("other-writer", afterKubelet({ code: 409 })).toContain("changes the condition Initialized")
  expect(afterKubelet({ code: 200, uid: "web", revision: 3 })).toContain("changes the condition Initialized")
})

it("a request may reach a former endpoint only until its own node has written the rules again", () => {
  const slice = (...endpoints) =>
    objectOf(
      "EndpointSlice",
      "web-1",
      { endpoints, ports: [{ port: 80 }] },
      { labels: { "kubernetes.io/service-name": "web" } }
    )
  const reachedAfter = (...syncs) => {
    const outcomes = new Outcomes()
      .put(0, "endpointslices", slice({ addresses: ["10.224.0.2"] }))
      .put(20_000, "endpointslices", slice())
    for (const [node, type] of syncs) outcomes.event(21_000, `kube-proxy/${node}`, { type }, node)
    return outcomes
      .event(25_000, "network/one", { type: "connection.routed", node: "one", rule: "default/web:" }, "1.0")
      .event(25_001, "network/one", { type: "connection.arrived", podUid: "web", ip: "10.224.0.2" }, "1.0")
      .check("node-network.request-reaches-recent-endpoint")
  }
  const failed = ["one", "proxier.syncFailed"]
  expect(reachedAfter(failed)).toBe("stale-rules")
  expectNearMiss("stale-rules", reachedAfter(failed, ["one", "proxier.synced"])).toContain("not an endpoint")
  expect(reachedAfter(["other", "proxier.syncFailed"])).toContain("not an endpoint")
})

it("a quiescent cluster may still taint a dead node, but not cordon it", () => {
  const after = (spec) =>
    new Outcomes()
      .put(0, "nodes", objectOf("Node", "one"))
      .put(100_000, "nodes", objectOf("Node", "one", { spec }))
      .check("cluster.quiesces", 1_000)
  expect(after({ taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }] })).toBe("rate-limited")
  expectNearMiss("rate-limited", after({ unschedulable: true })).toContain("node one was updated")
})

it("a quiescent node may get memory pressure only if its pods can use up its memory", () => {
  const node = (status) =>
    objectOf("Node", "one", {
      status: { capacity: { memory: "8Gi" }, conditions: [{ type: "MemoryPressure", status }] }
    })
  const using = (memory_mib) => {
    const main = { name: "main", ...containerOf({ kind: "server", memory_mib }) }
    return new Outcomes()
      .put(0, "nodes", node("False"))
      .put(0, "pods", objectOf("Pod", "web", { spec: { nodeName: "one", containers: [main] } }))
      .put(100_000, "nodes", node("True"))
      .check("cluster.quiesces", 1_000)
  }
  expect(using(8_100)).toBe("memory-in-use")
  expectNearMiss("memory-in-use", using(6_000)).toContain("node one was updated")
})

it("a revision that an etcd member omits goes unchecked only if 10,000 have followed it", () => {
  const appliedAfter = (changes) => {
    const outcomes = new Outcomes()
      .event(0, "etcd/0", { type: "raft.recovered", revision: 0 })
      .event(0, "etcd/0", { type: "etcdWatch.opened", revision: 0, startRevision: 0, prefix: "/" }, "watch")
    for (let revision = 1; revision <= changes; revision++) {
      outcomes.event(0, "etcd", { type: "history.marked", revision, key: "/marker" })
    }
    return outcomes.event(1, "etcd/0", { type: "entry.applied", revision: 1 }).check("etcd.reported-revision-applied")
  }
  expect(appliedAfter(20_001)).toBe("long-history")
  expect(appliedAfter(10_000)).toContain("did not send it")
})

it("a quiescent cluster may write a pod only if that pod changes by itself", () => {
  const after = (image) =>
    new Outcomes()
      .put(100_000, "pods", objectOf("Pod", "web", { spec: { containers: [{ name: "main", image }] } }))
      .check("cluster.quiesces", 1_000)
  expect(after("crasher:1")).toBe("pods-change-by-themselves")
  expectNearMiss("pods-change-by-themselves", after("web:1")).toContain("web was created")
})

it("a pod of a deleted Node may be terminating only during the quarantine", () => {
  const node = objectOf("Node", "one")
  const deletionTimestamp = "2026-01-01T00:00:00Z"
  const after = (wait_ms) =>
    new Outcomes()
      .put(0, "nodes", node)
      .put(0, "pods", objectOf("Pod", "web", { spec: { containers, nodeName: "one" } }, { deletionTimestamp }))
      .drop(1_000, "nodes", node)
      .check("cluster.workloads-converge", wait_ms)
  expect(after(30_000)).toBe("not-yet-due")
  expectNearMiss("not-yet-due", after(600_000)).toContain("is still terminating")
})

it("a CronJob's pod may be terminating only in its grace period", () => {
  const deletion = { deletionTimestamp: "2026-01-01T00:01:00Z", deletionGracePeriodSeconds: 60 }
  const ready = { conditions: [{ type: "Ready", status: "True" }] }
  const spec = { containers, nodeName: "one" }
  const after = (wait_ms, owner) =>
    new Outcomes()
      .put(0, "nodes", objectOf("Node", "one", { status: ready }))
      .put(0, "jobs", objectOf("Job", "report-1", {}, owner))
      .put(0, "pods", objectOf("Pod", "report-1-a", { spec }, { ...deletion, ...ownedBy("Job", "report-1") }))
      .check("cluster.workloads-converge", wait_ms)
  expect(after(30_000, ownedBy("CronJob", "report"))).toBe("pods-change-by-themselves")
  expect(after(120_000, ownedBy("CronJob", "report"))).toContain("is still terminating")
  expect(after(30_000, {})).toContain("is still terminating")
})

it("a ResourceQuota does not excuse its own wrong status in a recording", () => {
  const spec = { hard: { pods: "5" } }
  const withLimit = (pods) =>
    new Outcomes({ isRecording: true })
      .put(
        0,
        "resourcequotas",
        objectOf("ResourceQuota", "q", { spec, status: { hard: { pods }, used: { pods: "0" } } })
      )
      .checkUntilEnd("resource-quota.usage-converges", 900_000)
  expect(withLimit("5")).toBe("held")
  expect(withLimit("4")).toContain("status.hard differs")
})
