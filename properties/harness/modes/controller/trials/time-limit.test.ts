import { expect, it, onTestFinished, vi } from "vitest"
import { TimeLimit } from "#harness/modes/controller/trials/time-limit.ts"

it("ends the search early enough to shrink and report a finding within the limit", () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const endsOf = (sightings) => {
    const tally = { elapsed_ms: 0, sightings: new Map(sightings.entries()) }
    const limit = new TimeLimit(180_000, 60_000, tally)
    const ends = [limit.endOfSearch, limit.endOfTrials].map(() => 0)
    while (!limit.endOfTrials.aborted) {
      tally.elapsed_ms += 500
      vi.advanceTimersByTime(500)
      for (const [index, signal] of [limit.endOfSearch, limit.endOfTrials].entries()) {
        if (signal.aborted) ends[index] ||= tally.elapsed_ms
      }
    }
    limit.close()
    return ends
  }
  expect(endsOf([])).toEqual([180_000, 180_000])
  expect(endsOf([{ before: {} }])).toEqual([178_500, 178_500])
  expect(endsOf([{}])).toEqual([133_500, 178_500])
})
