/** The controllers' exemptions for races that runs rarely reach, each beside the nearest history that it rejects. */
import { describe, expect, it } from "vitest"
import { manager, objectOf, Outcomes } from "#properties/testing/outcomes.ts"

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
  expect(patchedBy(successor)).toContain("10.224.0.0/24")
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
  expect(forgotten(new Outcomes())).toContain("which still exists")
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
  expect(movedAt(1_000)).toContain("taint")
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
    expect(elected(leading(1))).toContain("expected one leader")
  })
  it("may begin only if the first got a response that was late by seconds", () => {
    expect(elected(leading(4_000))).toBe("late-response")
    expect(elected(leading(2_000))).toContain("expected one leader")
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
  expect(after(3_600_000)).toContain("MemoryPressure is True")
})
