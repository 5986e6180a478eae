/** Which pods justify an image pull before any fault, and for how long. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, podOf } from "#properties/testing/history.ts"
import { manifestOf, ofKubelet, ofRuntime } from "#properties/testing/kubelet-history.ts"
import { imageWaits } from "#properties/kubernetes/kubelet/image-waits.ts"
import type { Always } from "#properties/framework/property.ts"

const after = (...lines: ReadonlyArray<Given>) => broken(imageWaits[0] as Always, lines)
const image = (what: string, name: string, at_ms = 0): Given => ofRuntime(`image.${what}`, name, {}, at_ms)
const wanting = (uid: string, imagePullPolicy: string) =>
  podOf(uid, uid, { nodeName: "n", containers: [{ name: "c", image: "web", imagePullPolicy }] })

describe("before any fault", () => {
  it("a static pod justifies pulls of its own image until its worker is removed", () => {
    const { started, uid, written } = manifestOf()
    expect(after(...written, started, image("pullBegan", "agent:1"))).toBeUndefined()
    expect(after(...written, started, image("pullBegan", "web"))).toContain("no pod needs")
    expect(after(...written, started, ofKubelet("podWorker.forgotten", uid), image("pullBegan", "agent:1", 9_000)))
      .toContain("no pod needs")
  })
  it("an image that is present is pulled only while a pod has imagePullPolicy Always", () => {
    const commits = new Commits()
    const each = wanting("u", "Always")
    const lines = [commits.put(0, "pods", each), commits.put(0, "pods", wanting("v", "IfNotPresent")),
      image("pulled", "web"), commits.drop(0, "pods", each)]
    expect(after(...lines, image("pullBegan", "web", 1_000))).toBeUndefined()
    expect(after(...lines, image("pullBegan", "web", 9_000))).toContain("already present")
  })
  it("a kubelet reports one failed pull for each failure in the runtime", () => {
    const says = (at_ms: number): Given =>
      ofKubelet("containerStatus.pullFailed", "u/c", { image: "web", delay_ms: 10_000 }, at_ms)
    expect(after(image("pullFailed", "web"), says(0))).toBeUndefined()
    expect(after(says(0))).toContain("its runtime reported none")
    expect(after(image("pullFailed", "web"), says(0), says(10_000))).toContain("its runtime reported none")
  })
})
