/** The queue uses the committed priorities and keeps its deadlines, which a pause only postpones. */
import { describe, expect, it } from "vitest"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { Outcomes } from "#properties/testing/outcomes.ts"
import { request_ms, slow } from "#properties/framework/history/bounds.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

it("a pod is queued with the priority that it has", () => {
  const property = named(properties, "scheduler.queue-priority-order")
  const queued = (priority: number): string | undefined => broken(property, [
    new Commits().put(0, "pods", podOf("p", "u", { priority: 10 })),
    [1, "scheduler/0", { type: "schedulingQueue.added", priority }, "u", "active"]])
  expect(queued(10)).toBeUndefined()
  expect(queued(0)).toContain("expected 10")
})

describe("an overdue pod after a pause", () => {
  const actor = "scheduler/0"
  const resumed_ms = 1_000_000
  const returned = { type: "schedulingQueue.returned", reason: "unschedulable", failures: 1 }
  const stillQueued = (state: string, wait_ms: number, start = new Outcomes()): Outcomes =>
    start
      .event(0, actor, returned, "u", state)
      .event(1, "machine/cp-0", { type: "process.paused", process: actor })
      .event(resumed_ms, "machine/cp-0", { type: "process.resumed", process: actor })
      .event(resumed_ms + wait_ms, actor, { type: "schedulingQueue.added", priority: 0 }, "other", "active")

  it.each([
    ["scheduler.unschedulable-pod-flushed", "unschedulable", 30_000],
    ["scheduler.backoff-ends-on-time", "backoff", 1_000]
  ])("is exempt from %s only for one period of the timer", (id, state, period_ms) => {
    const limit_ms = slow(period_ms) + request_ms
    expect(stillQueued(state, limit_ms).check(id)).toBe("recent-pause")
    expectNearMiss("recent-pause", stillQueued(state, limit_ms + 1).check(id)).toContain(`kept pod u in ${state}`)
  })
  it("has longer only if it is preempting", () => {
    const afterPreemptionBy = (uid: string, wait_ms: number): string => {
      const preempting = new Outcomes().event(0, actor, { type: "preemption.began", victims: [] }, uid)
      return stillQueued("unschedulable", wait_ms, preempting).check("scheduler.unschedulable-pod-flushed")
    }
    expect(afterPreemptionBy("u", 300_000)).toBe("recent-pause")
    expectNearMiss("recent-pause", afterPreemptionBy("other", 300_000)).toContain("kept pod u")
    expectNearMiss("recent-pause", afterPreemptionBy("u", 420_000)).toContain("kept pod u")
  })
})

it("a scheduler may idle until it has listed the Namespaces, and no longer", () => {
  const actor = "scheduler/0"
  const poppedAt = (at_ms: number): string | undefined => broken(named(properties, "scheduler.no-idling"), [
    [0, "world", { type: "run.started", workers: [] }],
    [0, "machine/cp-0", { type: "process.started", process: actor }],
    [0, actor, { type: "elector.acquired" }, "kube-scheduler"],
    [0, actor, { type: "schedulerProcess.led" }],
    [1, actor, { type: "schedulingQueue.added", priority: 0 }, "u", "active"],
    [1, actor, { type: "reflector.listStarted", resource: "namespaces" }, "namespaces"],
    [9_000, actor, { type: "reflector.listed", resource: "namespaces", resourceVersion: 1 }, "namespaces"],
    [at_ms, actor, { type: "schedulingQueue.popped" }, "u", "inFlight"]])
  expect([poppedAt(9_100), poppedAt(11_000)]).toEqual([undefined, expect.stringContaining("was idle")])
})
