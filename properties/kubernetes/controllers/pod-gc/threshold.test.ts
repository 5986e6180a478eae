import { describe, expect, it } from "vitest"
import { nodeOf } from "#properties/testing/history.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const podOf = (name, phase, meta) => objectOf("Pod", name, { spec: { nodeName: "n" }, status: { phase } }, meta)

describe.each([
  { removed: "a terminated pod, just now", name: "worker", phase: "Failed", ago_ms: 10, counts: true },
  { removed: "a running pod", name: "worker", phase: "Running", ago_ms: 10, counts: false },
  { removed: "a terminated pod, long ago", name: "worker", phase: "Failed", ago_ms: 500_000, counts: false },
  { removed: "a pod that the pass deletes first", name: "api", phase: "Failed", ago_ms: 10, counts: false }
])("with a threshold of one pod, after the removal of $removed", ({ ago_ms, counts, name, phase }) => {
  const other = podOf(name, phase)
  const deletionOf = (pod) =>
    new Outcomes({ limits: { terminatedPods_max: 1 } })
      .put(0, "nodes", nodeOf("n"))
      .put(0, "statefulsets", objectOf("StatefulSet", "web", { spec: { replicas: 1 } }))
      .put(0, "pods", pod, other)
      .drop(100_000, "pods", other)
      .write(100_000 + ago_ms, "delete", "pods", pod)

  it(`the deletion of a failed pod ${counts ? "is" : "is not"} justified`, () => {
    const verdict = deletionOf(podOf("web-0", "Failed")).check("cluster.deletion-justified")
    expect(verdict).toContain(counts ? "held" : "no recent state")
  })

  it(`the deletion ${counts ? "is not" : "is"} judged as a write of the pod's controller`, () => {
    const pod = podOf("web-0", "Failed", ownedBy("StatefulSet", "web"))
    expect(deletionOf(pod).check("stateful-set.current-pod-not-deleted")).toBe(counts ? "untested" : "held")
  })
})
