/** Image locality scores use the images that the scheduler has observed. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties, "scheduler.highest-score-chosen")
const scheduler = "scheduler/0"
const images = [{ names: ["server:1"], sizeBytes: 700 * 2 ** 20 }]

/** The smaller of two nodes is chosen, whether or not it had the pod's image. */
const history = (had: ReadonlyArray<object>): ReadonlyArray<Given> => {
  const commits = new Commits()
  const place = (name: string, cpu: number, told: object): ReadonlyArray<Given> => {
    const allocatable = { cpu: String(cpu), memory: "8Gi", pods: "10" }
    const committed = commits.put(0, "nodes", nodeOf(name, "True", {}, { allocatable, ...told }))
    return [committed, [1, scheduler, { type: "schedulerNode.changed", revision: commits.revision, unschedulable: false,
      allocatable: { cpu: cpu * 1_000, memory: 8 * 2 ** 30, pods: 10 }, taints: [], labels: {} }, name]]
  }
  const pod = podOf("web", "u", { containers: [{ name: "main", image: "server:1" }] })
  return [
    ...place("small", 2, { images: had }), ...place("large", 4, {}), commits.put(9_000, "pods", pod),
    [9_001, scheduler, { type: "scheduling.began", uid: "u", pod: "default/web", revision: commits.revision }, "cycle"],
    commits.drop(9_002, "nodes", nodeOf("small")),
    [9_006, scheduler, { type: "scheduling.placed", uid: "u", node: "small", feasible: 2, evaluated: 2 }, "cycle"]
  ]
}

describe("a scheduler", () => {
  it("may choose a node for its image although the node was just deleted", () =>
    expect(broken(property, history(images))).toBeUndefined())
  it("may not choose a worse node if no node ever had the image", () =>
    expect(broken(property, history([]))).toContain("chose small"))
})
