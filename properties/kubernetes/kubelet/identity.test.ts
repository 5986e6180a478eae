/** No exemption lets a container start once its kubelet has observed the pod's end. Exemptions apply to one uid. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { identity } from "#properties/kubernetes/kubelet/identity.ts"
import { starts } from "#properties/kubernetes/kubelet/starts.ts"
import { status } from "#properties/kubernetes/kubelet/status.ts"

const noStart = named(starts, "kubelet.no-start-in-terminal-pod")
const bound = { nodeName: "n" }
const started: Given = [0, "machine/n", { type: "process.started", process: "kubelet/n" }]
const container = (at_ms: number, type: string, podUid = "u", id = "c"): Given => [at_ms, "container-runtime/n",
  { type: `container.${type}`, podUid, namespace: "default", pod: "web", name: "main", program: {} }, id]
const failed = podOf("web", "u", bound, { phase: "Failed",
  conditions: [{ type: "DisruptionTarget", status: "True", reason: "DeletionByPodGC" }] })

describe("a kubelet that has observed a terminal phase", () => {
  const history = (shown_ms: number, ...then: ReadonlyArray<Given>): ReadonlyArray<Given> => {
    const commits = new Commits()
    const lines = [started, commits.put(0, "pods", podOf("web", "u", bound)), commits.put(1_000, "pods", failed)]
    return [...lines, [0, "kubelet/n", { type: "reflector.listed", resource: "pods", resourceVersion: 2 }, "pods?n"],
      [shown_ms, "kubelet/n", { type: "reflector.reported", resource: "pods", resourceVersion: 3 }, "pods?n"], ...then]
  }
  it("starts no container, although pod GC's mark exempts the running ones", () => {
    const start = [container(130_000, "created"), container(130_000, "started")]
    expect(broken(noStart, history(5_000, ...start))).toContain(`"ending"`)
    expect(broken(noStart, history(20_000, ...start))).toBeUndefined()
  })
  it("gets no allowance for in-flight calls after a restart", () => {
    const again: ReadonlyArray<Given> = [[6_000, "machine/n", { type: "process.started", process: "kubelet/n" }],
      [7_000, "kubelet/n", { type: "reflector.listed", resource: "pods", resourceVersion: 3 }, "pods?n"]]
    const start = [container(7_001, "created"), container(7_001, "started")]
    expect(broken(noStart, history(5_000, ...again, ...start))).toContain(`"ending"`)
  })
  it("creates no sandbox either", () => {
    const sandbox = (at_ms: number): Given => [at_ms, "container-runtime/n",
      { type: "sandbox.created", podUid: "u", namespace: "default", pod: "web", ip: "10.0.0.2" }, "s"]
    expect(broken(noStart, history(5_000, sandbox(219_000)))).toContain(`"ending"`)
    expect(broken(noStart, history(5_000, sandbox(5_100)))).toBeUndefined()
  })
})

describe("an exemption", () => {
  const forces: Given = [2_000, "api-server/0", { type: "write.requested", agent: "kubectl", verb: "delete", uid: "",
    resource: "pods", key: "/registry/pods/default/web", expected: 0, grace: 0 }, "1/1"]
  const done: Given = [2_000, "api-server/0", { type: "write.done", uid: "u", revision: 3, removed: true }, "1/1"]
  const gone = named(identity,
    "kubelet.removal-after-terminal-status")
  const one = named(identity, "kubelet.no-namesake-running")

  it("applies to the force-deleted pod, not to its successor", () => {
    const commits = new Commits()
    const [first, second] = [podOf("web", "u", bound), podOf("web", "v", bound)]
    const lines = [commits.put(0, "pods", first), container(1, "started"), forces, commits.drop(2_000, "pods", first),
      done, commits.put(3_000, "pods", second)]
    expect(broken(gone, lines)).toBeUndefined()
    expect(broken(one, lines)).toBeUndefined()
    const third = [container(3_001, "started", "v", "d"), commits.drop(4_000, "pods", second)]
    expect(broken(gone, [...lines, ...third])).toContain("(v) was removed but still runs")
    expect(broken(one, [...lines, ...third, commits.put(5_000, "pods", podOf("web", "w", bound))]))
      .toContain("v runs on n while w exists")
  })
  it("requires that pod GC marked or deleted the pod; a missing Node is not enough", () => {
    const stopped = named(status, "kubelet.terminal-pod-not-running")
    const commits = new Commits()
    const lines = [commits.put(0, "pods", podOf("web", "u", bound)), container(1, "started")]
    const ended = commits.put(2_000, "pods", podOf("web", "u", bound, { phase: "Failed" }))
    expect(broken(stopped, [...lines, ended])).toContain("is Failed but still runs on n")
    expect(broken(stopped, [...lines, new Commits().put(0, "pods", podOf("web", "u", bound)),
      new Commits().put(2_000, "pods", failed)].slice(0, 3))).toBeUndefined()
  })
})
