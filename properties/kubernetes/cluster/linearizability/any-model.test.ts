/** Compares the generic search with an oracle that tries every order, and runs it on histories too wide for that. */
import { describe, expect, it } from "vitest"
import { search as slicedSearch } from "#properties/kubernetes/cluster/linearizability/any-model.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { bent, isLegal, served, type Kind, type Play } from "#properties/testing/linearizability-oracle.ts"
import { Transactions } from "#properties/kubernetes/cluster/linearizability/transactions.ts"

const search = (...given: Parameters<typeof slicedSearch>) => runBlocking(slicedSearch(...given))

const verdict = (play: Play, budget = 100_000) => {
  const model = new Transactions(play.map(({ steps }) => steps))
  return search(model, play.map((op) => ({ ...op, what: model.whatOf(op.steps) })), budget)
}

describe.each<Kind>(["register", "list", "transactions"])("small histories of a %s", (kind) => {
  it("get the same verdict as from an exhaustive oracle", () => {
    const counts = { legal: 0, illegal: 0 }
    for (let seed = 1; seed <= 4_000; seed++) {
      const validPlay = served(kind, seed, 3 + seed % 5, 1 + seed % 4, seed % 3 === 0 ? 2 : 8)
      const play = seed % 2 === 0 ? validPlay : bent(validPlay, seed)
      const legal = isLegal(play)
      counts[legal ? "legal" : "illegal"]++
      const result = verdict(play)
      if ((result.type === "linearizable") !== legal) {
        expect.fail(`seed ${seed}: ${legal ? "legal" : "illegal"}, judged ${result.type}: ${
          JSON.stringify(play)}`)
      }
    }
    expect(counts.legal).toBeGreaterThan(2_000)
    expect(counts.illegal).toBeGreaterThan(300)
  })
})
describe("highly concurrent histories", () => {
  it.each<readonly [Kind, number]>([["register", 200], ["list", 200], ["transactions", 200]])(
    "of a %s, ten at a time with lost responses, get a verdict, and valid ones are linearizable", (kind, seeds) => {
      const verdicts: Record<string, number> = {}
      for (let seed = 1; seed <= seeds; seed++) {
        const { type } = verdict(served(kind, seed, 120, 10), 1_000_000)
        verdicts[type] = (verdicts[type] ?? 0) + 1
      }
      expect(verdicts).toEqual({ linearizable: seeds })
    })
  it.each<Kind>(["register", "list", "transactions"])("of a %s with one corrupted response are decided", (kind) => {
    const verdicts: Record<string, number> = {}
    for (let seed = 1; seed <= 200; seed++) {
      const { type } = verdict(bent(served(kind, seed, 60, 6), seed), 1_000_000)
      verdicts[type] = (verdicts[type] ?? 0) + 1
    }
    expect(verdicts["outOfBudget"] ?? 0).toBe(0)
    expect(verdicts["violation"]).toBeGreaterThan(50)
  })
})

it("gives up beyond its budget", () => {
  expect(verdict(served("register", 3, 120, 10), 20)).toMatchObject({ type: "outOfBudget" })
})
