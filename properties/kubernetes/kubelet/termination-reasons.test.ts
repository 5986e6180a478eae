/** The reasons that a kubelet gives for terminating a pod. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import {
  kubeletStarts, listed, manifestOf, ofKubelet, ofMachine, ofRuntime
} from "#properties/testing/kubelet-history.ts"
import { terminationReasons } from "#properties/kubernetes/kubelet/termination-reasons.ts"

const property = named(terminationReasons, "kubelet.termination-reason-correct")
const stops = (reason: string, uid: string, ...before: ReadonlyArray<Given>) =>
  broken(property, [...before, ofKubelet("podWorker.terminating", uid, { reason, grace_s: 30 })])
const bound = (spec: object = {}, status: object = {}): Given => new Commits().put(0, "pods",
  podOf("web", "u", { nodeName: "n", containers: [{ name: "a" }, { name: "b" }], ...spec }, status))
const started = ofKubelet("podWorker.started", "u")
const made = (name: string): Given => ofRuntime("container.created", name, { podUid: "u", name, sandbox: "s" })
const sandbox = ofRuntime("sandbox.created", "s", { podUid: "u" })
const ended = (name: string, exitCode: number): ReadonlyArray<Given> =>
  [made(name), ofRuntime("container.exited", name, { podUid: "u", exitCode })]
const violation = "which does not apply"

describe("a pod that is terminated as finished", () => {
  const after = (restartPolicy: string, ...lines: ReadonlyArray<Given>) =>
    stops("finished", "u", bound({ restartPolicy, initContainers: [{ name: "init" }] }), started, ...lines)
  it("has no container left to restart under its restart policy", () => {
    expect(after("Always", ...ended("a", 0), ...ended("b", 0))).toContain(violation)
    expect(after("OnFailure", ...ended("a", 0), ...ended("b", 0))).toBeUndefined()
    expect(after("OnFailure", ...ended("a", 0), ...ended("b", 1))).toContain(violation)
    expect(after("Never", ...ended("a", 0), ...ended("b", 1))).toBeUndefined()
    expect(after("Never", ...ended("a", 0), made("b"))).toContain(violation)
  })
  it("has restartPolicy Never, and its initialization failed or was interrupted", () => {
    expect(after("Never", ...ended("init", 1))).toBeUndefined()
    expect(after("Never", ...ended("init", 0))).toContain(violation)
    expect(after("Never", sandbox, made("init"), ofMachine("machine.powerLost"))).toBeUndefined()
    expect(after("Never", sandbox, ofMachine("machine.powerLost"))).toContain(violation)
  })
  it("has a terminal phase, or was never admitted by this kubelet", () => {
    expect(stops("finished", "u", bound({}, { phase: "Failed" }), started)).toBeUndefined()
    expect(stops("finished", "u", bound(), started, kubeletStarts())).toBeUndefined()
  })
})

describe("a pod that is terminated as an orphan", () => {
  it("was bound after its kubelet's list, and has no worker", () => {
    expect(stops("orphan", "u", bound(), listed("pods", 1))).toBeUndefined()
    expect(stops("orphan", "u", bound(), listed("pods", 2))).toContain(violation)
    expect(stops("orphan", "u", bound())).toContain(violation)
    expect(stops("orphan", "u", bound(), listed("pods", 1), started)).toContain(violation)
  })
  it("has not had a manifest since before its kubelet started, regardless of faults", () => {
    const { removed, uid, written } = manifestOf()
    const fault: Given = [0, "world", { type: "fault.injected", fault: { type: "network.partition" } }]
    expect(stops("orphan", uid, fault, ...written, kubeletStarts())).toContain(violation)
    expect(stops("orphan", uid, ...written, ...removed, kubeletStarts())).toBeUndefined()
    expect(stops("orphan", uid, ...written, ...removed, kubeletStarts(), ...written)).toBeUndefined()
  })
})

describe("a pod that is terminated", () => {
  it("as removed had its manifest removed while that kubelet ran", () => {
    const { removed, started: begun, uid, written } = manifestOf()
    expect(stops("removed", uid, kubeletStarts(), ...written, begun)).toContain(violation)
    expect(stops("removed", uid, kubeletStarts(), ...written, begun, ...removed, ...written)).toBeUndefined()
    expect(stops("removed", uid, ...written, ...removed, ...written, kubeletStarts(), begun)).toContain(violation)
  })
  it("as evicted was chosen by that kubelet, not by an earlier one", () => {
    const chosen = ofKubelet("shortage.evicted", "n/memory", { podUid: "u" })
    expect(stops("evicted", "u", bound(), started, chosen)).toBeUndefined()
    expect(stops("evicted", "u", bound(), started, chosen, kubeletStarts(), started)).toContain(violation)
  })
})
