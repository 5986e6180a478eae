/** The node controller's rules and deadlines, on written outcomes of an external controller manager. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { notReadyKey, unreachableKey } from "#model/objects/taints.ts"
import { timeOf } from "#model/objects/time.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run, run } from "#harness/run.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const timeAdded = timeOf(epoch_ms)
const noExecute = (key) => ({ key, effect: "NoExecute", timeAdded })
const noSchedule = (key) => ({ key, effect: "NoSchedule", timeAdded })
const node = (ready, taints = [], name = "n") =>
  objectOf("Node", name, { spec: { taints }, status: { conditions: [{ type: "Ready", status: ready }] } })
const pod = (conditions, tolerations = [], meta = {}) =>
  objectOf("Pod", "web", { spec: { nodeName: "n", tolerations }, status: { conditions } }, meta)
const ready = (status) => [{ type: "Ready", status }]
const lease = (name, spec, namespace) => objectOf("Lease", name, { spec }, { namespace, uid: `lease-${name}` })

const cluster = (...nodes) =>
  new Outcomes({ isExternal: true })
    .event(0, "world", { type: "process.started", process: "controller-manager/external" })
    .event(0, "controller-manager/external", { type: "elector.acquired" }, "kube-controller-manager")
    .event(0, "world", { type: "operator.continued", cause: "no open watch" })
    .put(
      0,
      "leases",
      lease("kube-controller-manager", { holderIdentity: "a", leaseDurationSeconds: 9_999 }, "kube-system")
    )
    .put(0, "nodes", ...nodes)
const other = node("True", [], "other")
const writes = (outcomes, at_ms, resource, object) => outcomes.write(at_ms, "update", resource, object, externalActor)

describe("a write", () => {
  const justified = (outcomes) => outcomes.check("node-lifecycle.writes-justified")

  it("marks a Node Unknown only after the grace period since the last renewal", () => {
    const markedAt = (at_ms) => {
      const renewed = cluster(node("True")).put(100_000, "leases", lease("n", { renewTime: "1" }, "kube-node-lease"))
      return justified(writes(renewed, at_ms, "nodes", node("Unknown")))
    }
    expect(markedAt(150_000)).toBe("held")
    expect(markedAt(149_000)).toContain("at least the grace period later")
  })

  it.each([
    ["adds a NoSchedule taint", node("False"), node("True"), [noSchedule(notReadyKey)], "has a required key"],
    ["adds a NoExecute taint", node("Unknown"), node("False"), [noExecute(unreachableKey)], "matches node"]
  ])("%s only for its condition", (_, right, wrong, taints, message) => {
    const after = (before) =>
      justified(writes(cluster(before, other), 200_000, "nodes", { ...before, spec: { taints } }))
    expect(after(right)).toBe("held")
    expect(after(wrong)).toContain(message)
  })

  it("may follow a condition that has only just changed", () => {
    const at = (at_ms) => {
      const recovered = cluster(node("False"), other).put(200_000, "nodes", node("True"))
      return justified(writes(recovered, at_ms, "nodes", node("True", [noExecute(notReadyKey)])))
    }
    expect(at(202_000)).toBe("held")
    expect(at(260_000)).toContain("matches node")
  })

  it("adds no first NoExecute taint in a full disruption, nor in a small zone that is partly disrupted", () => {
    const beside = (...others) =>
      justified(writes(cluster(node("False"), ...others), 200_000, "nodes", node("False", [noExecute(notReadyKey)])))
    expect(beside(other, node("False", [], "a"))).toBe("held")
    expect(beside()).toContain("the zone's rate is not 0")
    expect(beside(other, node("False", [], "a"), node("False", [], "b"))).toContain("the zone's rate is not 0")
  })

  it("removes a matching NoExecute taint only as a new leader, or in a full disruption", () => {
    const tainted = node("False", [noExecute(notReadyKey)])
    const removes = (outcomes) => justified(writes(outcomes, 300_000, "nodes", node("False")))
    const own = () => writes(cluster(node("False"), other), 200_000, "nodes", tainted)
    expect(removes(cluster(tainted, other))).toBe("held")
    expect(removes(own().put(290_000, "nodes", node("False", [], "other")))).toBe("held")
    expect(removes(own())).toContain("only if isToBeCleared")
  })

  it("marks a pod not ready only on a Node that is not ready", () => {
    const on = (status) =>
      justified(writes(cluster(node(status)).put(0, "pods", pod(ready("True"))), 60_000, "pods", pod(ready("False"))))
    expect(on("Unknown")).toBe("held")
    expect(on("True")).toContain("Ready=False or Ready=Unknown")
  })

  it("is well formed, also in a recording", () => {
    const after = (changed) =>
      new Outcomes({ isRecording: true })
        .put(0, "nodes", node("False"), changed)
        .check("node-lifecycle.writes-well-formed")
    expect(after(node("False", [noSchedule(notReadyKey)]))).toBe("held")
    expect(after(node("False", [{ key: notReadyKey, effect: "NoSchedule" }]))).toContain("has timeAdded")
    expect(after(node("False", [noExecute(notReadyKey), noExecute(unreachableKey)]))).toContain("at most one")
    expect(after(node("Unknown"))).toContain("NodeStatusUnknown")
  })
})

describe("an eviction", () => {
  const id = "node-lifecycle.no-eviction-before-toleration-expires"
  const tolerations = [{ key: "a.test/x", operator: "Exists", tolerationSeconds: 100 }]
  const tainted = node("True", [noExecute("a.test/x")])
  const message = "Taint manager: deleting due to NoExecute taint"
  const marked = [{ type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager", message }]
  const running = () => cluster(node("True")).put(0, "pods", pod([], tolerations)).put(10_000, "nodes", tainted)
  const markedAt = (outcomes, at_ms) => writes(outcomes, at_ms, "pods", pod(marked, tolerations))

  it("waits for the toleration, and is cancelled with the taint", () => {
    expect(markedAt(running(), 110_000).check(id)).toBe("held")
    expect(markedAt(running(), 90_000).check(id)).toContain("timer.started_ms + timer.duration_ms")
    expect(markedAt(running().put(50_000, "nodes", node("True")), 110_000).check(id)).toContain(`"staying"`)
  })

  it("may keep its timer across a gap that the controller can have missed", () => {
    const gapOf = (gap_ms) =>
      running()
        .put(50_000, "nodes", node("True"))
        .put(50_000 + gap_ms, "nodes", tainted)
    expect(markedAt(gapOf(100), 110_000).check(id)).toBe("held")
    expect(markedAt(gapOf(10_000), 110_000).check(id)).toContain("timer.started_ms")
  })

  it("may keep its timer if a fault hid the end of the taint, and the Node was then deleted", () => {
    const fault = { id: 1, type: "process.pause", process: "api-server/0" }
    const deletedAfter = (outcomes) => outcomes.put(50_000, "nodes", node("True")).drop(50_500, "nodes", node("True"))
    const paused = running()
      .event(49_000, "world", { type: "fault.injected", fault })
      .event(49_500, "world", { type: "fault.ended", fault })
    expect(markedAt(deletedAfter(paused), 110_000).check(id)).toBe("held")
    expect(markedAt(deletedAfter(running()), 110_000).check(id)).toContain(`"staying"`)
  })

  it("marks the pod before it deletes it", () => {
    const deleting = { deletionTimestamp: timeAdded, deletionGracePeriodSeconds: 30 }
    const deletes = (outcomes) =>
      outcomes.write(111_000, "delete", "pods", pod([], tolerations, deleting), externalActor).check(id)
    expect(deletes(markedAt(running(), 110_000))).toBe("held")
    expect(deletes(running())).toContain("isMarked is true")
  })

  it("is due once the toleration has expired", () => {
    expect(running().check("node-lifecycle.expired-toleration-evicts", 104_000)).toBe("untested")
    expect(running().check("node-lifecycle.expired-toleration-evicts", 106_000)).toContain("does not tolerate")
  })
})

describe("work that is left undone", () => {
  const marking = "node-lifecycle.silent-node-marked-unknown"
  const taints = "node-lifecycle.taints-match-conditions"
  const unready = [noSchedule(notReadyKey)]
  const changedTo = (...nodes) =>
    cluster(other)
      .put(20_000, "pods", pod(ready("True")))
      .put(20_000, "nodes", ...nodes, other)

  it.each([
    [marking, [node("True")], 45_000, 70_000, "has Ready=True and no heartbeat"],
    [marking, [node("True"), node("Unknown")], 15_000, 20_000, "default/web is still ready"],
    [taints, [node("False")], 15_000, 20_000, `should have [${notReadyKey}]`],
    [
      taints,
      [node("True", [noExecute(unreachableKey)])],
      15_000,
      20_000,
      `keeps the NoExecute taint ${unreachableKey}`
    ],
    [taints, [node("False", unready)], 35_000, 40_000, "no NoExecute taint"]
  ])("violates %s only after its deadline (%#)", (id, nodes, early_ms, late_ms, message) => {
    expect(changedTo(...nodes).check(id, early_ms)).toBe("untested")
    expect(changedTo(...nodes).check(id, late_ms)).toContain(message)
  })

  it("does not include the pods of a Node that goes from False to Unknown, as in Kubernetes", () => {
    expect(changedTo(node("False"), node("Unknown")).check(marking, 40_000)).toBe("untested")
  })

  it("has the rate for the size that the zone had when it became disrupted", () => {
    const names = Array.from({ length: 55 }, (_, index) => `spare-${index}`)
    const spare = (status: string) => (name: string) => node(status, status === "True" ? [] : unready, name)
    const unknown = (before: Array<string>): string => {
      const start = new Outcomes().led().put(0, "nodes", node("True"), ...before.map(spare("True")))
      return start.put(100_000, "nodes", ...names.map(spare("False"))).check(taints, 6_000_000)
    }
    expect(unknown(names)).toContain("no NoExecute taint")
    expect(unknown([])).not.toContain("no NoExecute taint")
  })

  it("keeps the cluster from being settled", () => {
    expect(changedTo(node("False", unready)).check("node-lifecycle.converges")).toBe("untested")
    expect(changedTo(node("False")).check("node-lifecycle.converges")).toContain("should have")
  })
})

it("the simulated controller's writes are checked in the views of their syncs, during a fault of the node", () => {
  const input = smallRun([{ id: 1, at_ms: 20_000, type: "nic.fail", machine: "worker-1", state: "down" }])
  const workers = [...input.topology.workers, { ...input.topology.workers[0], name: "worker-2" }]
  const own = properties.filter(({ id }) => id.startsWith("node-lifecycle."))
  const ran = (nodeLifecycle) => {
    const current = new Run(
      { ...input, topology: { ...input.topology, workers }, safety_ms: 120_000 },
      { properties: own, parts: { nodeLifecycle } }
    )
    while (current.step());
    return { ...current.result(), cases: current.cases() }
  }
  const { cases, verdict } = ran({})
  expect(verdict).toBe("held")
  expect(cases["node-lifecycle.writes-justified"].premises).toBeGreaterThan(4)
  expect(ran({ isRenewed: () => false }).broken.message).toContain("In its view")
})

it("a delayed heartbeat postpones the marking of a silent Node, but does not excuse its omission", () => {
  const { input } = JSON.parse(readFileSync("traces/regressions/grace-period-after-a-held-watch.json", "utf8"))
  const faults = [
    { ...input.faults.find(({ type }) => type === "watch.hold"), duration_ms: 34_000 },
    { id: 1, at_ms: 25_734, type: "network.partition", from: ["worker-1"], to: ["cp-0", "cp-1", "cp-2"], oneWay: false }
  ]
  const id = "node-lifecycle.silent-node-marked-unknown"
  const ran = (nodeLifecycle) =>
    run(decodeRunInput({ ...input, faults, safety_ms: 200_000 }), {
      properties: properties.filter((own) => own.id === id),
      parts: { nodeLifecycle }
    })
  expect(ran({}).verdict).toBe("held")
  expectNearMiss("heartbeat-delayed", ran({ isRenewed: () => true }).broken.message).toContain(
    "has Ready=True and no heartbeat"
  )
})
