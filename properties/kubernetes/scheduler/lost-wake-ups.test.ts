/** A preemptor stays unschedulable until its victims are deleted, but only in the scheduler that preempts. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties, "scheduler.no-lost-wake-up")
const began = (scheduler: string): Given =>
  [1, scheduler, { type: "preemption.began", pod: "default/urgent", node: "m", victims: ["v"], violations: 0 }, "u"]
const ended = (scheduler: string): Given => [1, scheduler, { type: "preemption.ended", hasFailed: false }, "u"]
const crashed: Given = [1, "machine/cp-0", { type: "process.crashed", process: "scheduler/0" }]

/** After those events the pod is unschedulable in scheduler/0, which observes a feasible node and requeues nothing. */
const sleepsOn = (...before: ReadonlyArray<Given>): string | undefined => {
  const commits = new Commits()
  return broken(property, [
    commits.put(0, "pods", podOf("urgent", "u")), ...before,
    [2, "scheduler/0", { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["NodeResourcesFit"],
      failures: 1, woken: false }, "u", "unschedulable"],
    commits.put(3, "nodes", nodeOf("n", "True", {}, { allocatable: { pods: "1", cpu: "0", memory: "0" } })),
    [3, "scheduler/0", { type: "schedulerNode.changed", revision: commits.revision,
      allocatable: { pods: 1, cpu: 0, memory: 0 }, unschedulable: false, taints: [], labels: {} }, "n"],
    [4, "scheduler/0", { type: "schedulingQueue.popped", attempts: 1 }, "other"]
  ])
}

describe("a pod for which a node has become feasible", () => {
  it("may stay unschedulable while its scheduler preempts, regardless of another scheduler", () => {
    expect(sleepsOn(began("scheduler/0"), began("scheduler/1"), ended("scheduler/1"))).toBeUndefined()
  })
  it("may not once the preemption has ended, or if another scheduler or process began it", () => {
    for (const before of [[began("scheduler/0"), ended("scheduler/0")], [began("scheduler/1")],
      [began("scheduler/0"), crashed]]) expect(sleepsOn(...before)).toContain("n has been feasible")
  })
})

describe.each([
  ["new labels", { labels: { app: "web" } }], ["its mark", { deletionTimestamp: "1970-01-01T00:00:00Z" }]
])("a pod beside another that has got %s", (_, meta) => {
  const sleepsAfterCycleAt = (revision: number): string | undefined => {
    const commits = new Commits()
    const says = (at_ms: number, event: object, entity = "u"): Given => [at_ms, "scheduler/0", event, entity]
    const term = { labelSelector: { matchLabels: { app: "db" } }, topologyKey: "zone" }
    const away = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }
    return broken(property, [commits.put(0, "pods", podOf("p", "u", away)),
      commits.put(0, "pods", podOf("other", "o", { nodeName: "n" })),
      commits.put(0, "pods", podOf("other", "o", { nodeName: "n" }, {}, meta)),
      says(1, { type: "schedulerCache.confirmed", node: "n", requests: {} }, "o"),
      says(2, { type: "scheduling.began", uid: "u", revision }),
      [2, "scheduler/0", { type: "schedulingQueue.returned", plugins: ["NodeResourcesFit"] }, "u", "unschedulable"],
      commits.put(3, "nodes", nodeOf("n", "True", {}, { allocatable: { pods: "2", cpu: "0", memory: "0" } })),
      says(3, { type: "schedulerNode.changed", revision: commits.revision, allocatable: { pods: 2, cpu: 0, memory: 0 },
        unschedulable: false, taints: [], labels: {} }, "n"),
      says(4, { type: "schedulingQueue.popped", attempts: 1 }, "third")])
  }
  it("may stay unschedulable while the change may be unobserved", () => expect(sleepsAfterCycleAt(3)).toBeUndefined())
  it("may not after a later attempt", () => expect(sleepsAfterCycleAt(4)).toContain("n has been feasible"))
})

describe("a pod that has got the toleration for a node's taint", () => {
  const sleepsAfterCycleAt = (revision: number): string | undefined => {
    const commits = new Commits()
    const taints = [{ key: "dedicated", effect: "NoSchedule" }]
    const tolerations = [{ key: "dedicated", operator: "Exists" }]
    return broken(property, [
      commits.put(0, "pods", podOf("p", "u")),
      commits.put(1, "pods", podOf("p", "u", { tolerations })),
      [2, "scheduler/0", { type: "scheduling.began", uid: "u", revision }, "u"],
      [2, "scheduler/0", { type: "schedulingQueue.returned", plugins: ["TaintToleration"] }, "u", "unschedulable"],
      commits.put(3, "nodes", nodeOf("n", "True", { taints }, { allocatable: { pods: "1", cpu: "0", memory: "0" } })),
      [3, "scheduler/0", { type: "schedulerNode.changed", revision: commits.revision,
        allocatable: { pods: 1, cpu: 0, memory: 0 }, unschedulable: false,
        taints: ["dedicated=:NoSchedule"], labels: {} }, "n"],
      [4, "scheduler/0", { type: "schedulingQueue.popped", attempts: 1 }, "other"]
    ])
  }
  it("may stay unschedulable while the change may be unobserved", () => expect(sleepsAfterCycleAt(2)).toBeUndefined())
  it("may not after a later attempt", () => expect(sleepsAfterCycleAt(3)).toContain("n has been feasible"))
})
