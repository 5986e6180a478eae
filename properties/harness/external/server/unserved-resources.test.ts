import { expect, it } from "vitest"
import { AwaitedResources } from "#harness/checks/awaited-resources.ts"
import { UnservedResources } from "#harness/external/server/unserved-resources.ts"

const widgets = { apiVersion: "example.com/v1", group: "example.com", version: "v1", plural: "widgets" }
const late = { id: "scheduler.binds-promptly", kind: "liveness" }

const refusedAt = (times_ms, unserved = new UnservedResources()) => {
  const awaited = new AwaitedResources()
  const pass = (events) => events.forEach((event) => awaited.onEvent({ event }))
  pass(times_ms.flatMap((at_ms) => unserved.onRefused(widgets, at_ms) ?? []))
  return { awaited, unserved, pass }
}

it("a program that retries a list is excused for late work, but not for a wrong write", () => {
  const { awaited } = refusedAt([0, 0, 900])
  expect(awaited.excuses(late)).toBe(true)
  expect(awaited.excuses({ id: "scheduler.binding-allowed", kind: "safety" })).toBe(false)
  expect(awaited.reasons).toEqual([expect.stringContaining("widgets of example.com/v1")])
})

it("a probe excuses nothing, and neither does an informer whose definition was deleted", () => {
  expect(refusedAt([0, 0, 10]).awaited.excuses(late)).toBe(false)
  const unserved = new UnservedResources()
  unserved.onServed([widgets])
  expect(refusedAt([0, 1_000, 2_000], unserved).awaited.excuses(late)).toBe(false)
})

it("a write ends the wait for a plain list, but not that of an informer", () => {
  const excusesAfterWrite = (list) => {
    const unserved = new UnservedResources()
    const { awaited, pass } = refusedAt([], unserved)
    pass([0, 1_000, 2_000].flatMap((at_ms) => unserved.onRefused(list, at_ms) ?? []))
    unserved.onWork()
    pass(unserved.takeEnded(3_000))
    return awaited.excuses(late)
  }
  expect([widgets, { ...widgets, isOfInformer: true }].map(excusesAfterWrite)).toEqual([false, true])
})

it("the wait of a replaced component leaves the verdict open only once the program has missed work", () => {
  const { awaited, pass } = refusedAt([0, 1_000, 2_000])
  pass([{ type: "run.started", replaced: "scheduler" }])
  expect(awaited.reasons).toEqual([])
  awaited.excuses(late)
  expect(awaited.reasons).toHaveLength(1)
})

it.each([
  [[widgets], 3_000],
  [[], 70_000]
])("a wait ends when the resource is served, or the program gives up", (served, now_ms) => {
  const { awaited, pass, unserved } = refusedAt([0, 1_000, 2_000])
  unserved.onServed(served)
  pass(unserved.takeEnded(now_ms))
  expect([awaited.excuses(late), awaited.reasons]).toEqual([false, []])
})
