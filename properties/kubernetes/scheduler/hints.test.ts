/** A preemptor is requeued by other events that may help it, but not by the end of its own nomination. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties, "scheduler.wake-up-justified")
const says = (at_ms: number, event: object): Given => [at_ms, "scheduler/0", event, "u"]
const keeps = (at_ms: number, node: string): Given => says(at_ms, { type: "podNomination.began", node })
const letsGo = (at_ms: number): Given => says(at_ms, { type: "podNomination.ended" })

/** Events during the pod's cycle, at its end, and while its victims are being deleted. */
const history = (
  { after = [], at = [], before = [] }: Readonly<Partial<Record<"after" | "at" | "before", ReadonlyArray<Given>>>>
): ReadonlyArray<Given> => [
  new Commits().put(0, "pods", podOf("urgent", "u")), keeps(1, "a"),
  says(10, { type: "schedulingQueue.popped", attempts: 2 }), ...before,
  says(15, { type: "preemption.began", pod: "default/urgent", node: "b", victims: ["v"], violations: 0 }),
  says(15, { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["NodeResourcesFit"], failures: 2,
    woken: false }),
  ...at, ...after,
  says(30, { type: "preemption.ended", hasFailed: false }),
  says(30, { type: "schedulingQueue.woken", by: "preemptionEnded" })
]

describe("a preemptor", () => {
  it("is not requeued because it is now nominated to another node", () =>
    expect(broken(property, history({ at: [letsGo(15), keeps(15, "b")] }))).toContain("no event could help"))
  it("is requeued if its nomination ended during its cycle", () =>
    expect(broken(property, history({ before: [letsGo(12)], at: [keeps(15, "b")] }))).toBeUndefined())
  it("is requeued if the scheduler observes an earlier nomination of it", () =>
    expect(broken(property, history({ at: [letsGo(15), keeps(15, "b")], after: [letsGo(20), keeps(20, "a")] })))
      .toBeUndefined())
})

describe("a pod that topology spread keeps unschedulable", () => {
  const allocatable = { pods: 1, cpu: 0, memory: 0 }
  /** The scheduler observes a node with a taint, and then with that taint and a label irrelevant to the pod. */
  const woken = (timeAdded: string) => {
    const commits = new Commits()
    const seen = (at_ms: number, timeAdded: string, labels: object): ReadonlyArray<Given> => {
      const node = nodeOf("n", "True", { taints: [{ key: "k", effect: "NoSchedule", timeAdded }] },
        { allocatable: { pods: "1", cpu: "0", memory: "0" } })
      return [commits.put(at_ms, "nodes", { ...node, metadata: { ...node.metadata, labels } }),
        [at_ms, "scheduler/0", { type: "schedulerNode.changed", revision: commits.revision, allocatable,
          unschedulable: false, taints: ["k=:NoSchedule"], labels }, "n"]]
    }
    return broken(property, [
      commits.put(0, "pods", podOf("p", "u", { topologySpreadConstraints: [{ topologyKey: "zone" }] })),
      ...seen(1, "2026-01-01T00:00:00Z", { zone: "a" }),
      says(2, { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["PodTopologySpread"], failures: 1,
        woken: false }),
      ...seen(9_000, timeAdded, { zone: "a", disk: "ssd" }),
      says(9_000, { type: "schedulingQueue.woken", by: "nodeUpdated" })
    ])
  }
  it("is requeued by a taint that was re-added unobserved", () => expect(woken("2026-01-01T00:00:08Z")).toBeUndefined())
  it("is not requeued by one that stayed", () => expect(woken("2026-01-01T00:00:00Z")).toContain("cannot help it"))
})

const attempt = (revision: number): ReadonlyArray<Given> => [says(1, { type: "schedulingQueue.popped" }),
  says(1, { type: "scheduling.began", uid: "u", revision }),
  says(1, { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["InterPodAffinity"] })]

describe.each([
  ["labels", podOf("p", "u", {}, {}, { labels: { a: "b" } })],
  ["tolerations", podOf("p", "u", { tolerations: [{ operator: "Exists" }] })]
])("a pod with changed %s", (_, changed) => {
  const wokenAfterAttemptsAt = (revision: number): string | undefined => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "pods", podOf("p", "u")), commits.put(0, "pods", changed),
      ...attempt(revision), ...attempt(revision), says(2, { type: "schedulingQueue.woken", by: "podUpdated" })])
  }
  it("is requeued when the change is observed", () => expect(wokenAfterAttemptsAt(2)).toBeUndefined())
  it("is not requeued after an attempt with it", () => expect(wokenAfterAttemptsAt(3)).toContain("cannot help it"))
})

it("a label that another pod has lost requeues a pod only until its next attempt", () => {
  const term = { labelSelector: { matchLabels: { app: "db" } }, topologyKey: "zone" }
  const near = { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }
  const wokenAfterAttemptsAt = (revision: number): string | undefined => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "pods", podOf("p", "u", near)),
      commits.put(0, "pods", podOf("db", "o", {}, {}, { labels: { app: "db" } })),
      commits.put(0, "pods", podOf("db", "o", { nodeName: "n" })), ...attempt(revision), ...attempt(revision),
      [2, "scheduler/0", { type: "schedulerCache.confirmed", node: "n", requests: {} }, "o"],
      says(2, { type: "schedulingQueue.woken", by: "assignedPodAdded" })])
  }
  expect(wokenAfterAttemptsAt(3)).toBeUndefined()
  expect(wokenAfterAttemptsAt(4)).toContain("cannot help it")
})
