/** Whoever makes others go sleeps until they were asked to: in the queue of the scheduler that asks, and no other. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/hand-made.ts"
import { properties } from "#properties/scheduler.ts"

const promise = named(properties, "no wake-up of an unschedulable pod is lost")
const began = (scheduler: string): Given =>
  [1, scheduler, { type: "preemption.began", pod: "default/urgent", node: "m", victims: ["v"], violations: 0 }, "u"]
const ended = (scheduler: string): Given => [1, scheduler, { type: "preemption.ended", hasFailed: false }, "u"]
const crashed: Given = [1, "machine/cp-0", { type: "process.crashed", process: "scheduler/0" }]

/** After those lines the pod lies in the queue of scheduler/0, which is shown a node that fits, and wakes nobody. */
const sleepsOn = (...before: ReadonlyArray<Given>): string | undefined => {
  const commits = new Commits()
  return broken(promise, [
    commits.put(0, "pods", podOf("urgent", "u")), ...before,
    [2, "scheduler/0", { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["NodeResourcesFit"],
      failures: 1, woken: false }, "u", "unschedulable"],
    commits.put(3, "nodes", nodeOf("n", "True", {}, { allocatable: { pods: "1", cpu: "0", memory: "0" } })),
    [3, "scheduler/0", { type: "schedulerNode.changed", revision: commits.revision,
      allocatable: { pods: 1, cpu: 0, memory: 0 }, unschedulable: false, taints: [], labels: {} }, "n"],
    [4, "scheduler/0", { type: "schedulingQueue.popped", attempts: 1 }, "other"]
  ])
}

describe("a pod that a node has come to fit", () => {
  it("may sleep while its scheduler asks others to go, whatever another scheduler has done for it", () => {
    expect(sleepsOn(began("scheduler/0"), began("scheduler/1"), ended("scheduler/1"))).toBeUndefined()
  })
  it("may not once they were asked, nor for what another scheduler or an earlier start began", () => {
    for (const before of [[began("scheduler/0"), ended("scheduler/0")], [began("scheduler/1")],
      [began("scheduler/0"), crashed]]) expect(sleepsOn(...before)).toContain("n fits it")
  })
})
