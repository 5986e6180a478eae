/** Kubelet exemptions end with the manifest, kubelet process, boot or fault that caused them. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { containerOf } from "#model/objects/programs.ts"
import { broken, Commits, type Given, lined, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { History } from "#properties/framework/history.ts"
import { properties } from "#properties/kubernetes/kubelet.ts"
import { kubeletStarts, manifestOf, ofKubelet, ofMachine, ofRuntime } from "#properties/testing/kubelet-history.ts"
import type { Eventually } from "#properties/framework/property.ts"
import { messageIn } from "#properties/framework/property/violation.ts"

const starts = (id: string, podUid: string, name = "c", at_ms = 0): Given =>
  ofRuntime("container.started", id, { podUid, name, namespace: "default", pod: podUid }, at_ms)

describe("a replaced disk", () => {
  const property = named(properties, "kubelet.restart-count-monotonic")
  const replaced = ofMachine("machine.diskReplaced")
  const counting = () => {
    const commits = new Commits()
    return (restartCount: number, containerID?: string): Given => commits.put(0, "pods", podOf("p", "u",
      { nodeName: "n", containers: [{ name: "c" }] },
      { containerStatuses: [{ name: "c", restartCount, containerID }] }))
  }
  it("lets an existing pod's restartCount decrease until a run on the new disk is reported", () => {
    const count = counting()
    const created = ofRuntime("container.created", "new", { podUid: "u", program: {} })
    const lines = [count(5, "old"), replaced, count(2), created, starts("new", "u"), count(1, "new")]
    expect(broken(property, lines)).toBeUndefined()
    expect(broken(property, [...lines, count(0, "new")])).toContain("from 1 to 0")
  })
  it("does not exempt a pod created later", () => {
    const count = counting()
    expect(broken(property, [replaced, count(5), count(2)])).toContain("from 5 to 2")
  })
})

describe("a rejection", () => {
  it("exempts a static pod only for that manifest and that kubelet process", () => {
    const name = "kubelet.static-pods-converge"
    const atRest = (...given: ReadonlyArray<Given>) => {
      const history = new History()
      const { holds } = (properties.find((one) => one.id === name) as Eventually).make(history)
      for (const one of lined([new Commits().put(0, "nodes", nodeOf("n")), ...given])) history.onEvent(one)
      return messageIn(holds()) ?? holds()
    }
    const { refused, written } = manifestOf()
    const lines = [...written, refused("OutOfcpu")]
    expect(atRest(...lines)).toBe(0)
    expect(atRest(...lines, kubeletStarts())).toContain("does not run static pod agent-n")
    expect(atRest(...lines, ...manifestOf({ image: "agent:2" }).written)).toContain("does not run static pod agent-n")
  })
  it("excludes a pod from the node's usage until a kubelet admits it", () => {
    const property = named(properties, "kubelet.running-pods-fit")
    const commits = new Commits()
    const lines = [commits.put(0, "nodes", nodeOf("n", "True", {}, { allocatable: { cpu: "1", pods: "9" } })),
      commits.put(0, "pods", podOf("p", "u", { containers: [{ name: "c", resources: { requests: { cpu: "2" } } }] })),
      ofKubelet("podWorker.rejected", "u")]
    expect(broken(property, [...lines, starts("a", "u")])).toBeUndefined()
    expect(broken(property, [...lines, ofKubelet("podWorker.started", "u"), starts("a", "u")])).toContain("of cpu")
  })
})

it("an admitted pod keeps an extended resource that a user takes from its node", () => {
  const commits = new Commits()
  const offers = (slots: string): Given =>
    commits.put(0, "nodes", nodeOf("n", "True", {}, { allocatable: { "example.com/slot": slots, pods: "9" } }))
  const containers = [{ name: "c", resources: { requests: { "example.com/slot": "2" } } }]
  const [pod, enough, lowered] = [commits.put(0, "pods", podOf("p", "u", { containers })), offers("2"), offers("1")]
  const admitted = ofKubelet("podWorker.started", "u")
  const property = named(properties, "kubelet.running-pods-fit")
  expect(broken(property, [pod, enough, admitted, lowered, starts("a", "u")])).toBeUndefined()
  expect(broken(property, [pod, enough, lowered, admitted, starts("a", "u")])).toContain("at most 1")
})

describe("a pod's initialization", () => {
  it("survives a kubelet restart, but not a reboot", () => {
    const property = named(properties, "kubelet.initialized-before-main-containers")
    const pod = podOf("p", "u", { initContainers: [{ name: "init" }], containers: [{ name: "c" }] })
    const lines = [new Commits().put(0, "pods", pod), ofKubelet("initialisation.advanced", "u", {}, 0, "initialised")]
    expect(broken(property, [...lines, kubeletStarts(), starts("a", "u")])).toBeUndefined()
    expect(broken(property, [...lines, ofMachine("machine.reset"), starts("a", "u")]))
      .toContain("before the kubelet finished initializing")
  })
})

describe("a container may be stopped without a failed probe", () => {
  const property = named(properties,
    "kubelet.probe-kill-justified")
  const program = { kind: "server", stop_ms: 1, sickAfter_ms: 20_000 } as const

  it("by an earlier kubelet that terminated its pod, if that kubelet knew the container", () => {
    const pod = new Commits().put(0, "pods", podOf("p", "u", { containers: [{ name: "c", ...containerOf(program) }] }))
    const stopped = (...lines: ReadonlyArray<Given>) => broken(property, [pod, ...lines,
      ofRuntime("container.stopping", "a", { podUid: "u" }),
      ofRuntime("container.exited", "a", { podUid: "u", finished_ms: 1 }, 1)])
    const run = [ofRuntime("container.created", "a", { podUid: "u", name: "c", program }), starts("a", "u")]
    const terminating = ofKubelet("podWorker.terminating", "u")
    const next = [kubeletStarts(), ofKubelet("podWorker.started", "u")]
    expect(stopped(...run, terminating, ...next)).toBeUndefined()
    expect(stopped(terminating, ...next, ...run)).toContain("has needsRestart, or")
    expect(stopped(terminating, ...next, ...run, terminating)).toBeUndefined()
  })
  it("for a late postStart hook, if the runtime was slow during that run", () => {
    const lifecycle = { postStart: { exec: { command: ["get", "/"] } } }
    const container = { name: "c", ...containerOf(program), lifecycle }
    const fault = { id: 1, type: "runtime.slow", machine: "n", latency_ms: 15_000 }
    const stoppedAfter = (at_ms: number) => broken(property, [
      new Commits().put(0, "pods", podOf("p", "u", { containers: [container] })),
      [0, "world", { type: "fault.injected", fault }], [1_000, "world", { type: "fault.ended", fault }],
      ofRuntime("container.created", "a", { podUid: "u", name: "c", program }, at_ms), starts("a", "u", "c", at_ms),
      ofRuntime("container.stopping", "a", { podUid: "u" }, at_ms + 21_000),
      ofRuntime("container.exited", "a", { podUid: "u", finished_ms: at_ms + 22_000 }, at_ms + 22_000)
    ])
    expect(stoppedAfter(2_000)).toBeUndefined()
    expect(stoppedAfter(100_000)).toContain("has needsRestart, or")
  })
  it("for a postStart hook that a runtime crash interrupted, however many crashes follow", () => {
    const lifecycle = { postStart: { exec: { command: ["sleep", "3"] } } }
    const container = { name: "c", ...containerOf(program), lifecycle }
    const stoppedAfter = (...crashes_ms: ReadonlyArray<number>) => broken(property, [
      new Commits().put(0, "pods", podOf("p", "u", { containers: [container] })),
      ofRuntime("container.created", "a", { podUid: "u", name: "c", program }), starts("a", "u"),
      ...crashes_ms.map((at_ms): Given =>
        [at_ms, "machine/n", { type: "process.crashed", process: "container-runtime/n" }]),
      ofRuntime("container.stopping", "a", { podUid: "u" }, 25_000),
      ofRuntime("container.exited", "a", { podUid: "u", finished_ms: 26_000 }, 26_000)
    ])
    expect(stoppedAfter(1_000, 11_000)).toBeUndefined()
    expect(stoppedAfter(11_000)).toContain("has needsRestart, or")
  })
})

describe("a pod evicted for resource pressure", () => {
  it("is terminated promptly", () => {
    const property = named(properties,
      "kubelet.pressure-relieved")
    const lines = [ofKubelet("kubelet.synced", "n"), ofKubelet("podWorker.started", "u"),
      ofKubelet("shortage.evicted", "n/pid", { podUid: "u" }, 0, "short")]
    const later = ofKubelet("podWorker.started", "v", {}, 9_000)
    expect(broken(property, [...lines, ofKubelet("podWorker.terminating", "u"), later])).toBeUndefined()
    expect(broken(property, [...lines, later])).toContain("has not begun terminating")
  })
})
