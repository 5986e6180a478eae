import { expect, it } from "vitest"
import { mayFollowStarvation } from "#harness/modes/component/host-stalls.ts"
import { CpuWaits, waitsOf } from "#harness/external/server/cpu-waits.ts"

const starvedBy = (waitPerSecond) => {
  const waits = new CpuWaits()
  let total = 0
  for (let second = 0; second < 60; second++)
    waits.add(1_000 * second, new Map([["1", (total += waitPerSecond(second))]]))
  return waits.starved_ms
}
const wrongWrite = (at_ms) => ({ kind: "safety", at_ms, mismatches: [{ condition: "hasCounts" }] })

it("doubts only the rules' violations that come soon after a long wait for a core", () => {
  const starved_ms = starvedBy((second) => (second === 20 || second === 21 ? 700 : 0))
  const doubted = [15_000, 23_000, 40_000].map((at_ms) => mayFollowStarvation(wrongWrite(at_ms), starved_ms))
  expect(doubted).toEqual([false, true, false])
  expect(mayFollowStarvation({ kind: "safety", at_ms: 23_000 }, starved_ms)).toBe(false)
})

it("ignores short waits, however many", () => expect(starvedBy(() => 200)).toEqual([]))

it("finds no waits of a process that does not exist", () => expect(waitsOf(2 ** 31).size).toBe(0))
