/** Checks the nomination of a preemptor, on synthetic events. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/scheduler.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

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

it("a preemptor may lose its nomination at once if it is deleted, but not if it is unchanged", () => {
  expect(nominatedBriefly(true)).toBeUndefined()
  expect(nominatedBriefly(false)).toContain("nominated no node")
})

const update = (at_ms: number, node?: string): Given =>
  [at_ms, "scheduler/0", node ? { type: "podNomination.began", node } : { type: "podNomination.ended" }, "u"]
const cycle = (at_ms: number, event: object): Given => [at_ms, "scheduler/0", event, "cycle"]
const nominatedPod = (nominatedNodeName?: string) =>
  podOf("p", "u", { schedulerName: "default-scheduler" }, { nominatedNodeName })

it("a nomination changes only in its pod's cycle or with its pod", () => {
  const after = (events: (commits: Commits) => ReadonlyArray<Given>) => {
    const commits = new Commits()
    return broken(named(properties, "scheduler.nomination-update-justified"), [
      commits.put(0, "pods", nominatedPod("n")), update(1, "n"),
      cycle(2, { type: "scheduling.began", uid: "u", revision: commits.revision }), ...events(commits)])
  }
  expect(after(() => [cycle(3, { type: "scheduling.failed", uid: "u" }), update(3), update(3, "m")])).toBeUndefined()
  expect(after(() => [cycle(3, { type: "scheduling.placed", uid: "u" }), update(3)])).toBeUndefined()
  expect(after((commits) => [commits.put(3, "pods", nominatedPod("m")), update(4), update(4, "m")])).toBeUndefined()
  expect(after(() => [cycle(3, { type: "scheduling.failed", uid: "other" }), update(3)])).toContain("has not changed")
  expect(after((commits) => [commits.put(3, "pods", nominatedPod()), update(4), update(4, "n")]))
    .toContain("without a failed cycle")
})

it("a scheduler takes over the nomination of a pod that it has not attempted", () => {
  const after = (...events: ReadonlyArray<Given>) => {
    const commits = new Commits()
    return broken(named(properties, "scheduler.observed-nomination-adopted"), [
      commits.put(0, "pods", nominatedPod("n")), ...events,
      cycle(2, { type: "scheduling.began", uid: "other", revision: commits.revision })])
  }
  expect(after(update(1, "n"))).toBeUndefined()
  expect(after([1, "scheduler/0", { type: "schedulingQueue.popped" }, "u"])).toBeUndefined()
  expect(after()).toContain("without the nomination of pod p")
})
