/** A kubelet's events, checked against its informer, the manifests and the committed pods. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"
import { kubeletStarts, listed, manifestOf, ofKubelet } from "#properties/testing/kubelet-history.ts"
import { order } from "#properties/kubelet/order.ts"

describe("a kubelet reports", () => {
  it("that it has synced only after its own informer has listed pods", () => {
    const promise = named(order,
      "kubelet.no-work-before-pod-list")
    const synced = ofKubelet("kubelet.synced", "n")
    expect(broken(promise, [listed("pods", 1), synced])).toBeUndefined()
    expect(broken(promise, [listed("nodes", 1), synced])).toContain("before it listed")
    expect(broken(promise, [listed("pods", 1), kubeletStarts(), synced])).toContain("before it listed")
  })
  it("that a pod is static only if its manifest was written", () => {
    const promise = named(order, "kubelet.works-only-on-bound-pods")
    const { started, written } = manifestOf()
    expect(broken(promise, [...written, started])).toBeUndefined()
    expect(broken(promise, [...manifestOf({ image: "agent:2" }).written, started])).toContain("was not preceded by")
  })
  it("that the phase was already terminal only if it was", () => {
    const promise = named(order, "kubelet.posted-status-committed")
    const after = (phase: string) => {
      const commits = new Commits()
      const put = (one: string) => commits.put(0, "pods", podOf("p", "u", {}, { phase: one }))
      return broken(promise, [put(phase), put("Failed"),
        ofKubelet("podStatus.posted", "u", { phase: "Failed", shown: "Failed", ready: false, revision: 3 })])
    }
    expect(after("Failed")).toBeUndefined()
    expect(after("Running")).toContain("no earlier version")
  })
})
