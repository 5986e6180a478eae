/** An external autoscaler's writes, on correct and on wrong traces. Each of four pods should use 100 millicores. */
import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const id = "horizontal-pod-autoscaler.scaling-justified"
const labels = { app: "web" }
const names = ["a", "b", "c", "d"]
const startTime = timeOf(epoch_ms)
const status = {
  phase: "Running",
  startTime,
  conditions: [{ type: "Ready", status: "True", lastTransitionTime: startTime }]
}
const pods = names.map((name) =>
  objectOf("Pod", name, { spec: { containers: [{ name: "main" }] }, status }, { labels })
)
const target = (replicas) => objectOf("ReplicaSet", "web", { spec: { replicas, selector: { matchLabels: labels } } })
const autoscaler = (spec) =>
  objectOf("HorizontalPodAutoscaler", "web", {
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web" },
      maxReplicas: 20,
      metrics: [{ resource: { name: "cpu", target: { averageValue: "100m" } } }],
      ...spec
    }
  })

const notNormalized = "is the stabilized replicas"

class Trace extends Outcomes {
  constructor(spec = {}) {
    super({ isExternal: true })
    this.put(0, "pods", ...pods)
      .put(0, "replicasets", target(4))
      .put(0, "horizontalpodautoscalers", autoscaler(spec))
  }

  read(at_s, cpu_m) {
    const containers = [{ name: "main", cpu_m, memory_bytes: 0 }]
    const samples = names.map((uid) => ({ uid, wall_ms: epoch_ms + 1_000 * at_s, containers }))
    return this.event(1_000 * at_s, "world", { type: "metrics.served", pods: samples }, "default/web")
  }

  scale(at_s, replicas) {
    const request = { verb: "update", resource: "replicasets", subresource: "scale", key: "default/web" }
    return this.event(1_000 * at_s, externalActor, { type: "request.sent", ...request }, `1.${at_s}`)
      .put(1_000 * at_s, "replicasets", target(replicas))
      .writtenBy("external/manager")
      .event(1_000 * at_s, externalActor, { type: "request.answered", code: 200 }, `1.${at_s}`)
  }
}

it("a scale-up goes as far as the metrics call for", () => {
  const to = (replicas) => new Trace().read(60, 150).scale(60, replicas).check(id)
  expect(to(6)).toBe("held")
  expect(to(7)).toContain(notNormalized)
  expect(to(5)).toContain(notNormalized)
})

it("a usage within the tolerance changes nothing", () => {
  expect(new Trace().read(60, 105).scale(60, 5).check(id)).toContain(notNormalized)
})

it("only a move to a bound needs no metrics", () => {
  expect(new Trace({ maxReplicas: 3 }).scale(60, 3).check(id)).toBe("held")
  expect(new Trace({ maxReplicas: 3 }).scale(60, 2).check(id)).toContain(
    "is the bound that the current replicas exceed"
  )
  expect(new Trace().read(30, 75).scale(60, 3).check(id)).toContain(notNormalized)
})

it("a scale-down waits for the stabilization window, which a restart may empty", () => {
  const downAt = (trace, at_s) => trace.read(at_s, 50).scale(at_s, 2).check(id)
  const fault = { id: 1, type: "process.crash", process: "external/controller-manager" }
  expect(downAt(new Trace().read(60, 100), 375)).toBe("held")
  expect(downAt(new Trace().read(60, 100), 345)).toContain(notNormalized)
  expect(downAt(new Trace().read(60, 100).event(90_000, "world", { type: "fault.injected", fault }), 345)).toBe("held")
})

it("a policy counts the earlier changes of its period", () => {
  const rules = { stabilizationWindowSeconds: 0, policies: [{ type: "Pods", value: 1, periodSeconds: 60 }] }
  const first = () => new Trace({ behavior: { scaleUp: rules, scaleDown: rules } }).read(60, 300).scale(60, 5)
  expect(first().read(135, 300).scale(135, 6).check(id)).toBe("held")
  expect(first().read(90, 300).scale(90, 6).check(id)).toContain(notNormalized)
})

it("a deleted autoscaler may scale only while a view still has it", () => {
  const deletedAt = (at_ms) =>
    new Trace().drop(at_ms, "horizontalpodautoscalers", autoscaler({})).read(60, 150).scale(60, 6).check(id)
  expect(deletedAt(59_000)).toBe("held")
  expect(deletedAt(30_000)).toContain("is in its informer cache")
})

it("an autoscaler that reads the metrics and never scales does not follow its load", () => {
  const idleAt = (cpu_m) => new Trace().read(60, cpu_m).check("horizontal-pod-autoscaler.follows-load", 1_000)
  expect(idleAt(100)).toBe("held")
  expect(idleAt(150)).toContain("expected 6")
})

it("an autoscaler may ignore its load only if another one selects the same pods", () => {
  const besideAutoscalerOf = (matchLabels) => {
    const workload = objectOf("ReplicaSet", "other", { spec: { replicas: 0, selector: { matchLabels } } })
    const { spec } = autoscaler({ scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "other" } })
    return new Trace()
      .put(0, "replicasets", workload)
      .put(0, "horizontalpodautoscalers", objectOf("HorizontalPodAutoscaler", "other", { spec }))
      .read(60, 150)
      .check("horizontal-pod-autoscaler.follows-load", 1_000)
  }
  expect(besideAutoscalerOf(labels)).toBe("pods-of-several-autoscalers")
  expectNearMiss("pods-of-several-autoscalers", besideAutoscalerOf({ app: "db" })).toContain("expected 6")
})

it("a scale-down may stay undone only after 15 minutes, and only if a condition holds that direction back", () => {
  const idleUntil = (at_s, reason) => {
    const slow = autoscaler({ behavior: { scaleDown: { stabilizationWindowSeconds: 3_600 } } })
    const conditions = [{ type: "AbleToScale", status: "True", reason }]
    return new Trace()
      .put(0, "horizontalpodautoscalers", { ...slow, status: { conditions } })
      .read(at_s, 50)
      .check("horizontal-pod-autoscaler.follows-load", 1_000)
  }
  expect(idleUntil(900, "ScaleDownStabilized")).toBe("slow-behavior")
  expectNearMiss("slow-behavior", idleUntil(885, "ScaleDownStabilized")).toContain("expected 2")
  expectNearMiss("slow-behavior", idleUntil(900, "ReadyForNewScale")).toContain("expected 2")
  expectNearMiss("slow-behavior", idleUntil(900, "ScaleUpStabilized")).toContain("expected 2")
})

it("a wrong write goes unchecked only after a fault that is too long to try all views", () => {
  const fault = { id: 1, type: "process.pause", process: "api-server/0" }
  const tooHighAfter = (readings) => {
    const trace = new Trace().event(30_000, "world", { type: "fault.injected", fault })
    const end_s = 45 + 15 * readings
    for (let at_s = 60; at_s <= end_s; at_s += 15) trace.read(at_s, 150)
    return trace.scale(end_s, 7).check(id)
  }
  expect(tooHighAfter(120)).toBe("too-many-views")
  expectNearMiss("too-many-views", tooHighAfter(100)).toContain(notNormalized)
})
