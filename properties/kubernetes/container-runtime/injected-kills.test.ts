/** Which containers an injected kill exempts. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/container-runtime.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"
import { ofMachine, ofRuntime } from "#properties/testing/kubelet-history.ts"

const killedAfter = (...lines: ReadonlyArray<Given>) =>
  broken(named(properties, "container-runtime.sigkill-after-grace-period"),
    [...lines, ofRuntime("container.exited", "a", { reason: "killed" }, 9_000)])
const made = (at_ms: number): Given => ofRuntime("container.created", "a", {}, at_ms)
const kills: Given = [1_000, "world", { type: "fault.injected", fault: { type: "containers.kill", machine: "n" } }]
const runtime = (what: string, at_ms: number): Given =>
  ofMachine(`process.${what}`, { process: "container-runtime/n" }, at_ms)

describe("a container may be killed without a stop request", () => {
  it("only if it existed when the kill was injected", () => {
    expect(killedAfter(made(0), kills)).toBeUndefined()
    expect(killedAfter(kills, made(2_000))).toContain("without a stop request")
  })
  it("or if it existed when the runtime resumed from a pause during which the kill was injected", () => {
    expect(killedAfter(runtime("paused", 0), kills, runtime("resumed", 2_000), made(2_000))).toBeUndefined()
    expect(killedAfter(kills, runtime("paused", 1_500), runtime("resumed", 2_000), made(2_000)))
      .toContain("without a stop request")
  })
})
