/** Who may be the reason for a pull while nothing is wrong, and for how long; on lines made by hand. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, podOf } from "#properties/hand-made.ts"
import { manifestOf, ofKubelet, ofRuntime } from "#properties/kubelet/hand-made.ts"
import { imageWaits } from "#properties/kubelet/image-waits.ts"
import type { Always } from "#properties/property.ts"

const after = (...lines: ReadonlyArray<Given>) => broken(imageWaits[0] as Always, lines)
const image = (what: string, name: string, at_ms = 0): Given => ofRuntime(`image.${what}`, name, {}, at_ms)
const wanting = (uid: string, imagePullPolicy: string) =>
  podOf(uid, uid, { nodeName: "n", containers: [{ name: "c", image: "web", imagePullPolicy }] })

describe("while nothing is wrong", () => {
  it("a static pod is the reason for pulls of its own image, until it is forgotten", () => {
    const { started, uid, written } = manifestOf()
    expect(after(...written, started, image("pullBegan", "agent:1"))).toBeUndefined()
    expect(after(...written, started, image("pullBegan", "web"))).toContain("nobody wants")
    expect(after(...written, started, ofKubelet("podWorker.forgotten", uid), image("pullBegan", "agent:1", 9_000)))
      .toContain("nobody wants")
  })
  it("what is present is pulled only while somebody wants it each time", () => {
    const commits = new Commits()
    const each = wanting("u", "Always")
    const lines = [commits.put(0, "pods", each), commits.put(0, "pods", wanting("v", "IfNotPresent")),
      image("pulled", "web"), commits.drop(0, "pods", each)]
    expect(after(...lines, image("pullBegan", "web", 1_000))).toBeUndefined()
    expect(after(...lines, image("pullBegan", "web", 9_000))).toContain("which it has")
  })
  it("a kubelet says that a pull has failed once for each time that its runtime did", () => {
    const says = (at_ms: number): Given =>
      ofKubelet("containerStatus.pullFailed", "u/c", { image: "web", delay_ms: 10_000 }, at_ms)
    expect(after(image("pullFailed", "web"), says(0))).toBeUndefined()
    expect(after(says(0))).toContain("its runtime does not")
    expect(after(image("pullFailed", "web"), says(0), says(10_000))).toContain("its runtime does not")
  })
})
