/** The controllers' exemptions that campaigns apply most often, each beside the nearest history that it rejects. */
import { describe, expect, it } from "vitest"
import { epoch_ms, requestTimeout_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { manager, objectOf, Outcomes } from "#properties/testing/outcomes.ts"

it("a second leader may begin only if one of the two has just been paused for long enough", () => {
  const lease = "kube-controller-manager"
  const electedAfterPause = (process, at_ms, paused_ms = 20_000) =>
    new Outcomes()
      .event(0, "machine/cp-0", { type: "process.started", process: "scheduler/0" })
      .event(0, manager, { type: "elector.acquired", took_ms: 1 }, lease)
      .event(10_000, "machine/cp-0", { type: "process.paused", process })
      .event(10_000 + paused_ms, "machine/cp-0", { type: "process.resumed", process })
      .event(at_ms, "controller-manager/1", { type: "elector.acquired", took_ms: 1 }, lease)
      .check("leader-election.single-leader")
  expect(electedAfterPause(manager, 30_000)).toBe("process-paused")
  expect(electedAfterPause(manager, 30_000, 2_500)).toBe("process-paused")
  expectNearMiss("process-paused", electedAfterPause(manager, 30_000, 2_000)).toContain("expected one leader")
  expectNearMiss("process-paused", electedAfterPause("scheduler/0", 30_000)).toContain("expected one leader")
  expectNearMiss("process-paused", electedAfterPause(manager, 150_000)).toContain("expected one leader")
})

it("a status may be written without a change only just after a write of that object has lost its response", () => {
  const update = { verb: "update", resource: "replicasets", subresource: "status" }
  const repeated = {
    ...update,
    agent: "kube-controller-manager",
    key: "/registry/replicasets/default/web",
    expected: 3
  }
  const repeatedAfter = (name, wait_ms) =>
    new Outcomes()
      .put(0, "replicasets", objectOf("ReplicaSet", "web"))
      .event(0, manager, { type: "request.sent", ...update, key: `default/${name}` }, "1.1")
      .event(0, manager, { type: "request.outcomeUnknown" }, "1.1")
      .event(wait_ms, "api-server/0", { type: "write.requested", ...repeated }, "2")
      .event(wait_ms, "api-server/0", { type: "write.done", revision: 3 }, "2")
      .check("replica-set.no-redundant-status-write")
  expect(repeatedAfter("web", requestTimeout_ms)).toBe("status-retry")
  expectNearMiss("status-retry", repeatedAfter("web", requestTimeout_ms + 1)).toContain("without a change")
  expectNearMiss("status-retry", repeatedAfter("other", 1)).toContain("without a change")
})

describe("an autoscaler whose pod uses twice its target may keep one replica", () => {
  const labels = { app: "web" }
  const startTime = timeOf(epoch_ms)
  const conditions = [{ type: "Ready", status: "True", lastTransitionTime: startTime }]
  const target = objectOf("ReplicaSet", "web", { spec: { replicas: 1, selector: { matchLabels: labels } } })
  const sample = { uid: "a", wall_ms: epoch_ms + 600_000, containers: [{ name: "main", cpu_m: 200, memory_bytes: 0 }] }
  const idle = (requests, behavior) => {
    const containers = [{ name: "main", image: "web:1", resources: { requests } }]
    const status = { phase: "Running", startTime, conditions }
    const spec = {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web" },
      maxReplicas: 5,
      metrics: [{ type: "Resource", resource: { name: "cpu", target: { averageUtilization: 100 } } }],
      behavior
    }
    return new Outcomes()
      .put(0, "pods", objectOf("Pod", "a", { spec: { containers }, status }, { labels }))
      .put(0, "replicasets", target)
      .put(0, "horizontalpodautoscalers", objectOf("HorizontalPodAutoscaler", "web", { spec }))
      .event(600_000, "world", { type: "metrics.served", pods: [sample] }, "default/web")
      .check("horizontal-pod-autoscaler.follows-load", 1_000)
  }

  it("only if the pod does not request the resource of its metric", () => {
    expect(idle({ memory: "1Gi" })).toBe("no-usable-metric")
    expectNearMiss("no-usable-metric", idle({ cpu: "100m" })).toContain("expected 2 for its load")
  })
  it("only if scaling up is disabled", () => {
    const disabling = (direction) => idle({ cpu: "100m" }, { [direction]: { selectPolicy: "Disabled" } })
    expect(disabling("scaleUp")).toBe("direction-disabled")
    expectNearMiss("direction-disabled", disabling("scaleDown")).toContain("expected 2 for its load")
  })
})
