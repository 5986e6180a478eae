import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

/** Thirty preemptions in ten seconds, each with four rejected patches of that pod. */
const retried = (written: string, hasFailed: boolean): string => {
  const outcomes = new Outcomes().put(0, "pods", objectOf("Pod", "victim"), objectOf("Pod", "other"))
  const patch = { type: "request.sent", verb: "patch", resource: "pods", key: `default/${written}` }
  for (let at_ms = 0; at_ms < 10_000; at_ms += 340) {
    outcomes.event(
      at_ms,
      "scheduler/0",
      { type: "preemption.began", pod: "default/high", node: "n", victims: ["victim"] },
      "high"
    )
    for (let attempt = 0; attempt < 4; attempt++) outcomes.event(at_ms, "scheduler/0", patch)
    outcomes.event(at_ms, "scheduler/0", { type: "preemption.ended", hasFailed }, "high")
  }
  return outcomes.check("cluster.no-hot-loop")
}

it("a hot loop of the scheduler is a known defect only on the pods of a preemption that fails", () => {
  expect(retried("victim", true)).toBe("preemption-without-backoff")
  expectNearMiss("preemption-without-backoff", retried("victim", false)).toContain("more than 60 times")
  expect(retried("other", true)).toContain("more than 60 times")
})

it("that of an external scheduler is known only if its writes to a possible victim fail", () => {
  const after = (victimPriority: number, code: number): string => {
    const victim = objectOf("Pod", "victim", { spec: { nodeName: "n", priority: victimPriority } })
    const outcomes = new Outcomes().put(0, "pods", victim, objectOf("Pod", "high", { spec: { priority: 1 } }))
    for (let at_ms = 0; at_ms < 10_000; at_ms += 100) {
      const patch = { type: "request.sent", verb: "patch", resource: "pods", key: "default/victim" }
      outcomes.event(at_ms, "external/scheduler", patch, `1.${at_ms}`)
      outcomes.event(at_ms, "external/scheduler", { type: "request.answered", code }, `1.${at_ms}`)
    }
    return outcomes.check("cluster.no-hot-loop")
  }
  expect(after(0, 500)).toBe("preemption-without-backoff")
  expect(after(0, 200)).toContain("more than 60 times")
  expect(after(1, 500)).toContain("more than 60 times")
})

it.each(["external/scheduler", "scheduler/0"])("four failed patches of an unbound pod by %s count once", (actor) => {
  const every = (interval_ms: number, code: number): string => {
    const outcomes = new Outcomes().put(0, "pods", objectOf("Pod", "web"))
    const patch = { type: "request.sent", verb: "patch", resource: "pods", key: "default/web" }
    for (let at_ms = 0; at_ms < 10_000; at_ms += interval_ms) {
      outcomes.event(at_ms, actor, patch, `1.${at_ms}`)
      outcomes.event(at_ms, actor, { type: "request.answered", code }, `1.${at_ms}`)
    }
    return outcomes.check("cluster.no-hot-loop")
  }
  expect(every(100, 500)).toBe("held")
  expect(every(25, 500)).toContain("more than 60 times")
  expect(every(100, 200)).toContain("more than 60 times")
})

it("a mirror pod may be written anew only after the scheduler has preempted it", () => {
  const replacedOften = (writer: string, annotations: object): string => {
    const outcomes = new Outcomes()
    for (let at_ms = 0; at_ms < 10_000; at_ms += 100) {
      const meta = { uid: `pod-${at_ms}`, annotations }
      const terminating = objectOf("Pod", "agent", {}, { ...meta, deletionTimestamp: "2026-01-01T00:01:00Z" })
      outcomes.put(at_ms, "pods", objectOf("Pod", "agent", {}, meta))
      outcomes.event(at_ms, "kubelet/n", {
        type: "request.sent",
        verb: "patch",
        resource: "pods",
        key: "default/agent"
      })
      outcomes.put(at_ms, "pods", terminating).writtenBy(writer).drop(at_ms, "pods", terminating)
    }
    return outcomes.check("cluster.no-hot-loop")
  }
  const mirror = { "kubernetes.io/config.mirror": "hash" }
  expect(replacedOften("kube-scheduler", mirror)).toBe("preempted-mirror-pod")
  expectNearMiss("preempted-mirror-pod", replacedOften("kubelet", mirror)).toContain("more than 60 times")
  expect(replacedOften("kube-scheduler", {})).toContain("more than 60 times")
})

it("two processes may undo each other's writes only during a fault, and one may never loop alone", () => {
  const fault = { id: 1, type: "watch.hold", process: "kubelet/n", resource: "nodes" }
  const loop = (writers: ReadonlyArray<string>, faultEvents: ReadonlyArray<string>): string => {
    const outcomes = new Outcomes().put(0, "pods", objectOf("Pod", "web"))
    for (const type of faultEvents) outcomes.event(1_000, "world", { type, fault })
    for (let at_ms = 300_000; at_ms < 310_000; at_ms += 100) {
      for (const writer of writers) outcomes.write(at_ms, "update", "pods", objectOf("Pod", "web"), writer)
    }
    return outcomes.check("cluster.no-hot-loop")
  }
  const both = ["kubelet/n", "controller-manager/0"]
  expect(loop(both, ["fault.injected"])).toBe("stale-cache")
  expectNearMiss("stale-cache", loop(["scheduler/0", "controller-manager/0"], ["fault.injected"])).toContain(
    "more than 60 times"
  )
  expect(loop(both, [])).toContain("more than 60 times")
  expect(loop(both, ["fault.injected", "fault.ended"])).toContain("more than 60 times")
  expect(loop(["kubelet/n"], ["fault.injected"])).toContain("more than 60 times")
})
