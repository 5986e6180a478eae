import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Memory } from "#harness/search/campaign/memory.ts"
import { requiredAfter, runsWithoutRate } from "#harness/search/campaign/rates.ts"
import { Tally, type Ran } from "#harness/search/tally.ts"
import { generateRun } from "#harness/generate.ts"
import { verdictOf } from "#properties/testing/reports.ts"

const ran = (run: number, more: Partial<Ran> = {}): Ran => ({
  kind: "numbered", run, rested: true, lines: 10, virtual_ms: 1, wall_ms: 1, faults: {}, operations: {}, reached: [],
  undecided: [], ...more
})
const broken = (property: string) =>
  ({ kind: "safety", id: property, says: property, property, invariants: [], message: "no", at_ms: 1,
    objects: [], expected: property, found: "no" }) as const
const input = generateRun(1, 1)

describe("a tally", () => {
  it.each([[false, ["rare"]], [true, []]])("with isFocused %s misses the properties %j", (isFocused, missed) => {
    const tally = new Tally({ seed: 1, sometimes: ["rare"], isFocused })
    for (let run = 0; run < runsWithoutRate; run++) tally.add(ran(run))
    expect(tally.summary().missed).toEqual(missed)
  })

  it("distinguishes failures by the violated property, and keeps the first run of each", () => {
    const tally = new Tally({ seed: 1, sometimes: [] })
    for (const [run, property] of [[5, "b"], [3, "a"], [2, "b"], [9, "b"]] as const) {
      tally.add(ran(run, { broken: broken(property), input }))
    }
    expect(tally.summary()).toMatchObject({
      failures: [{ run: 2, count: 3, broken: { property: "b" } }, { run: 3, count: 1, broken: { property: "a" } }] })
  })

  it.each([
    ["a run was not finished", (tally: Tally) => tally.unfinished("run 2")],
    ["a monitor gave up", (tally: Tally) => tally.add(ran(1, { undecided: ["x"] }))],
    ["nothing was seen", undefined]
  ])("is inconclusive when %s", (_, spoil) => {
    const tally = new Tally({ seed: 1, sometimes: [] })
    if (spoil !== undefined) {
      tally.add(ran(0))
      expect(verdictOf(tally.summary())).toBe("held")
      spoil(tally)
    }
    expect(verdictOf(tally.summary())).toBe("unknown")
  })

  it("requires a sometimes property only after enough runs", () => {
    const tally = new Tally({ seed: 1, sometimes: ["never heard of"] })
    for (let run = 0; run < runsWithoutRate - 1; run++) tally.add(ran(run))
    expect(tally.summary()).toMatchObject({ never: ["never heard of"], missed: [] })
    tally.add(ran(runsWithoutRate))
    expect(tally.summary()).toMatchObject({ missed: ["never heard of"] })
  })
})

describe("rates", () => {
  const rates = { seed: 1, runs: 200, reached: { often: 150, seldom: 10, hardly: 1 } }
  it("require frequent properties early and rare ones late, with a false alarm rate below 0.1%", () => {
    const often = requiredAfter("often", rates)
    const seldom = requiredAfter("seldom", rates)
    expect(0.25 ** often).toBeLessThan(1e-3)
    expect(0.95 ** seldom).toBeLessThan(1e-3)
    expect(often).toBeLessThan(12)
    expect(seldom).toBeLessThan(400)
    expect(requiredAfter("hardly", rates)).toBeGreaterThan(5_000)
    expect(requiredAfter("new", rates)).toBe(runsWithoutRate)
    const rare = { ...rates, reached: { never: 0, once: 1 } }
    expect(requiredAfter("never", rare)).toBe(requiredAfter("once", rare))
  })
  it("were measured for most sometimes properties (npm run generate -- rates)", () => {
    const sometimes = properties.filter(({ kind }) => kind === "sometimes")
    const known = sometimes.filter(({ id }) => requiredAfter(id) !== runsWithoutRate)
    expect(known.length).toBeGreaterThan(0.8 * sometimes.length)
  })
})

describe("memory", () => {
  it("is full when garbage collection does not help, and collects rarely", () => {
    const heap = { used: 10, limit: 100 }
    let collected = 0
    let live = 60
    const memory = new Memory(() => heap, () => {
      collected++
      heap.used = live
    })
    expect([memory.isFull(), collected]).toEqual([false, 0])
    heap.used = 90
    expect([memory.isFull(), collected, heap.used]).toEqual([false, 1, 60])
    heap.used = 79
    expect([memory.isFull(), collected]).toEqual([false, 1])
    heap.used = 95
    live = 90
    expect([memory.isFull(), collected]).toEqual([true, 2])
  })
  it("of this process is not full", () => {
    expect(new Memory().isFull()).toBe(false)
  })
})
