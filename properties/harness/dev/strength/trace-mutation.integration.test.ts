import { describe, expect, it } from "vitest"
import { Chance } from "#impl/sim/draws.ts"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { judging, record } from "#harness/options/checks.ts"
import { mutationTest, type Score } from "#harness/detection/trace-mutation.ts"
import { decodeTrace } from "#traces/format.ts"

/** The trace of the seed's first small run that held. */
const honestTrace = (seed: number): ReadonlyArray<Line> => {
  for (let index = 0; index < 10; index++) {
    const input = generateWholeRun(seed, index, { operations: 8, faults: 4 })
    const { result, text } = record(input, judging().options, { why: "teeth" })
    if (result.verdict === "held") return decodeTrace(text, `run ${index}`).lines
  }
  throw new Error(`no run of seed ${seed} held`)
}
const liesOf = ({ equivalent, mutants }: Score): number => mutants - equivalent

describe("charts and properties", () => {
  it("detect nine of ten mutants of a trace, and four of five of each kind", () => {
    const chance = new Chance(3)
    // A single run may consist mostly of events whose mutants are hard to detect, so this uses four.
    const { scores, survivors } = mutationTest([3, 4, 5, 6].map(honestTrace), { charts, properties, perKind: 15,
      pick: (n) => chance.stream("teeth", "mutant").below(n) })
    const all = Object.values(scores)
    const lies = all.reduce((sum, score) => sum + liesOf(score), 0)
    const caught = all.reduce((sum, score) => sum + score.caught, 0)
    expect(lies).toBeGreaterThan(300)
    expect(survivors).toHaveLength(lies - caught)
    expect(caught / lies).toBeGreaterThan(0.9)
    for (const [kind, score] of Object.entries(scores)) {
      expect(score.caught / liesOf(score), kind).toBeGreaterThan(0.8)
    }
  })
  it("refuse to measure on a trace that already has a violation", () => {
    const lines = honestTrace(3)
    const at = lines.findIndex(({ event }) => event.type === "entry.applied")
    const lie = lines.map((line, i) => i === at ? { ...line, state: "down" } : line)
    const bite = () => mutationTest([lie], { charts, properties, perKind: 1, pick: () => 0 })
    expect(bite).toThrow(/rejected before it is mutated/)
  })
})
