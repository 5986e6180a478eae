/** A grace period counts from when the kubelet observes the deletion, restarts with the kubelet, and can shrink. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { graces } from "#properties/kubernetes/kubelet/graces.ts"

const property = named(graces, "kubelet.grace-period-enforced")
const shortened = named(graces, "kubelet.shortened-grace-period-enforced")
const terminating = (seconds: number) => podOf("web", "u", { nodeName: "n" }, {},
  { deletionTimestamp: "2026-01-01T00:01:00Z", deletionGracePeriodSeconds: seconds })
const machine = (at_ms: number, type: string, process: string): Given => [at_ms, "machine/n", { type, process }]
const runtime = (at_ms: number, type: string): Given => [at_ms, "container-runtime/n", { type: `container.${type}`,
  podUid: "u", namespace: "default", pod: "web", name: "c", program: { kind: "stubborn" } }, "c1"]
const shown = (at_ms: number, resourceVersion: number): Given => [at_ms, "kubelet/n",
  { type: "reflector.reported", resource: "pods", resourceVersion }, "pods?spec.nodeName=n"]

const history = (...then: ReadonlyArray<Given>) => {
  const commits = new Commits()
  return [machine(0, "process.started", "kubelet/n"), commits.put(0, "pods", podOf("web", "u", { nodeName: "n" })),
    runtime(1, "started"), commits.put(1_000, "pods", terminating(30)), shown(5_000, 3), ...then]
}
const tick = (at_ms: number): Given => new Commits().put(at_ms, "leases", podOf("l", "l"))

describe("a pod's grace period", () => {
  it("expires", () => {
    expect(broken(property, history(tick(44_000)))).toBeUndefined()
    expect(broken(property, history(tick(46_000)))).toContain("u still runs on n")
    expect(broken(property, history(runtime(36_000, "exited"), tick(46_000)))).toBeUndefined()
  })
  it("expires sooner when it is shortened, but only in the simulator", () => {
    const commits = new Commits()
    const lines = [machine(0, "process.started", "kubelet/n"), commits.put(0, "pods", podOf("web", "u",
      { nodeName: "n" })), runtime(1, "started"), commits.put(1_000, "pods", terminating(30)), shown(5_000, 3),
    commits.put(6_000, "pods", terminating(1)), shown(10_000, 4)]
    expect(broken(shortened, [...lines, tick(21_000)])).toBeUndefined()
    expect(broken(shortened, [...lines, tick(23_000)])).toContain("grace period of 2000 ms")
    expect(broken(property, [...lines, tick(44_000)])).toBeUndefined()
    expect(broken(property, [...lines, tick(46_000)])).toContain("grace period of 30000 ms")
  })
  it("begins after a stop that was in progress", () => {
    const commits = new Commits()
    const [, actor, event, id] = runtime(0, "stopping")
    const lines: Array<Given> = [machine(0, "process.started", "kubelet/n"),
      commits.put(0, "pods", podOf("web", "u", { nodeName: "n" })), runtime(1, "created"), runtime(1, "started"),
      [1_000, actor, { ...event, grace_ms: 30_000 }, id], commits.put(2_000, "pods", terminating(2)), shown(2_000, 3)]
    expect(broken(property, [...lines, tick(42_000)])).toBeUndefined()
    expect(broken(property, [...lines, tick(44_000)])).toContain("still runs")
    expect(broken(shortened, [...lines, tick(42_000)])).toBeUndefined()
    expect(broken(shortened, [...lines, tick(44_000)])).toContain("still runs")
  })
  it("begins after a stop that the kubelet had decided on for another reason", () => {
    const [, actor, event, id] = runtime(0, "stopping")
    const after = (at_ms, reason) => {
      const commits = new Commits()
      return broken(property, [machine(0, "process.started", "kubelet/n"),
        commits.put(0, "pods", podOf("web", "u", { nodeName: "n" })), runtime(1, "created"), runtime(1, "started"),
        commits.put(2_000, "pods", terminating(2)), shown(2_000, 3),
        [at_ms, "kubelet/n", { type: "podWorker.terminating", reason, grace_s: 30 }, "u"],
        [at_ms, actor, { ...event, grace_ms: 30_000 }, id], tick(30_000)])
    }
    expect(after(3_000, "finished")).toBeUndefined()
    expect(after(3_000, "deleted")).toContain("still runs")
    expect(after(5_000, "finished")).toContain("still runs")
  })
  it("starts again after a kubelet restart, and still expires", () => {
    const again = [machine(20_000, "process.crashed", "kubelet/n"), machine(25_000, "process.started", "kubelet/n"),
      shown(26_000, 3)]
    expect(broken(property, history(...again, tick(60_000)))).toBeUndefined()
    expect(broken(property, history(...again, tick(67_000)))).toContain("began at 26000 ms")
  })
  it("is suspended while the runtime is paused, and then starts again", () => {
    const frozen = [machine(20_000, "process.paused", "container-runtime/n"), tick(300_000)]
    expect(broken(property, history(...frozen))).toBeUndefined()
    const resumed = machine(300_000, "process.resumed", "container-runtime/n")
    expect(broken(property, history(...frozen, resumed, tick(400_000)))).toBeUndefined()
    expect(broken(property, history(...frozen, resumed, tick(520_000)))).toContain("still runs")
  })
})
