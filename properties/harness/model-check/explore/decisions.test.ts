import { describe, expect, it } from "vitest"
import { Decisions, Recorder } from "#harness/model-check/explore/decisions.ts"

const evaluate = (decisions: Decisions, root: number, state: Recorder, compute: () => number): number => {
  const cached = decisions.find(root, state.fields)
  if (cached !== 0) return ~cached
  state.begin()
  const found = compute()
  decisions.learn(root, state, found)
  return found
}

describe("a decision diagram", () => {
  it("evaluates once for all states that agree on the fields that were read", () => {
    const decisions = new Decisions([4, 4, 4])
    const root = decisions.place(1)
    const state = new Recorder(3)
    let times = 0
    for (let i = 0; i < 64; i++) {
      state.fields.set([i & 3, (i >> 2) & 3, i >> 4])
      const compute = evaluate(decisions, root, state, () => {
        times++
        return state.get(0) === 0 ? state.get(1) : 9
      })
      expect(compute).toBe((i & 3) === 0 ? (i >> 2) & 3 : 9)
    }
    // Field 2 is never read, and field 1 only where field 0 is 0.
    expect(times).toBe(4 + 3)
  })
  it("detects a result that depends on something other than the fields", () => {
    const decisions = new Decisions([2, 2])
    const root = decisions.place(1)
    const state = new Recorder(2)
    let first = 0
    const fickle = (): number => state.get(first)
    evaluate(decisions, root, state, fickle)
    state.fields[0] = 1
    first = 1
    expect(() => evaluate(decisions, root, state, fickle)).toThrow("something other than the state")
  })
})

describe("a recorder", () => {
  it("remembers the order of reads and the original values", () => {
    const state = new Recorder(3)
    state.fields.set([5, 6, 7])
    state.begin()
    state.set(2, 1)
    expect([state.get(2), state.get(0), state.get(2)]).toEqual([1, 5, 1])
    expect([state.reads, [...state.fields]]).toEqual([[2, 0], [5, 6, 7]])
  })
})
