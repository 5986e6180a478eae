/** What is checked of a preemption whose cycle cannot be recomputed, here because the pod has a claim. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties,
  "scheduler.preemption-victims-minimal")
const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
const cycle = (uid: string): ReadonlyArray<Given> => [
  [1, "scheduler/0", { type: "scheduling.began", uid, revision: 4 }],
  [1, "scheduler/0", { type: "scheduling.failed", uid }]]
const preempts = (victim: string): Given =>
  [1, "scheduler/0", { type: "preemption.began", pod: "default/u", node: "n", victims: [victim] }, "u"]
const after = (...lines: ReadonlyArray<Given>): string | undefined => {
  const commits = new Commits()
  return broken(property, [commits.put(0, "pods", podOf("u", "u", { priority: 1, volumes })),
    commits.put(0, "pods", podOf("less", "less")), commits.put(0, "pods", podOf("equal", "equal", { priority: 1 })),
    ...lines])
}

describe("pods are preempted", () => {
  it("for a pod that has just found no node", () => expect(after(...cycle("u"), preempts("less"))).toBeUndefined())
  it("for no other, and once", () => {
    for (const before of [[], [...cycle("u"), ...cycle("equal")], [...cycle("u"), preempts("less")]]) {
      expect(after(...before, preempts("less"))).toContain("did not just fail")
    }
  })
  it("only if they have a lower priority", () =>
    expect(after(...cycle("u"), preempts("equal"))).toContain("no lower priority"))
})
