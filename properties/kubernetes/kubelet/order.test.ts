/** A kubelet's events, checked against its informer, the manifests and the committed pods. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"
import { kubeletStarts, listed, manifestOf, ofKubelet } from "#properties/testing/kubelet-history.ts"
import { order } from "#properties/kubernetes/kubelet/order.ts"

describe("a kubelet reports", () => {
  it("that it has synced only after its own informer has listed pods", () => {
    const property = named(order,
      "kubelet.no-work-before-pod-list")
    const synced = ofKubelet("kubelet.synced", "n")
    expect(broken(property, [listed("pods", 1), synced])).toBeUndefined()
    expect(broken(property, [listed("nodes", 1), synced])).toContain("before it listed")
    expect(broken(property, [listed("pods", 1), kubeletStarts(), synced])).toContain("before it listed")
  })
  it("that a pod is static only if its manifest was written", () => {
    const property = named(order, "kubelet.works-only-on-bound-pods")
    const { started, written } = manifestOf()
    expect(broken(property, [...written, started])).toBeUndefined()
    expect(broken(property, [...manifestOf({ image: "agent:2" }).written, started])).toContain("was not preceded by")
  })
  it("that the phase was already terminal only if it was", () => {
    const property = named(order, "kubelet.posted-status-committed")
    const after = (phase: string) => {
      const commits = new Commits()
      const put = (one: string) => commits.put(0, "pods", podOf("p", "u", {}, { phase: one }))
      return broken(property, [put(phase), put("Failed"),
        ofKubelet("podStatus.posted", "u", { phase: "Failed", shown: "Failed", ready: false, revision: 3 })])
    }
    expect(after("Failed")).toBeUndefined()
    expect(after("Running")).toContain("no earlier version")
  })
  it("a status that was never committed only if its update removed the pod", () => {
    const property = named(order, "kubelet.posted-status-committed")
    const after = (deletionGracePeriodSeconds: number, isRemoved: boolean) => {
      const commits = new Commits()
      const pod = podOf("p", "u", {}, {}, { deletionGracePeriodSeconds })
      return broken(property, [commits.put(0, "pods", pod), ...(isRemoved ? [commits.drop(0, "pods", pod)] : []),
        ofKubelet("podStatus.posted", "u", { phase: "Failed", ready: false, revision: 2 })])
    }
    expect(after(0, true)).toBeUndefined()
    expect(after(0, false)).toContain("revision 2 has Pending")
    expect(after(30, true)).toContain("revision 2 has Pending")
  })
})
