/** Exemptions that match a Node or pod by name expire. */
import { describe, expect, it } from "vitest"
import { uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { properties as cloudNode } from "#properties/kubernetes/controllers/cloud-node.ts"
import { properties as cloudNodeLifecycle } from "#properties/kubernetes/controllers/cloud-node-lifecycle.ts"
import { properties as nodeIpam } from "#properties/kubernetes/controllers/node-ipam.ts"
import { properties as nodeLifecycle } from "#properties/kubernetes/controllers/node-lifecycle.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"

const all = [...cloudNode, ...cloudNodeLifecycle, ...nodeIpam, ...nodeLifecycle]
const play = (name: string, lines: (commits: Commits) => ReadonlyArray<Given>): string | undefined =>
  broken(named(all, name), [[0, "world", { type: "run.started" }], ...lines(new Commits())])
const fault: Given = [0, "world", { type: "fault.injected", fault: { type: "network.reset" } }]
const manager = "controller-manager/0"
const [soon_ms, late_ms] = [20_000, 600_000]
const anew = (node: ReturnType<typeof nodeOf>) => ({ ...node, metadata: { ...node.metadata, uid: "anew" } })

describe("an earlier leader's patch without a response", () => {
  const name = "node-ipam.pod-cidrs-disjoint"
  const range = { podCIDR: "10.244.0.0/24", podCIDRs: ["10.244.0.0/24"] }
  const sent = (key: string): ReadonlyArray<Given> => [[0, manager, { type: "controllerManager.led" }],
    [0, manager, { type: "request.sent", verb: "patch", resource: "nodes", key }, "1.1"]]
  const replaced: Given = [1, "controller-manager/1", { type: "controllerManager.led" }]
  const twice = (commits: Commits, at_ms: number, node = nodeOf("n")): ReadonlyArray<Given> => [
    commits.put(at_ms, "nodes", nodeOf("other", "True", range)), commits.put(at_ms, "nodes", node),
    commits.put(at_ms, "nodes", { ...node, spec: range })]

  it("may assign a podCIDR that is in use, until the cluster has long been fault-free", () => {
    expect(play(name, (commits) => [...sent("n"), replaced, ...twice(commits, soon_ms)])).toBeUndefined()
    expect(play(name, (commits) => [fault, ...sent("n"), replaced, ...twice(commits, late_ms)])).toBeUndefined()
    expect(play(name, (commits) => [...sent("n"), replaced, ...twice(commits, late_ms)])).toContain("while other has")
  })
  it("assigns it only to the Node that it names, and only once", () => {
    expect(play(name, (commits) => [...sent("an"), replaced, ...twice(commits, soon_ms)])).toContain("while other has")
    const ranged = nodeOf("n", "True", range)
    expect(play(name, (commits) => [...sent("n"), commits.put(0, "nodes", nodeOf("n")), commits.put(0, "nodes", ranged),
      commits.drop(0, "nodes", ranged), replaced, ...twice(commits, soon_ms, anew(nodeOf("n")))]))
      .toContain("while other has")
  })
})

describe("a pod may be bound to a Node that the cloud has not confirmed", () => {
  const name = "cloud-node.no-pod-before-initialization"
  const bare = nodeOf("n", "True", { taints: [{ key: uninitializedTaint, effect: "NoSchedule" }] })
  const comes = (commits: Commits, at_ms: number, spec: object = {}): ReadonlyArray<Given> => [
    commits.put(at_ms, "pods", podOf("web", "u", spec)),
    commits.put(at_ms, "pods", podOf("web", "u", { ...spec, nodeName: "n" }))]

  it("by a user's binding that is in flight, but not by a finished one", () => {
    const binds: Given = [0, "user/0", { type: "request.sent", subresource: "binding", key: "default/web" }, "1.1"]
    const after = (...lines: ReadonlyArray<Given>) =>
      play(name, (commits) => [commits.put(0, "nodes", bare), binds, ...lines, ...comes(commits, soon_ms)])
    expect(after()).toBeUndefined()
    expect(after([1, "user/0", { type: "request.answered", code: 404 }, "1.1"])).toContain("which is not initialized")
  })
  it("while the scheduler may have chosen an earlier, schedulable Node with that name", () => {
    const after = (earlier: typeof bare, at_ms: number, spec?: object) => play(name, (commits) => [
      commits.put(0, "nodes", earlier), commits.drop(1, "nodes", earlier), commits.put(2, "nodes", anew(bare)),
      ...comes(commits, at_ms, spec)])
    expect(after(nodeOf("n"), soon_ms)).toBeUndefined()
    expect(after(nodeOf("n"), late_ms, { volumes: [{ persistentVolumeClaim: { claimName: "c" } }] })).toBeUndefined()
    expect(after(nodeOf("n"), late_ms)).toContain("which is not initialized")
    expect(after(bare, soon_ms)).toContain("which is not initialized")
  })
})

it("a user's request removes the taint that it names, while it can still take effect", () => {
  const tainted = nodeOf("n", "True", { taints: [{ key: "a.test/one", effect: "NoExecute" }] })
  const after = (key: string, outcome?: string, isOvertaken = false) => {
    const operation = { type: "node.taint", id: 1, node: "n", key, present: false }
    return play("node-lifecycle.user-taint-preserved", (commits): ReadonlyArray<Given> => [
      commits.put(0, "nodes", tainted), [1, "world", { type: "operation.invoked", operation }],
      ...outcome === undefined ? [] : [[2, "world", { type: "operation.completed", operation, outcome }] as const],
      ...isOvertaken ? [commits.put(3, "nodes", tainted)] : [], commits.put(4, "nodes", nodeOf("n"))])
  }
  expect(after("a.test/one", undefined, true)).toBeUndefined()
  expect(after("a.test/one", "unknown")).toBeUndefined()
  for (const why of [after("a.test/two"), after("a.test/one", "ok"), after("a.test/one", "unknown", true)]) {
    expect(why).toContain("no user removed it")
  }
})
