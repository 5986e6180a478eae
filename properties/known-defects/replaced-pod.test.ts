import { expect, it } from "vitest"
import { noWatch } from "#properties/framework/history/clients.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const pod = (uid, spec) =>
  objectOf("Pod", "web", { spec: { containers: [], schedulerName: "default-scheduler", ...spec } }, { uid })
const gated = { schedulingGates: [{ name: "gate" }] }
const foreign = { schedulerName: "other" }
const fault = { id: 1, type: "watch.hold", process: "external/scheduler", resource: "pods" }
const status = { allocatable: { pods: "10" }, conditions: [{ type: "Ready", status: "True" }] }

const running = () =>
  new Outcomes({ isExternal: true, replaced: "scheduler" })
    .event(0, "machine/cp-0", { type: "process.started", process: "scheduler/external" })
    .event(0, "scheduler/external", { type: "elector.acquired" }, "kube-scheduler")
    .event(0, "world", { type: "operator.continued", cause: noWatch })

const replaced = (before, after) =>
  running()
    .put(0, "nodes", objectOf("Node", "one", { status }))
    .put(0, "pods", pod("old", before))
    .event(1_000, "world", { type: "fault.injected", fault })
    .drop(2_000, "pods", pod("old", before))
    .put(2_000, "pods", pod("new", after))
    .event(3_000, "world", { type: "fault.ended", fault })

it("a scheduler's exit is known only just after it has listed the namesake of a gated pod", () => {
  const id = "operator.keeps-running"
  const exitsAt = (at_ms, outcomes) =>
    outcomes.event(at_ms, "world", { type: "operator.violated", id, message: "exited" }).check(id)
  expect(exitsAt(4_000, replaced(gated, foreign).list(4_000, "pods"))).toBe("replaced-pod-missed")
  expectNearMiss("replaced-pod-missed", exitsAt(9_000, replaced(gated, foreign).list(4_000, "pods"))).toBe("exited")
  expect(exitsAt(4_000, replaced({}, foreign).list(4_000, "pods"))).toBe("exited")
  expect(exitsAt(4_000, replaced(gated, foreign))).toBe("exited")
})

it("an ignored pod is known only if it was listed in place of another scheduler's pod", () => {
  const id = "scheduler.feasible-pod-scheduled"
  expect(replaced(foreign, {}).list(4_000, "pods").check(id)).toBe("replaced-pod-missed")
  expect(replaced({}, {}).list(4_000, "pods").check(id)).toContain("has no node")
  expect(replaced(foreign, {}).check(id)).toContain("has no node")
})

it("unused capacity is known only if the running scheduler may have missed both a pod's binding and its end", () => {
  const id = "scheduler.feasible-pod-scheduled"
  const boundAt = (at_ms) =>
    running()
      .put(0, "nodes", objectOf("Node", "one", { status }))
      .put(0, "pods", pod("old", {}))
      .put(at_ms, "pods", pod("old", { nodeName: "one" }))
      .event(20_000, "world", { type: "fault.injected", fault })
      .drop(21_000, "pods", pod("old", { nodeName: "one" }))
      .put(21_000, "pods", pod("new", {}))
      .event(22_000, "world", { type: "fault.ended", fault })
      .list(23_000, "pods")
  expect(boundAt(20_000).check(id)).toBe("assumed-pod-leaked")
  expectNearMiss("assumed-pod-leaked", boundAt(1_000).check(id)).toContain("has no node")
  expect(boundAt(20_000).event(24_000, "world", { type: "operator.started" }).check(id)).toContain("has no node")
})
