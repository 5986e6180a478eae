import { expect, it } from "vitest"
import { Openings } from "#harness/checks/openings.ts"

it("an obligation is dated from the last check without it, and keeps that date while it stays open", () => {
  const [first, second] = ["first", "second"].map((entity) => ({ entity, since_ms: 0, within_ms: 1 }))
  const openings = new Openings()
  openings.record([first], 5_000)
  openings.record([first, second], 10_000)
  openings.record([first, second], 15_000)
  expect([first, second].map((obligation) => openings.lastClosed_ms(obligation))).toEqual([-Infinity, 5_000])
  openings.record([], 20_000)
  openings.record([first], 25_000)
  expect(openings.lastClosed_ms(first)).toBe(20_000)
})
