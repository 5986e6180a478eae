import { expect, it } from "vitest"
import { initialTransition, transition } from "xstate"
import { charts, isNamedAfter } from "#model/controller.ts"

it("a generated name begins with the first 58 characters of its owner's name and a hyphen", () => {
  const accepts = (owner: string, name: string) => isNamedAfter({ metadata: { name: owner } }, { metadata: { name } })
  expect(accepts("web", "web-x7k2p")).toBe(true)
  expect(accepts("web", "webx7k2p")).toBe(false)
  expect(accepts("a".repeat(70), `${"a".repeat(58)}x7k2p`)).toBe(true)
})

const endsAs = (outcome: string, ...events: ReadonlyArray<object>): boolean => {
  const chart = charts["controller.sync"]
  return [{ type: "sync.began", uid: "u" }, ...events, { type: "sync.ended", outcome }].reduce(
    (state: ReturnType<typeof initialTransition<typeof chart>>[0], event) =>
      transition(chart, state, event as never)[0], initialTransition(chart, undefined)[0]).value === "idle"
}
const planned = { type: "sync.planned", creates: 0, deletes: [], reports: false, acts: false }

it("a sync may succeed after AlreadyExists for a ServiceAccount, but not for a pod", () => {
  const creating = (resource: string) => [{ ...planned, creates: 1 }, { type: "sync.batchStarted", size: 1 },
    { type: "sync.failed", verb: "create", resource, reason: "AlreadyExists" }]
  expect(endsAs("done", ...creating("serviceaccounts"))).toBe(true)
  expect(endsAs("failed", ...creating("serviceaccounts"))).toBe(true)
  expect(endsAs("done", ...creating("pods"))).toBe(false)
})

it("a sync may succeed after a failed scale-down or after releasing an object that was replaced", () => {
  const failed = { type: "sync.failed", uid: "v" }
  expect(endsAs("done", { ...planned, acts: true },
    { ...failed, verb: "update", resource: "replicasets", reason: "unknown" })).toBe(true)
  expect(endsAs("done", { ...failed, verb: "patch", resource: "pods", reason: "Invalid" })).toBe(true)
  expect(endsAs("done", { ...failed, verb: "patch", resource: "pods", reason: "unknown" })).toBe(false)
})
