/** A rejection must be justified by a Node version that the kubelet may have, and by the pods that may be there. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { listed, manifestOf, ofKubelet } from "#properties/testing/kubelet-history.ts"
import { admission } from "#properties/kubernetes/kubelet/admission.ts"

const property = named(admission, "kubelet.rejection-justified")
const untrue = "hasTrueReason requires that event.reason is"
const asking = (cpu: string) => ({ nodeName: "n", containers: [{ name: "c", resources: { requests: { cpu } } }] })
const node = (zone = "a") => {
  const plain = nodeOf("n", "True", {}, { allocatable: { cpu: "2", memory: "1Gi", pods: "110" } })
  return { ...plain, metadata: { ...plain.metadata, labels: { zone } } }
}
const refuses = (reason: string, uid = "u"): Given => [10, "kubelet/n",
  { type: "podWorker.rejected", namespace: "default", pod: "web", reason }, uid]
const history = (...pods: ReadonlyArray<object>) => {
  const commits = new Commits()
  return [commits.put(0, "nodes", node()), ...pods.map((pod) => commits.put(1, "pods", pod as never))]
}

describe("a rejection", () => {
  const web = podOf("web", "u", asking("1500m"))
  it("for lack of resources counts the pods that are bound, running or not yet seen to terminate", () => {
    expect(broken(property, [...history(web), refuses("OutOfcpu")])).toContain(untrue)
    const other = podOf("other", "v", asking("600m"))
    expect(broken(property, [...history(web, other), refuses("OutOfcpu")])).toBeUndefined()
    const ended = podOf("other", "v", asking("600m"), { phase: "Succeeded" })
    expect(broken(property, [...history(web, ended), refuses("OutOfcpu")])).toContain(untrue)
    const runs: Given = [5, "container-runtime/n", { type: "container.started", podUid: "v", namespace: "default",
      pod: "other", name: "c", attempt: 0 }, "c1"]
    expect(broken(property, [...history(web, ended), runs, refuses("OutOfcpu")])).toBeUndefined()
    expect(broken(property, [...history(web, other), refuses("OutOfmemory")])).toContain(untrue)
  })
  it("counts a static pod by its manifest, whether or not it has a mirror pod", () => {
    const beside = (cpu: string) => {
      const { started, written } = manifestOf({ resources: { requests: { cpu } } })
      return broken(property, [...history(web), ...written, started, refuses("OutOfcpu")])
    }
    expect(beside("600m")).toBeUndefined()
    expect(beside("400m")).toContain(untrue)
  })
  it("may count a static pod in its message before the pod's worker starts, but no other amount", () => {
    const reporting = (used: number, count = 1) => {
      const commits = new Commits()
      const written = Array.from({ length: count }, (_, index) =>
        manifestOf({ resources: { requests: { cpu: "600m" } } }, `agent-${index}`).written).flat()
      const status = { phase: "Failed", reason: "OutOfcpu", message: `requested: 1500, used: ${used}, capacity: 2000` }
      return broken(property, [commits.put(0, "nodes", node()), listed("nodes", commits.revision), ...written,
        commits.put(1, "pods", web), refuses("OutOfcpu"),
        commits.put(10, "pods", podOf("web", "u", asking("1500m"), status)),
        ofKubelet("podStatus.posted", "u", { revision: commits.revision }, 10)])
    }
    expect(reporting(600)).toBeUndefined()
    expect(reporting(700)).toContain("givesNumbers")
    expect(reporting(1_800, 20)).toBeUndefined()
    expect(reporting(1_700, 20)).toContain("givesNumbers")
  })
  it("may count a bound pod in its message before the pod's worker starts, but not one that it has rejected", () => {
    const reporting = (used: number, ...earlier: ReadonlyArray<Given>) => {
      const commits = new Commits()
      const status = { phase: "Failed", reason: "OutOfcpu", message: `requested: 3000, used: ${used}, capacity: 2000` }
      return broken(property, [commits.put(0, "nodes", node()), listed("nodes", commits.revision),
        commits.put(1, "pods", podOf("other", "v", asking("2500m"))),
        commits.put(1, "pods", podOf("web", "u", asking("3"))),
        ...earlier, refuses("OutOfcpu"), commits.put(10, "pods", podOf("web", "u", asking("3"), status)),
        ofKubelet("podStatus.posted", "u", { revision: commits.revision }, 10)])
    }
    expect(reporting(0)).toBeUndefined()
    expect(reporting(2_500)).toBeUndefined()
    expect(reporting(100)).toContain("givesNumbers")
    expect(reporting(2_500, refuses("OutOfcpu", "v"))).toContain("givesNumbers")
  })
  it("of a static pod needs a shortage that preemption cannot end", () => {
    const rejected = (cpu: string, reason: string) => {
      const { refused, written } = manifestOf({ resources: { requests: { cpu } } })
      return broken(property, [...history(web), ...written, refused(reason)])
    }
    expect(rejected("3", "UnexpectedAdmissionError")).toBeUndefined()
    expect(rejected("1", "UnexpectedAdmissionError")).toContain(untrue)
    expect(rejected("3", "OutOfcpu")).toContain(untrue)
    expect(rejected("3", "NodeAffinity")).toContain(untrue)
  })
  it("of a pod that ran before the kubelet started, which is terminated as finished, needs a reason", () => {
    const stops = [listed("nodes", 2), ofKubelet("podWorker.terminating", "u", { reason: "finished" })]
    expect(broken(property, [...history(web, podOf("other", "v", asking("600m"))), ...stops])).toBeUndefined()
    expect(broken(property,
      [...history(podOf("web", "u", asking("1"), { phase: "Failed" })), ...stops])).toBeUndefined()
    expect(broken(property, [...history(web), ...stops])).toContain(untrue)
  })
  it("is not for a pod that was finished in the kubelet's first list", () => {
    const after = (phase) => {
      const commits = new Commits()
      const picky = podOf("web", "u", { ...asking("1"), nodeSelector: { zone: "a" } }, { phase })
      const objects = [commits.put(0, "nodes", node("b")), commits.put(1, "pods", picky)]
      return broken(property, [...objects, listed("pods", commits.revision), refuses("NodeAffinity")])
    }
    expect(after("Pending")).toBeUndefined()
    expect(after("Succeeded")).toContain("a finished pod needs no admission")
  })
  it("for node affinity must hold for a version of the Node that is no older than the pod", () => {
    const picky = podOf("web", "u", { ...asking("1"), nodeSelector: { zone: "a" } })
    expect(broken(property, [...history(picky), refuses("NodeAffinity")])).toContain(untrue)
    const commits = new Commits()
    const lines = [commits.put(0, "nodes", node("b")), commits.put(1, "pods", picky),
      commits.put(2, "nodes", node("a"))]
    const reportedRevision: Given = [3, "kubelet/n", { type: "reflector.reported", resource: "nodes",
      resourceVersion: commits.revision }, "nodes?metadata.name=n"]
    expect(broken(property, [...lines, refuses("NodeAffinity")])).toBeUndefined()
    expect(broken(property, [...lines, reportedRevision, refuses("NodeAffinity")])).toBeUndefined()
    const later = new Commits()
    const labelledFirst = [later.put(0, "nodes", node("b")), later.put(1, "nodes", node("a")),
      later.put(2, "pods", picky)]
    expect(broken(property, [...labelledFirst, refuses("NodeAffinity")])).toContain(untrue)
  })
})
