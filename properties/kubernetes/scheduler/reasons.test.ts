/** Tests two scheduler properties: the plugins with which a pod is requeued, and when an assumed pod is forgotten. */
import { expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const schedulerEvent = (at_ms: number, event: object): Given => [at_ms, "scheduler/0", event, "u"]

it("requeuing a pod as an error, without plugins, is a violation if plugins rejected nodes in that attempt", () => {
  const endsInError = (...lines: ReadonlyArray<Given>): string | undefined =>
    broken(named(properties, "scheduler.requeued-with-rejecting-plugins"),
      [schedulerEvent(1, { type: "scheduling.began", uid: "u", revision: 2 }), ...lines,
        schedulerEvent(1, { type: "schedulingQueue.returned", reason: "error", plugins: [], woken: false })])
  const failed = (nodes: number): Given =>
    schedulerEvent(1, { type: "scheduling.failed", uid: "u", nodes, refused: nodes === 0 ? {} : { NodePorts: nodes } })
  expect(endsInError(failed(0))).toBeUndefined()
  expect(endsInError(failed(1), schedulerEvent(1, { type: "scheduling.began", uid: "u", revision: 2 }))).toBeUndefined()
  expect(endsInError(failed(1))).toContain('expected "NodePorts"')
})

it("a pod is forgotten during its binding only if it has been deleted", () => {
  const forgets = (meta: object): string | undefined =>
    broken(named(properties, "scheduler.forgets-only-after-binding"), [
      new Commits().put(0, "pods", podOf("p", "u", {}, {}, meta)),
      schedulerEvent(1, { type: "podBinding.began", node: "n" }),
      schedulerEvent(2, { type: "schedulerCache.forgotten", node: "n" })])
  expect(forgets({ deletionTimestamp: "2026-01-01T00:00:00Z" })).toBeUndefined()
  expect(forgets({})).toContain("while it was being bound")
})
