/** The controllers' exemptions for races that runs rarely reach, each beside the nearest history that it rejects. */
import { describe, expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { toBeDeletedTaint } from "#model/limits/controllers/node-group.ts"
import { cleanupFinalizer, excludeLabel } from "#model/limits/controllers/service.ts"
import { timeOf } from "#model/objects/time.ts"
import { externalActor, noWatch } from "#properties/framework/history/clients.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { manager, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const successor = "controller-manager/1"

it("two Nodes may get one podCIDR only from a request that a former leader sent", () => {
  const node = (name, podCIDR) => objectOf("Node", name, { spec: podCIDR ? { podCIDR, podCIDRs: [podCIDR] } : {} })
  const patchedBy = (actor) =>
    new Outcomes()
      .event(0, manager, { type: "controllerManager.led" })
      .put(0, "nodes", node("one"), node("two", "10.224.0.0/24"))
      .event(1_000, successor, { type: "controllerManager.led" })
      .event(2_000, actor, { type: "request.sent", verb: "patch", resource: "nodes", key: "one" }, "1.1")
      .put(2_000, "nodes", node("one", "10.224.0.0/24"))
      .check("node-ipam.pod-cidrs-disjoint")
  expect(patchedBy(manager)).toBe("deposed-leader")
  expectNearMiss("deposed-leader", patchedBy(successor)).toContain("10.224.0.0/24")
})

it("the expectations of a ReplicaSet that exists may be deleted only if it had a namesake", () => {
  const set = (uid) => objectOf("ReplicaSet", "web", {}, { uid })
  const forgotten = (outcomes) =>
    ["sync.began", "expectations.set", "expectations.forgotten"]
      .reduce(
        (trace, type) => trace.event(2, manager, { type, uid: "new" }, "replicaset:default/web"),
        outcomes.put(1, "replicasets", set("new"))
      )
      .check("replica-set.expectations-kept-until-deletion")
  expect(forgotten(new Outcomes().put(0, "replicasets", set("old")).drop(1, "replicasets", set("old")))).toBe(
    "reused-name"
  )
  expectNearMiss("reused-name", forgotten(new Outcomes())).toContain("which still exists")
})

it("two Nodes of a zone may be tainted at once only if one has just moved there", () => {
  const taint = { key: "node.kubernetes.io/unreachable", effect: "NoExecute", timeAdded: "2026-01-01T00:05:00Z" }
  const node = (name, zone, taints = []) =>
    objectOf("Node", name, { spec: { taints } }, { labels: { "topology.kubernetes.io/zone": zone } })
  const movedAt = (at_ms) => {
    const names = ["one", "two", "three", "four"]
    const outcomes = new Outcomes().put(0, "nodes", ...names.map((name, index) => node(name, index > 0 ? "b" : "a")))
    outcomes.put(at_ms, "nodes", ...names.map((name) => node(name, "a")))
    return outcomes
      .put(300_000, "nodes", ...names.map((name) => node(name, "a", [taint])))
      .check("node-lifecycle.taint-rate-limited")
  }
  expect(movedAt(299_900)).toBe("write-in-flight")
  expectNearMiss("write-in-flight", movedAt(1_000)).toContain("taint")
})

describe("a second leader", () => {
  const lease = "kube-controller-manager"
  const elected = (outcomes) =>
    outcomes
      .event(30_000, successor, { type: "elector.acquired", took_ms: 1 }, lease)
      .check("leader-election.single-leader")
  const leading = (took_ms) => new Outcomes().event(15_000, manager, { type: "elector.acquired", took_ms }, lease)

  it("may begin while the first releases its Lease", () => {
    expect(elected(leading(1).event(29_000, manager, { type: "elector.gaveUp" }, lease))).toBe("releasing-lease")
    expectNearMiss("releasing-lease", elected(leading(1))).toContain("expected one leader")
  })
  it("may begin only if the first got a response that was late by seconds", () => {
    expect(elected(leading(4_000))).toBe("late-response")
    expectNearMiss("late-response", elected(leading(2_000))).toContain("expected one leader")
  })
})

it("a deadline waits for a kubelet that has crashed, but only for a bounded time", () => {
  const status = { capacity: { memory: "8Gi" }, conditions: [{ type: "MemoryPressure", status: "True" }] }
  const after = (wait_ms) =>
    new Outcomes()
      .event(0, "machine/one", { type: "process.started", process: "kubelet/one" })
      .put(0, "nodes", objectOf("Node", "one", { status }))
      .event(1_000, "machine/one", { type: "process.crashed", process: "kubelet/one" })
      .check("kubelet.pressure-condition-cleared", wait_ms)
  expect(after(550_000)).toBe("unable-to-work")
  expectNearMiss("unable-to-work", after(3_600_000)).toContain("MemoryPressure is True")
})

it("a load balancer of Kubernetes' controller may keep a tainted Node only until the next change of the hosts", () => {
  const process = "cloud-controller-manager/external"
  const ports = [{ port: 80, nodePort: 30_080 }]
  const service = objectOf(
    "Service",
    "web",
    { spec: { type: "LoadBalancer", ports }, status: { loadBalancer: { ingress: [{ ip: "203.0.113.1" }] } } },
    { finalizers: [cleanupFinalizer] }
  )
  const balancing = (hosts) =>
    new Outcomes({ isExternal: true, replaced: "cloud-controller-manager", limits: { cloud: { groups: [] } } })
      .event(0, "world", { type: "process.started", process })
      .event(0, "world", { type: "operator.continued", cause: noWatch })
      .event(0, process, { type: "elector.acquired" }, "cloud-controller-manager")
      .put(0, "nodes", objectOf("Node", "one"), objectOf("Node", "two"))
      .put(0, "services", service)
      .event(0, "cloud", { type: "balancer.ensured", ip: "203.0.113.1", hosts, ports }, "aweb")
      .put(1_000, "nodes", objectOf("Node", "two", { spec: { taints: [{ key: toBeDeletedTaint }] } }))
  const verdict = (outcomes) => outcomes.check("service.load-balancers-converge")
  const relabelled = objectOf("Node", "one", {}, { labels: { [excludeLabel]: "false" } })

  expect(verdict(balancing(["one", "two"]))).toBe("hosts-unannounced")
  expectNearMiss("hosts-unannounced", verdict(balancing(["one", "two"]).put(2_000, "nodes", relabelled))).toContain(
    "has the hosts one,two"
  )
  expect(verdict(balancing(["two"]))).toContain("has the hosts two")
})

describe("a ReplicaSet in a cloud", () => {
  const id = "cluster.replicas-survive-machine-loss"
  const spec = { containers: [{ name: "main", image: "web:1" }] }
  const set = objectOf("ReplicaSet", "web", { spec: { replicas: 1, template: { metadata: {}, spec } } })
  const start = () => new Outcomes({ limits: { cloud: { groups: [] } } }).led().put(20_000, "replicasets", set)

  it("may lack its pod for longer only by the timeout of its own expectations", () => {
    const expecting = (name) =>
      start().event(20_000, manager, { type: "expectations.set", creates: 1, deletes: 0 }, `replicaset:default/${name}`)
    expect(expecting("web").check(id, 900_000)).toBe("unsatisfied-expectations")
    expectNearMiss("unsatisfied-expectations", expecting("web").check(id, 1_500_000)).toContain("has 0 of 1 pods")
    expect(expecting("other").check(id, 900_000)).toContain("has 0 of 1 pods")
  })
  it("may have a pod that does not run only on a Node that is not Ready", () => {
    const pod = objectOf("Pod", "web-1", { spec: { ...spec, nodeName: "one" } }, ownedBy("ReplicaSet", "web"))
    const onNode = (status) =>
      start()
        .put(20_000, "pods", pod)
        .put(40_000, "nodes", objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status }] } }))
        .check(id, 900_000)
    expect(onNode("Unknown")).toBe("node-not-ready")
    expect(onNode("True")).toContain("does not run on one")
  })
})

it("a creation may stay expected only if its pod was terminating when the informer observed it", () => {
  const key = "replicaset:default/web"
  const pod = (meta) => objectOf("Pod", "web-1", {}, { ...ownedBy("ReplicaSet", "web"), ...meta })
  const observed = (meta) =>
    new Outcomes()
      .put(0, "replicasets", objectOf("ReplicaSet", "web"))
      .event(1, manager, { type: "sync.began", uid: "web" }, key)
      .event(1, manager, { type: "expectations.set", creates: 1, deletes: 0 }, key)
      .put(2, "pods", pod({}), pod(meta))
      .event(2, manager, { type: "sync.wrote", verb: "create", resource: "pods", uid: "web-1", revision: 4 }, key)
      .event(3, manager, { type: "sync.ended", outcome: "done" }, key)
      .event(9, manager, { type: "reflector.reported", resource: "pods", resourceVersion: 5 }, "pods")
      .event(20, manager, { type: "reflector.reported", resource: "pods", resourceVersion: 5 }, "pods")
      .check("replica-set.expectations-lowered-correctly")
  expect(observed({ deletionTimestamp: "2026-01-01T00:00:30Z" })).toBe("observation-uncertain")
  expectNearMiss("observation-uncertain", observed({ labels: { app: "web" } })).toContain("still waits")
})

it("a Job may be deleted before its TTL only after the clocks have disagreed", () => {
  const conditions = [{ type: "Complete", status: "True", lastTransitionTime: timeOf(epoch_ms) }]
  const deletedAfter = (type, spec) => {
    const job = objectOf("Job", "work", { spec, status: { conditions } })
    return new Outcomes()
      .put(0, "jobs", job)
      .event(1_000, "machine/cp-0", { type }, "cp-0")
      .write(600_000, "delete", "jobs", job)
      .check("cluster.deletion-justified")
  }
  const withTtl = { ttlSecondsAfterFinished: 3_600 }
  expect(deletedAfter("machine.clockJumped", withTtl)).toBe("clock-skew")
  expectNearMiss("clock-skew", deletedAfter("machine.clockJumped", {})).toContain("no recent state")
  expect(deletedAfter("machine.unitsStarted", withTtl)).toContain("no recent state")
})

it("a write for a replaced Deployment must be right in a recent view of that Deployment's ReplicaSets", () => {
  const labels = { app: "web" }
  const selector = { matchLabels: labels }
  const templateOf = (version) => ({
    metadata: { labels },
    spec: { containers: [{ name: "main", image: `web:${version}` }] }
  })
  const revision = "deployment.kubernetes.io/revision"
  const deployment = (uid, replicas) => {
    const spec = { replicas, selector, template: templateOf(2), strategy: { type: "Recreate" } }
    return objectOf("Deployment", "web", { spec }, { uid, annotations: { [revision]: "2" } })
  }
  const ownerReferences = ownedBy("Deployment", "web").ownerReferences.map((owner) => ({ ...owner, uid: "old" }))
  const set = (version, replicas) => {
    const annotations = {
      [revision]: String(version),
      "deployment.kubernetes.io/desired-replicas": "2",
      "deployment.kubernetes.io/max-replicas": "2"
    }
    const spec = { replicas, selector, template: templateOf(version) }
    return objectOf("ReplicaSet", `web-${version}`, { spec }, { labels, ownerReferences, annotations })
  }
  /** A user scales the outdated ReplicaSet up, after which the strategy forbids scaling the current one up. */
  const scaled = ({ revived_ms = 100_000, written_ms = 100_002, replicas = 2 }) =>
    new Outcomes({ isExternal: true })
      .led()
      .put(0, "deployments", deployment("old", 2))
      .put(0, "replicasets", set(1, 0), set(2, 0))
      .put(revived_ms, "replicasets", set(1, 1))
      .drop(100_001, "deployments", deployment("old", 2))
      .put(100_001, "deployments", deployment("new", 3))
      .write(written_ms, "update", "replicasets", set(2, replicas), externalActor)
      .check("deployment.writes-match-cache")
  expect(scaled({})).toBe("held")
  expect(scaled({ replicas: 3 })).toContain("No view")
  expect(scaled({ revived_ms: 1_000 })).toContain("No view")
  expect(scaled({ written_ms: 700_000 })).toContain("No view")
})
