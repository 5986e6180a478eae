import { expect, it } from "vitest"
import { Polling } from "#harness/modes/controller/trials/polling.ts"

/** The number of the first look at which a poll every 10 s counts as a cycle, with these timers beside it. */
const firstRepetition = (others) => {
  const polling = new Polling(0)
  return [5, 15, 25, 35, 45, 55].findIndex((now_s) => {
    const timers = [{ due_ms: 1_000 * (now_s + 5), purpose: "work" }, ...others]
    return polling.repeats(timers, 1_000 * now_s)
  })
}

it("takes three cycles for quiescence, unless a longer timer or a resync is pending", () => {
  expect(firstRepetition([])).toBe(3)
  expect(firstRepetition([{ due_ms: 600_000, purpose: "work" }])).toBe(-1)
  expect(firstRepetition([{ due_ms: 60_000, purpose: "resync" }])).toBe(-1)
})
