/** A pull of a present image is valid if it was queued while the image was absent. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { pullsByPolicy } from "#properties/kubernetes/container-runtime/pulls.ts"
import { broken, Commits, type Given, podOf } from "#properties/testing/history.ts"
import { manifestOf } from "#properties/testing/kubelet-history.ts"
import type { Always } from "#properties/framework/property.ts"

const image = (at_ms: number, what: string, name: string): Given =>
  [at_ms, "container-runtime/n", { type: `image.${what}` }, name]
const starts = (at_ms: number, component: string): Given =>
  [at_ms, "machine/n", { type: "process.started", process: `${component}/n` }]
/** An earlier kubelet's pull of web completes while job is being pulled. */
const pulledAgain = (at_ms: number, ...between: ReadonlyArray<Given>) => broken(pullsByPolicy as Always, [
  new Commits().put(0, "pods", podOf("p", "u", { nodeName: "n", containers: [{ image: "job" }, { image: "web" }] })),
  [0, "kubelet/n", { type: "podWorker.started" }, "u"],
  image(1_000, "pullBegan", "job"), image(1_100, "pulled", "web"), ...between, image(at_ms, "pullBegan", "web")
])

describe("a pull of an image that is present", () => {
  it("may follow a pull that began while the image was absent, even if another process starts", () => {
    expect(pulledAgain(9_000, starts(3_000, "kube-proxy"), image(9_000, "pulled", "job"))).toBeUndefined()
  })
  it("may follow a pull that a runtime restart interrupted, but only at once", () => {
    expect(pulledAgain(3_500, starts(3_000, "container-runtime"))).toBeUndefined()
    expect(pulledAgain(9_000, starts(3_000, "container-runtime"))).toContain("already present")
  })
  it("is invalid after the queue was empty", () => {
    expect(pulledAgain(11_000, image(9_000, "pulled", "job"))).toContain("already present")
  })
  it("may repeat a failed pull only after the kubelet restarted", () => {
    const failed = [image(9_000, "pulled", "job"), image(9_000, "pullBegan", "web"), image(10_000, "pullFailed", "web")]
    expect(pulledAgain(20_000, starts(3_000, "kubelet"), ...failed)).toBeUndefined()
    expect(pulledAgain(20_000, ...failed)).toContain("already present")
  })
  it("is valid once after the kubelet restarted", () => {
    const restarted = [starts(3_000, "kubelet"), image(9_000, "pulled", "job")]
    expect(pulledAgain(9_000, ...restarted)).toBeUndefined()
    expect(pulledAgain(20_000, ...restarted, image(9_000, "pullBegan", "web"), image(10_000, "pulled", "web")))
      .toContain("already present")
  })
})

describe("the reason for a pull", () => {
  const after = (...lines: ReadonlyArray<Given>) => broken(pullsByPolicy as Always, lines)
  const { started, uid, written } = manifestOf()
  const forgotten: Given = [0, "kubelet/n", { type: "podWorker.forgotten" }, uid]
  const late = image(200_000, "pullBegan", "agent:1")

  it("can be a static pod, for its own image only", () => {
    expect(after(...written, started, late)).toBeUndefined()
    expect(after(...written, started, image(0, "pullBegan", "web"))).toContain("no pod needs it")
  })
  it("can be the image that a pod had when its sync began", () => {
    const commits = new Commits()
    const [before, changed] = ["web:1", "web:2"].map((name) =>
      commits.put(0, "pods", podOf("p", "u", { nodeName: "n", containers: [{ image: name }] })))
    const pulling = (name: string) =>
      after(before!, [0, "kubelet/n", { type: "podWorker.started" }, "u"], changed!, image(5, "pullBegan", name))
    expect(pulling("web:1")).toBeUndefined()
    expect(pulling("web:3")).toContain("no pod needs it")
  })
  it("cannot be a pod whose worker or kubelet is gone, once the last call has timed out", () => {
    expect(after(...written, started, forgotten, late)).toContain("no pod needs it")
    expect(after(...written, started, starts(0, "kubelet"), image(1_000, "pullBegan", "agent:1"))).toBeUndefined()
    expect(after(...written, started, starts(0, "kubelet"), late)).toContain("no pod needs it")
  })
  it("can be such a pod for as much longer as the runtime was paused", () => {
    const runtime = (at_ms: number, what: string): Given =>
      [at_ms, "machine/n", { type: `process.${what}`, process: "container-runtime/n" }]
    expect(after(...written, started, runtime(0, "paused"), forgotten, runtime(199_000, "resumed"), late))
      .toBeUndefined()
  })
})
