import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { corpus, examples, wholeCorpus } from "#harness/generate/corpus.ts"
import { variation } from "#harness/generate/variations.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { Coverage } from "#harness/checks/conformance/coverage.ts"
import { generateVariation } from "#harness/generate.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { run } from "#harness/run.ts"

describe("the corpus", () => {
  it.each(corpus().filter(({ isHint }) => !isHint))("reaches $name, and holds", ({ name, input }) => {
    const coverage = new Coverage()
    const { broken } = run(input, { properties, judge: () => new Conformance({ charts, coverage }) })
    expect(broken?.message).toBeUndefined()
    expect(coverage.taken().find((one) => one.name === name)?.count).toBeGreaterThan(0)
  })
  it("has unique names", () => {
    const names = wholeCorpus().map(({ name }) => name)
    expect(new Set(names).size).toBe(names.length)
  })
  it("gives a campaign a share in proportion to its runs, up to every entry", () => {
    expect([1, 160, 320].map((runs) => wholeCorpus(runs).length)).toEqual([1, 10, 20])
    expect(wholeCorpus(1e6).map(({ name }) => name)).toEqual(expect.arrayContaining(examples().map(({ name }) => name)))
  })
  it("decodes every distilled input, and the first ones hold", () => {
    const inputs = wholeCorpus().map(({ input }) => input)
    const verdicts = inputs.slice(0, 5).map((input) =>
      run(input, { properties, judge: () => new Conformance({ charts }) }).verdict)
    expect(verdicts).toEqual(Array(5).fill("held"))
  })
})

describe("a variation", () => {
  const other = { faults: () => fc.constant([]), choices: fc.constant([]) }
  const phases = { core_ms: 1, healed_ms: 2 }
  it("keeps most of the corpus entry, in order of time, with valid faults and all phases", async () => {
    const any = fc.constantFrom(...examples()).chain(({ input }) =>
      fc.tuple(fc.constant(input), variation(input, other, phases)))
    await fc.assert(fc.property(any, ([known, { core_ms, healed_ms, faults, operations, safety_ms, topology }]) => {
      expect(known.operations.length).toBeGreaterThanOrEqual(operations.length)
      expect(known.faults.length).toBeGreaterThanOrEqual(faults.length)
      expect({ core_ms, healed_ms }).toEqual(phases)
      expect(validFaults(faults, topology)).toEqual(faults)
      for (const list of [faults, operations]) {
        expect(list.every(({ at_ms }, i) => at_ms <= safety_ms && (i === 0 || list[i - 1]!.at_ms <= at_ms))).toBe(true)
        expect(list.every(({ upon }) => upon === undefined || upon.delay_ms >= 0)).toBe(true)
      }
    }), { numRuns: 200, seed: 1 })
  })
  it("exists for each kind of cluster in the corpus, also one without workers", () => {
    const shapeOf = ({ apiServers, cloud, controllerManagers, schedulers, workers }) =>
      [apiServers, cloud, controllerManagers, schedulers, workers.length].map(Boolean).join()
    const entries = [...new Map(wholeCorpus().map((entry) => [shapeOf(entry.input.topology), entry])).values()]
    expect(entries.some(({ input }) => input.topology.workers.length === 0)).toBe(true)
    for (const entry of entries) {
      for (let nth = 0; nth < 10; nth++) expect(generateVariation(1, entry, nth).topology).toEqual(entry.input.topology)
    }
  })
  it("depends only on the campaign's seed, the entry's name and its number", () => {
    const [first, second] = examples()
    expect(generateVariation(1, first!, 0)).toEqual(generateVariation(1, { ...first! }, 0))
    const drawn = [generateVariation(1, first!, 0), generateVariation(1, first!, 1), generateVariation(2, first!, 0),
      generateVariation(1, { ...second!, input: first!.input }, 0)]
    expect(new Set(drawn.map((one) => JSON.stringify(one))).size).toBe(drawn.length)
  })
})
