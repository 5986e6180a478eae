/** The rules of real time, on a virtual clock, so that minutes take no time. */
import { expect, it } from "vitest"
import type { Request } from "#impl/ports/api.ts"
import type { Line } from "#model/events.ts"
import { Observer } from "#harness/modes/controller/trials/observer.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { settleInRealTime } from "#harness/modes/controller/trials/settle.ts"
import type { Stage } from "#harness/modes/controller/trials/stage.ts"
import { VirtualClock } from "#harness/external/virtual-time/clock.ts"

const wrong: Violation = { id: "operator.end-state-matches", message: "a pod is not ready" }

/** The state is wrong until `right_s`. The controller reopens its watch every five minutes. */
const violationWith = async (events: ReadonlyArray<object>, right_s: number, quiet_ms: number): Promise<unknown> => {
  const clock = new VirtualClock(0, (error) => expect.fail(String(error)))
  const observer = new Observer([], clock)
  for (const event of events) observer.onEvent({ at_ms: 0, event } as Line)
  const tick = (): void => {
    if (clock.now_ms() % 300_000 === 0) observer.onTraffic({ verb: "watch", resource: "pods" } as Request, [])
    if (clock.now_ms() === right_s * 1_000) observer.tracker.version++
    clock.after(1_000, tick)
  }
  tick()
  let found: Violation | undefined
  const stage = {
    clock,
    observer,
    busy: 0,
    requests: { version: 0 },
    isWorking: true,
    workload: { quiet_ms, skipsTime: false },
    get unchanged_ms() {
      return clock.now_ms() - observer.lastChange_ms
    },
    until: (condition: () => boolean) => clock.until(condition),
    violated: (violation: Violation | undefined) => (found = violation)
  }
  const check = (): Violation | undefined => (observer.tracker.version === 0 ? wrong : undefined)
  await settleInRealTime(stage as unknown as Stage, { check, isKnown: true }, quiet_ms)
  await clock.stop()
  return found
}

it("waits for a lost node to boot, and not as long without one", async () => {
  const lost = [{ type: "step.began", step: { type: "loseNode", for_ms: 60_000 } }, { type: "fault.injected" }]
  expect(await violationWith(lost, 150, 2_000)).toBeUndefined()
  expect(await violationWith(lost, Infinity, 2_000)).toBe(wrong)
  expect(await violationWith([], 150, 2_000)).toBe(wrong)
})

it("does not take a reopened watch for progress", async () => {
  expect(await violationWith([], 0, 660_000)).toBeUndefined()
})
