/** Checks the nomination of a preemptor, on synthetic events. */
import { expect, it } from "vitest"
import { properties } from "#properties/scheduler.ts"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"

const nominatedBriefly = (isDeleted: boolean): string | undefined => {
  const commits = new Commits()
  const pod = podOf("p", "u")
  return broken(named(properties, "scheduler.nomination-needs-victims"), [
    commits.put(0, "pods", pod),
    [1, "scheduler/0", { type: "scheduling.began", pod: "default/p", uid: "u", revision: commits.revision }],
    [1, "scheduler/0", { type: "scheduling.failed", uid: "u" }],
    [1, "scheduler/0", { type: "preemption.began", node: "n" }, "u"],
    [1, "scheduler/0", { type: "podNomination.began", node: "n" }, "u"],
    ...isDeleted ? [commits.drop(1, "pods", pod)] : [],
    [1, "scheduler/0", { type: "podNomination.ended" }, "u"],
    [2, "harness", { type: "phase.began", phase: "core" }]])
}

it("a preemptor loses its nomination at once only if it is deleted", () => {
  expect(nominatedBriefly(true)).toBeUndefined()
  expect(nominatedBriefly(false)).toContain("nominated no node")
})
