/** The queue uses the committed priorities and keeps its deadlines, which a pause only postpones. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

it("a pod is queued with the priority that it has", () => {
  const property = named(properties, "scheduler.queue-priority-order")
  const queued = (priority: number): string | undefined => broken(property, [
    new Commits().put(0, "pods", podOf("p", "u", { priority: 10 })),
    [1, "scheduler/0", { type: "schedulingQueue.added", priority }, "u", "active"]])
  expect(queued(10)).toBeUndefined()
  expect(queued(0)).toContain("expected 10")
})

describe.each([
  ["scheduler.unschedulable-pod-flushed", "unschedulable", 330_000],
  ["scheduler.backoff-ends-on-time", "backoff", 11_000]
])("%s", (name, state, within_ms) => {
  const resumed_ms = 1_000_000
  const added = (at_ms: number): Given =>
    [at_ms, "scheduler/0", { type: "schedulingQueue.added", priority: 0 }, `at-${at_ms}`, "active"]
  const liesAfterAPause = (ms: number): string | undefined => broken(named(properties, name), [
    [0, "scheduler/0", { type: "schedulingQueue.returned", reason: "unschedulable", failures: 1 }, "u", state],
    [1, "machine/cp-0", { type: "process.paused", process: "scheduler/0" }],
    [resumed_ms, "machine/cp-0", { type: "process.resumed", process: "scheduler/0" }],
    added(resumed_ms), added(resumed_ms + ms)])
  it("counts again from the end of a pause", () => expect(liesAfterAPause(within_ms)).toBeUndefined())
  it("applies again after that", () => expect(liesAfterAPause(slow(within_ms) + 1)).toContain("scheduler/0"))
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
