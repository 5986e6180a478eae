/** Compares what the autoscaler reports about a drain with the Node, the client's events and the time. */
import { describe, expect, it } from "vitest"
import { toBeDeletedTaint } from "#model/limits/controllers/node-group.ts"
import { properties } from "#properties/controllers/node-group.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"

const actor = "cloud-controller-manager/0"
const cloud: ReadonlyArray<Given> = [
  [0, "run", { type: "run.started", cloud: { groups: [{ name: "pool", size_min: 0, size_max: 2 }] } }],
  [0, "cloud", { type: "instanceGroup.joined", size: 2 }, "pool"],
  [0, "cloud", { type: "instance.joined", name: "n", group: "pool" }, "i-1"],
  [0, "cloud", { type: "instance.joined", name: "other", group: "pool" }, "i-2"]
]
const leads: Given = [0, actor, { type: "elector.acquired" }, "cloud-controller-manager"]
const tainted = nodeOf("n", "True", { taints: [{ key: toBeDeletedTaint, effect: "NoSchedule" }] })
const podOn = (nodeName: string, uid = "u", meta: object = {}) =>
  podOf("web", uid, { nodeName }, {}, { ownerReferences: [{ uid: "set", controller: true }], ...meta })
const drained: Given = [1_000, actor, { type: "idleNode.drained" }, "n", "draining"]
const keptFor = (at_ms: number, reason: string): Given => [at_ms, actor, { type: "idleNode.kept", reason }, "n"]
const evicts = (at_ms: number): Given =>
  [at_ms, actor, { type: "request.sent", resource: "pods", subresource: "eviction", key: "default/web" }, "1.1"]
const refused = (at_ms: number, code: number, reason: string): Given =>
  [at_ms, actor, { type: "request.answered", code, reason }, "1.1"]

describe("a pod is evicted", () => {
  const property = named(properties, "node-group.drain-tainted-and-paced")
  const play = (nodeName: string, then: (commits: Commits) => ReadonlyArray<Given>) => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "nodes", nodeOf("n")), commits.put(0, "pods", podOn(nodeName)),
      ...then(commits), evicts(7_000)])
  }
  const taints = (commits: Commits): ReadonlyArray<Given> => [drained, commits.put(1_100, "nodes", tainted)]

  it("only from a Node that is being drained and was tainted for that", () => {
    expect(play("n", taints)).toBeUndefined()
    for (const why of [play("n", () => [drained]), play("n", (commits) => [commits.put(1_100, "nodes", tainted)]),
      play("other", taints), play("n", (commits) => [...taints(commits), keptFor(2_000, "unknown")])]) {
      expect(why).toContain("not tainted for a drain")
    }
  })
  it("even if another leader removed the taint meanwhile, or a new pod has the name", () => {
    expect(play("n", (commits) => [...taints(commits), commits.put(2_000, "nodes", nodeOf("n"))])).toBeUndefined()
    expect(play("n", (commits) => [...taints(commits), commits.drop(6_500, "pods", podOn("n")),
      commits.put(6_600, "pods", podOn("other", "v"))])).toBeUndefined()
  })
})

describe("an idle machine is kept", () => {
  const property = named(properties, "node-group.decisions-justified")

  it("for a PodDisruptionBudget or a conflict only if its client got that response", () => {
    const budget = keptFor(120_000, "TooManyRequests")
    expect(broken(property, [drained, evicts(7_000), refused(7_010, 429, "TooManyRequests"), budget])).toBeUndefined()
    expect(broken(property, [drained, budget])).toContain("was kept for")
    const fault: Given = [0, "world", { type: "fault.injected", fault: { type: "network.reset" } }]
    const patch: Given = [1_010, actor, { type: "request.sent", resource: "nodes", key: "n" }, "1.1"]
    const conflict = keptFor(2_000, "Conflict")
    expect(broken(property, [fault, drained, patch, refused(1_020, 409, "Conflict"), conflict])).toBeUndefined()
    expect(broken(property, [fault, drained, conflict])).toContain("was kept for")
  })
  it("for NotFound only if the Node was absent meanwhile", () => {
    const recreated = (at_ms: number) => {
      const commits = new Commits()
      return broken(property, [commits.put(0, "nodes", nodeOf("n")), commits.drop(500, "nodes", nodeOf("n")),
        commits.put(at_ms, "nodes", { ...nodeOf("n"), metadata: { name: "n", uid: "anew" } }), drained,
        keptFor(2_000, "NotFound")].toSorted(([a], [b]) => a - b))
    }
    expect(recreated(1_500)).toBeUndefined()
    expect(recreated(600)).toContain("was kept for")
  })
})

it("draining a Node permits removing only its own machine", () => {
  const property = named(properties, "node-group.unregistered-machine-timeout")
  const stops = (id: string) =>
    broken(property, [...cloud, leads, drained, [9_000, "cloud", { type: "instance.stopping" }, id]])
  expect(stops("i-1")).toBeUndefined()
  expect(stops("i-2")).toContain("removed other after")
})

it("a drain ends, and takes long only while pods are terminating", () => {
  const property = named(properties, "node-group.no-pending-work")
  const still = (at_ms: number, meta: object = {}) => {
    const commits = new Commits()
    const lease = { kind: "Lease", metadata: { name: "l", uid: "l" }, spec: {}, status: {} }
    return broken(property, [...cloud, leads, commits.put(0, "leases", lease),
      commits.put(0, "pods", podOn("n", "u", meta)), drained, commits.put(1_100, "nodes", tainted),
      commits.put(at_ms, "leases", lease)])
  }
  const stopping = { deletionTimestamp: "2026-01-01T00:00:00Z" }
  expect(still(200_000)).toBeUndefined()
  expect(still(400_000)).toContain("without finishing")
  expect(still(800_000, stopping)).toBeUndefined()
  expect(still(1_000_000, stopping)).toContain("without finishing")
})
