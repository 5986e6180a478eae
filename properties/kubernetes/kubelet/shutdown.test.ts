/** A kubelet's graceful shutdown, checked against its machine's shutdown. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { broken, type Given, named } from "#properties/testing/history.ts"
import { kubeletStarts, manifestOf, ofKubelet, ofMachine, ofRuntime } from "#properties/testing/kubelet-history.ts"
import { shutdown } from "#properties/kubernetes/kubelet/shutdown.ts"

const began = ofKubelet("shutdown.began", "n")
const advanced = (grace_s: number): Given => ofKubelet("shutdown.advanced", "n", { priority: 0, grace_s, pods: ["u"] })

describe("a kubelet's shutdown", () => {
  const after = (...lines: ReadonlyArray<Given>) =>
    broken(named(shutdown, "kubelet.shutdown-follows-machine"), [kubeletStarts(), ...lines])
  const goesDown = ofMachine("machine.shutdownBegan")
  const process = (what: string): Given => ofMachine(`process.${what}`, { process: "kubelet/n" })
  const synced = ofKubelet("kubelet.synced", "n")

  it("begins only if its machine is shutting down in the current boot", () => {
    expect(after(goesDown, began)).toBeUndefined()
    expect(after(began)).toContain("machine is not shutting down")
    expect(after(goesDown, ofMachine("machine.reset"), kubeletStarts(), began))
      .toContain("machine is not shutting down")
  })
  it("is required of a kubelet that has synced and is running", () => {
    expect(after(synced, goesDown, process("stopped"))).toContain("without a graceful shutdown")
    expect(after(synced, goesDown, began, process("stopped"))).toBeUndefined()
    expect(after(goesDown, synced, process("stopped"))).toBeUndefined()
    expect(after(synced, process("paused"), goesDown, process("resumed"), process("stopped"))).toBeUndefined()
    expect(after(synced, process("terminating"), goesDown, process("stopped"))).toBeUndefined()
  })
  it("uses the configured grace period", () => {
    const property = named(shutdown, "kubelet.shutdown-waits-for-pods")
    expect(broken(property, [began, advanced(20)])).toBeUndefined()
    expect(broken(property, [began, advanced(0)])).toContain("not a configured period")
  })
  it("of a real kubelet may time a group from the end of the one before, but from no earlier time", () => {
    const real: Given = [0, "world", { type: "run.started", workers: [], replaced: "kubelet" }]
    const allowedAt = (at_ms: number, ...lines: ReadonlyArray<Given>) =>
      broken(named(shutdown, "kubelet.shutdown-waits-for-pods"),
        [...lines, ofKubelet("shutdown.allowed", "n", {}, at_ms)])
    const group = (at_ms: number, uid: string, priority: number, grace_s: number): ReadonlyArray<Given> => [
      ofKubelet("podWorker.started", uid, {}, at_ms),
      ofKubelet("shutdown.advanced", "n", { priority, grace_s, pods: [uid] }, at_ms)
    ]
    const first = [began, ...group(4_000, "low", 0, 20)]
    expect(allowedAt(20_000, real, ...first)).toBeUndefined()
    expect(allowedAt(19_000, real, ...first)).toContain("pod low")
    expect(allowedAt(20_000, ...first)).toContain("pod low")

    const timedOut = [real, ...first, ...group(23_000, "high", 1_000, 10)]
    expect(allowedAt(30_000, ...timedOut)).toBeUndefined()
    expect(allowedAt(29_000, ...timedOut)).toContain("before the grace period")

    const stopped = [real, ...first, ofRuntime("container.created", "c", { podUid: "low" }, 4_000),
      ofRuntime("container.exited", "c", { podUid: "low" }, 6_000), ofKubelet("podWorker.terminated", "low", {}, 6_000),
      ...group(9_000, "high", 1_000, 10)]
    expect(allowedAt(16_000, ...stopped)).toBeUndefined()
    expect(allowedAt(15_000, ...stopped)).toContain("pod high")
  })
  it("may wait for a rejected static pod only if a real kubelet was admitting it", () => {
    const property = named(shutdown, "kubelet.shutdown-prompt-and-complete")
    const real: Given = [0, "world", { type: "run.started", workers: [], replaced: "kubelet" }]
    const { refused, written } = manifestOf()
    const rejected = refused("NodeAffinity")
    const allowedAt = (at_ms: number, ...lines: ReadonlyArray<Given>) =>
      broken(property, [...lines, ofKubelet("shutdown.allowed", "n", {}, at_ms)])
    expect(allowedAt(10_001, real, ...written, began, rejected)).toBeUndefined()
    expect(allowedAt(5_000, real, ...written, began, rejected)).toContain("continued its shutdown")
    expect(allowedAt(10_001, real, ...written, rejected, began)).toContain("continued its shutdown")
    expect(allowedAt(10_001, real, began, ...written, rejected)).toContain("continued its shutdown")
    expect(allowedAt(10_001, ...written, began, rejected)).toContain("continued its shutdown")
  })
  it("must also terminate the pods that an earlier kubelet began to terminate", () => {
    const property = named(shutdown, "kubelet.shutdown-prompt-and-complete")
    const first = [ofKubelet("podWorker.started", "u"), began, advanced(20)]
    const allowed = ofKubelet("shutdown.allowed", "n")
    expect(broken(property, [...first, allowed])).toBeUndefined()
    expect(broken(property, [...first, kubeletStarts(), ...first.slice(0, 2), allowed]))
      .toContain("never terminated pod u")
  })
})
