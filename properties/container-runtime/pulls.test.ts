/** A pull of what is present, on lines made by hand: it may have waited in the kubelet's queue since it was not. */
import { describe, expect, it } from "vitest"
import { pullsByPolicy } from "#properties/container-runtime/pulls.ts"
import { broken, Commits, type Given, podOf } from "#properties/hand-made.ts"
import type { Always } from "#properties/property.ts"

const image = (at_ms: number, what: string, name: string): Given =>
  [at_ms, "container-runtime/n", { type: `image.${what}` }, name]
const starts = (at_ms: number, component: string): Given =>
  [at_ms, "machine/n", { type: "process.started", process: `${component}/n` }]
/** The pull of an earlier kubelet brings web while job is pulled. */
const pulledAgain = (at_ms: number, ...between: ReadonlyArray<Given>) => broken(pullsByPolicy as Always, [
  new Commits().put(0, "pods", podOf("p", "u", { nodeName: "n", containers: [{ image: "job" }, { image: "web" }] })),
  [0, "kubelet/n", { type: "podWorker.started" }, "u"],
  image(1_000, "pullBegan", "job"), image(1_100, "pulled", "web"), ...between, image(at_ms, "pullBegan", "web")
])

describe("a pull of an image that is present", () => {
  it("may follow one that began before it was, whoever else starts on the machine", () => {
    expect(pulledAgain(9_000, starts(3_000, "kube-proxy"), image(9_000, "pulled", "job"))).toBeUndefined()
  })
  it("may follow at once one that a runtime took with it, and not later", () => {
    expect(pulledAgain(3_500, starts(3_000, "container-runtime"))).toBeUndefined()
    expect(pulledAgain(9_000, starts(3_000, "container-runtime"))).toContain("where it is present")
  })
  it("may not when the queue has stood empty, or has gone with its kubelet", () => {
    expect(pulledAgain(11_000, image(9_000, "pulled", "job"))).toContain("where it is present")
    expect(pulledAgain(9_000, starts(3_000, "kubelet"), image(9_000, "pulled", "job"))).toContain("where it is present")
  })
})
