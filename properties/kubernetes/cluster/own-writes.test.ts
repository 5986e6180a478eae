/** Checks which conditions a component writes and on which version, and that it has no hot loop. */
import { describe, expect, it } from "vitest"
import { hotLoops } from "#properties/kubernetes/cluster/hot-loops.ts"
import { ownWrites } from "#properties/kubernetes/cluster/own-writes.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const keeps = named(ownWrites, "cluster.condition-ownership-respected")
const conditional = named(ownWrites, "cluster.writes-use-observed-version")

const condition = (type: string, status = "True") => ({ type, status })
const pod = (...conditions: ReadonlyArray<object>) => podOf("web", "u", { nodeName: "n" }, { conditions })
const sent = (actor: string): Given => [1, actor, { type: "request.sent", verb: "patch", resource: "pods",
  subresource: "status", key: "default/web", timeout_ms: 60_000 }, "1.1"]
const answered = (actor: string, revision = 3): Given => [2, actor,
  { type: "request.answered", code: 200, uid: "u", revision }, "1.1"]
const asked: Given = [1, "api-server/0", { type: "write.requested", agent: "kubelet", verb: "patch", resource: "pods",
  key: "/registry/pods/default/web", expected: 2, uid: "u" }, "1/1"]
const done: Given = [2, "api-server/0", { type: "write.done", uid: "u", revision: 3, removed: false }, "1/1"]

describe("a status write", () => {
  const write = (actor: string, before: object, after: object) => {
    const commits = new Commits()
    return [commits.put(0, "pods", before as never), sent(actor), commits.put(1, "pods", after as never),
      answered(actor)]
  }
  it("keeps the conditions of others", () => {
    const both = pod(condition("Ready"), condition("DisruptionTarget"))
    expect(broken(keeps, write("scheduler/0", both, pod(condition("Ready"), condition("PodScheduled", "False")))))
      .toBeUndefined()
    expect(broken(keeps, write("scheduler/0", both, pod(condition("DisruptionTarget"))))).toContain("condition Ready")
    expect(broken(keeps, write("controller-manager/0", pod(condition("PodScheduled")), pod(condition("Ready")))))
      .toContain("condition PodScheduled")
    expect(broken(keeps, write("kubelet/n", pod(condition("x/gate"), condition("Ready")), pod(condition("Ready")))))
      .toContain("condition x/gate")
    expect(broken(keeps, write("user/0", both, pod()))).toBeUndefined()
    const resizing = pod(condition("PodResizeInProgress"))
    expect(broken(keeps, write("kubelet/n", pod(), resizing))).toBeUndefined()
    expect(broken(keeps, write("scheduler/0", pod(), resizing))).toContain("condition PodResizeInProgress")
  })
  it("is made on the observed version", () => {
    expect(broken(conditional, [sent("kubelet/n"), asked, done, answered("kubelet/n")])).toBeUndefined()
    expect(broken(conditional, [sent("kubelet/n"), asked, done, answered("kubelet/n", 4)]))
      .toContain("without a precondition")
    expect(broken(conditional, [sent("kubelet/n"), answered("kubelet/n")])).toBeUndefined()
  })
  it("that changes nothing returns the current revision, possibly before its writer gets a response", () => {
    const both = [sent("controller-manager/0"), asked, done, sent("kubelet/n")]
    const later = [answered("kubelet/n"), answered("controller-manager/0")]
    expect(broken(conditional, [...both, ...later])).toBeUndefined()
    expect(broken(conditional, [...both, answered("kubelet/n"), answered("controller-manager/0", 4)]))
      .toContain("controller-manager/0 wrote")
  })
  it("that changes nothing returns what a user has written meanwhile", () => {
    const meanwhile = (...others: ReadonlyArray<Given>) => {
      const commits = new Commits()
      const labelled = podOf("web", "u", { nodeName: "n" }, {}, { labels: { a: "b" } })
      return [commits.put(0, "pods", pod()), asked, sent("controller-manager/0"), ...others,
        commits.put(1, "pods", labelled), answered("controller-manager/0")]
    }
    expect(broken(conditional, meanwhile(sent("user/1")))).toBeUndefined()
    expect(broken(conditional, meanwhile(sent("user/1"), answered("user/1")))).toBeUndefined()
    expect(broken(conditional, meanwhile(sent("user/1"), answered("user/1", 4))))
      .toContain("controller-manager/0 wrote")
    expect(broken(conditional, meanwhile())).toContain("controller-manager/0 wrote")
  })
  it("that changes nothing returns the version in which an eviction deleted the pod", () => {
    const answeredAt = (meta: object) => {
      const commits = new Commits()
      return broken(conditional, [commits.put(0, "pods", pod()), asked, sent("controller-manager/0"),
        commits.put(1, "pods", podOf("web", "u", { nodeName: "n" }, {}, meta)), answered("controller-manager/0")])
    }
    expect(answeredAt({ deletionTimestamp: "1970-01-01T00:00:30Z", deletionGracePeriodSeconds: 30 })).toBeUndefined()
    expect(answeredAt({ annotations: { a: "b" } })).toContain("controller-manager/0 wrote")
  })
  it("that changes nothing returns a write that etcd without a quorum delayed for minutes", () => {
    const late = (...between: ReadonlyArray<(commits: Commits) => Given>) => {
      const commits = new Commits()
      const first = commits.put(0, "pods", pod(condition("Initialized", "False")))
      return broken(keeps, [first, sent("kubelet/n"), ...between.map((one) => one(commits)),
        [200_000, ...sent("controller-manager/0").slice(1)] as never,
        commits.put(200_001, "pods", pod(condition("Initialized"))),
        [200_002, ...answered("controller-manager/0", commits.revision).slice(1)] as never])
    }
    expect(late()).toBeUndefined()
    // Its server had no time left to retry it on this version, unless it had not started on it yet.
    const otherWrite = (commits: Commits): Given => [150_000, ...commits.put(0, "pods",
      pod(condition("Initialized", "False"), condition("Ready"))).slice(1)] as never
    expect(late(otherWrite)).toContain("Initialized")
    expect(late(otherWrite, () => [199_000, "machine/cp-0", { type: "process.resumed", process: "api-server/0" }]))
      .toBeUndefined()
  })
})

describe("without users", () => {
  const [noLoop] = hotLoops as [never]
  const writes = (count: number, each_ms: number): ReadonlyArray<Given> =>
    Array.from({ length: count }, (_, i) => [i * each_ms, "kubelet/n", { type: "request.sent", verb: "patch",
      resource: "pods", subresource: "status", key: "default/web", timeout_ms: 60_000 }, `1.${i}`])
  it("a component does not write an object repeatedly", () => {
    expect(broken(noLoop, writes(200, 100))).toContain("kubelet/n writes pods/default/web")
    expect(broken(noLoop, writes(1_000, 1_000))).toBeUndefined()
  })
  it("changes to other objects permit more writes", () => {
    const commits = new Commits()
    const changes = (name: string) => writes(200, 100).flatMap((write): ReadonlyArray<Given> =>
      [commits.put(write[0], "pods", podOf(name, name)), write])
    expect(broken(noLoop, changes("other"))).toBeUndefined()
    expect(broken(noLoop, changes("web"))).toContain("nothing else changes")
  })
  it("the cloud controller manager may get twenty Node conflicts per sync, but backs off between syncs", () => {
    const conflicts = (actor: string, count: number) => Array.from({ length: count }, (_, i): ReadonlyArray<Given> => [
      [i * 50, actor, { type: "request.sent", verb: "update", resource: "nodes", key: "n", timeout_ms: 60_000 }, "1.1"],
      [i * 50, actor, { type: "request.answered", code: 409, reason: "Conflict" }, "1.1"]
    ]).flat()
    expect(broken(noLoop, conflicts("cloud-controller-manager/0", 14 * 20))).toBeUndefined()
    expect(broken(noLoop, conflicts("cloud-controller-manager/0", 25 * 20))).toContain("writes nodes/n")
    expect(broken(noLoop, conflicts("controller-manager/0", 4 * 20))).toContain("writes nodes/n")
  })
  it("a user operation resets the count", () => {
    const asks: Given = [1_000, "world", { type: "operation.invoked", operation: {} }]
    const many = writes(50, 10)
    expect(broken(noLoop, [...many, asks, ...many.map(([at_ms, ...rest]): Given => [at_ms + 1_000, ...rest])]))
      .toBeUndefined()
  })
})

it("a preemption victim may be written unconditionally, but only by the scheduler that chose it", () => {
  const chosen: Given = [0, "scheduler/0", { type: "preemption.began", victims: ["u"] }]
  const by = (actor: string) => broken(conditional, [chosen, asked, sent(actor), answered(actor)])
  expect(by("scheduler/0")).toBeUndefined()
  expect(by("kubelet/n")).toContain("without a precondition")
})
