import { expect, it } from "vitest"
import { createActor } from "xstate"
import { chart } from "#model/scheduler/queue-pod.ts"

/** The state of a pod that became unschedulable at 0 ms, with a back-off of 1 s, after it is requeued. */
const stateAfter = (clock_ms: number, woken: object) => {
  const actor = createActor(chart, { input: undefined }).start()
  const events = [{ type: "schedulingQueue.added", gated: false }, { type: "schedulingQueue.popped", attempts: 1 },
    { type: "schedulingQueue.returned", reason: "unschedulable", plugins: ["NodePorts"], failures: 1, woken: false },
    { type: "schedulingQueue.woken", by: "nodeAdded", clock_ms, ...woken }]
  for (const event of events) actor.send({ clock_ms: 0, ...event } as never)
  return actor.getSnapshot().value
}

it("a requeued pod backs off until its back-off expires, and may do so for up to a second longer", () => {
  expect([stateAfter(999, {}), stateAfter(1_000, {})]).toEqual(["backoff", "active"])
  expect([1_999, 2_000].map((at_ms) => stateAfter(at_ms, { backingOff: true }))).toEqual(["backoff", "unschedulable"])
})

it("only the end of its preemption activates a pod during its back-off", () => {
  expect(stateAfter(1, { backingOff: false, by: "preemptionEnded" })).toBe("active")
  expect(stateAfter(1, { backingOff: false })).toBe("unschedulable")
})
