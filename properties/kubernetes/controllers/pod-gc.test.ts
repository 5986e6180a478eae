/** The collector is checked against committed pods and nodes, whatever reason it reports. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controllers/pod-gc.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"

const forces = named(properties, "pod-gc.force-deletion-authorized")
const marks = named(properties, "pod-gc.marks-only-orphaned-pods")
const refusal = "no view allows its collection"
const bound = { nodeName: "n" }
const chosen: Given = [0, "controller-manager/0", { type: "podGc.chosen", pod: "default/web", node: "n",
  phase: "Running", reason: "orphaned" }, "u"]
const deletes = (at_ms: number, agent = "kube-controller-manager"): Given => [at_ms, "api-server/0",
  { type: "write.requested", agent, verb: "delete", resource: "pods", key: "/registry/pods/default/web", expected: 0,
    uid: "", grace: 0 }]
const collector = "controller-manager/0"
/** The collector's informer stops receiving changes, and resumes at `to_ms` if that is given. */
const stall = (resource: string, from_ms: number, to_ms?: number): ReadonlyArray<Given> => {
  const fault = { type: "watch.hold", id: 1, process: collector, resource }
  return [[-1, "world", { type: "run.started" }], [from_ms, "world", { type: "fault.injected", fault }],
    ...to_ms === undefined ? [] : [[to_ms, "world", { type: "fault.ended", fault }] as Given]]
}
const inOrder = (...given: ReadonlyArray<Given>): ReadonlyArray<Given> => given.toSorted(([a], [b]) => a - b)
const marked = podOf("web", "u", bound, { phase: "Failed",
  conditions: [{ type: "DisruptionTarget", status: "True", reason: "DeletionByPodGC" }] })

/** The pod is bound at time 0. Its node either stays or is deleted at the given time. */
const history = (deleted_ms: number | undefined, ...then: ReadonlyArray<(commits: Commits) => Given>) => {
  const commits = new Commits()
  const lines = [commits.put(0, "nodes", nodeOf("n")), commits.put(0, "pods", podOf("web", "u", bound))]
  if (deleted_ms !== undefined) lines.push(commits.drop(deleted_ms, "nodes", nodeOf("n")))
  return [...lines, ...then.map((one) => one(commits))]
}

describe("the collector", () => {
  it("may not collect a pod whose node exists, whatever it reports", () => {
    expect(broken(forces, history(undefined, () => chosen, () => deletes(300_000)))).toContain(refusal)
    expect(broken(marks, history(undefined, (commits) => commits.put(300_000, "pods", marked)))).toContain("kept")
  })
  it("waits until the node has been gone for its quarantine", () => {
    expect(broken(forces, history(300_000, () => deletes(310_000)))).toContain(refusal)
    expect(broken(forces, history(300_000, () => deletes(341_000)))).toBeUndefined()
    expect(broken(marks, history(300_000, (commits) => commits.put(341_000, "pods", marked)))).toBeUndefined()
  })
  it("may end a quarantine that began before it observed the node, however soon the node was deleted", () => {
    const collectedAfter = (created_ms: number, gone_ms: number, resource = "nodes") => {
      const commits = new Commits()
      return broken(forces, inOrder(
        commits.put(created_ms, "nodes", nodeOf("n")), commits.put(created_ms, "pods", podOf("web", "u", bound)),
        ...stall(resource, 100_000, 150_000),
        commits.drop(gone_ms, "nodes", nodeOf("n")), deletes(gone_ms + 1_000)
      ))
    }
    expect(collectedAfter(105_000, 220_000)).toBeUndefined()
    // After the last quarantine that the stall can have caused; for a known node; and with the pod watch stalled.
    for (const why of [collectedAfter(105_000, 500_000), collectedAfter(0, 160_000),
      collectedAfter(105_000, 220_000, "pods")]) expect(why).toContain(refusal)
  })
  it("waits for a node that it observed before its watch stalled, however long the stall lasts", () => {
    const collectedAfter = (created_ms: number) => {
      const commits = new Commits()
      return broken(forces, inOrder(
        commits.put(created_ms, "nodes", nodeOf("n")), commits.put(created_ms, "pods", podOf("web", "u", bound)),
        ...stall("nodes", 100_000), commits.drop(600_000, "nodes", nodeOf("n")), deletes(601_000)
      ))
    }
    expect(collectedAfter(105_000)).toBeUndefined()
    expect(collectedAfter(0)).toContain(refusal)
  })
  it("collects an unscheduled pod only while it is terminating", () => {
    const commits = new Commits()
    const pod = commits.put(0, "pods", podOf("web", "u"))
    expect(broken(forces, [pod, deletes(1_000)])).toContain(refusal)
    const going = podOf("web", "u", {}, {}, { deletionTimestamp: "2026-01-01T00:00:00Z" })
    expect(broken(forces, [pod, commits.put(10, "pods", going), deletes(1_000)])).toBeUndefined()
  })
  it("may hit a pod that reuses a collected pod's name, but not one that reuses it much later", () => {
    const commits = new Commits()
    const lines = [commits.put(0, "pods", podOf("web", "u", { nodeName: "gone" })),
      commits.drop(1_000, "pods", podOf("web", "u", { nodeName: "gone" })), commits.put(1_000, "nodes", nodeOf("n")),
      commits.put(1_000, "pods", podOf("web", "v", bound))]
    expect(broken(forces, [...lines, deletes(2_000)])).toBeUndefined()
    expect(broken(forces, [...lines, deletes(600_000)])).toContain(refusal)
  })
  it("may delete an already removed pod only while its pod watch is stalled", () => {
    const commits = new Commits()
    const pod = podOf("web", "u", { nodeName: "gone" })
    const [came, went] = [commits.put(0, "pods", pod), commits.drop(60_000, "pods", pod)]
    expect(broken(forces, inOrder(came, went, ...stall("pods", 1_000), deletes(600_000)))).toBeUndefined()
    for (const lines of [stall("pods", 1_000, 300_000), stall("pods", 300_000), stall("nodes", 1_000)]) {
      expect(broken(forces, inOrder(came, went, ...lines, deletes(600_000)))).toContain(refusal)
    }
  })
  it("is the only component besides the kubelet that may force-delete", () => {
    expect(broken(forces, history(300_000, () => deletes(400_000, "kube-scheduler"))))
      .toContain("may never force-delete")
    expect(broken(forces, history(undefined, () => deletes(400_000, "kubectl")))).toBeUndefined()
  })
})

it("a pod may be deleted long after its removal only in a pass that has many pods", () => {
  const deletedAfter = (others: number, wait_ms: number, areLive = false) => {
    const commits = new Commits()
    const terminating = (name: string) => {
      const pod = podOf(name, name)
      return { ...pod, metadata: { ...pod.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } }
    }
    const names = [...Array.from({ length: others }, (_, index) => `other-${index}`), "web"]
    const created = names.map((name) =>
      commits.put(0, "pods", areLive && name !== "web" ? podOf(name, name) : terminating(name)))
    const removed = commits.drop(1, "pods", terminating("web"))
    return broken(forces, [[-1, "world", { type: "run.started" }], ...created, removed, deletes(wait_ms)])
  }
  expect(deletedAfter(300, 30_000)).toBeUndefined()
  expect(deletedAfter(300, 50_000)).toContain("no view allows")
  expect(deletedAfter(300, 30_000, true)).toContain("no view allows")
  expect(deletedAfter(3, 30_000)).toContain("no view allows")
})

it("a removed pod counts toward the threshold only if it had terminated and a view still has it", () => {
  const deletedAfter = (wait_ms, phase, name = "worker") => {
    const commits = new Commits()
    const other = podOf(name, "other", bound, { phase })
    return broken(forces, [
      [-1, "world", { type: "run.started", terminatedPods_max: 1 }],
      commits.put(0, "nodes", nodeOf("n")),
      commits.put(0, "pods", podOf("web", "u", bound, { phase: "Failed" })),
      commits.put(0, "pods", other),
      commits.drop(100_000, "pods", other),
      deletes(100_000 + wait_ms)
    ])
  }
  expect(deletedAfter(10, "Failed")).toBeUndefined()
  expect(deletedAfter(10, "Running")).toContain(refusal)
  expect(deletedAfter(20_000, "Failed")).toContain(refusal)
  // The pass deletes this pod first, so a second deletion is one too many.
  expect(deletedAfter(10, "Failed", "api")).toContain(refusal)
})
