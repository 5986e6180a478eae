import { describe, expect, it } from "vitest"
import { createMachine } from "xstate"
import type { Scope } from "#model/cluster/scope.ts"
import { render, search } from "#harness/model-check/explore.ts"
import { twoPhase } from "#harness/dev/bench/two-phase.ts"
import { xstateSearch } from "#properties/testing/xstate-search.ts"
import { leases, lock } from "#properties/testing/scopes.ts"

const verdictOf = (report: ReturnType<typeof search>, start: string) =>
  report.verdicts.find(({ sentence }) => sentence.startsWith(start))!

describe("the tabulated search agrees with XState's", () => {
  it.each([
    ["a lock, one client", lock({ clients: 1 })],
    ["two clients, losses and duplicates", lock({ clients: 2, losses: 1, duplicates: 1, epochs: 1 })],
    ["two clients, duplicates and retries", lock({ clients: 2, duplicates: 1, epochs: 1, retries: true })],
    ["expiry, crashes, cut", lock({ clients: 2, expires: true, crashes: 1, epochs: 1, losses: 1 })],
    ["time", leases(["a", "b", "c"])]
  ])("%s", (_name, scope) => {
    const { states, transitions, cut } = search({ ...scope, always: {} })
    expect({ states, transitions, cut }).toEqual(xstateSearch(scope))
  })
})

describe("steps whose target is certain to be known", () => {
  const counts = ({ states, transitions, cut }: ReturnType<typeof search>) => [states, transitions, cut]
  const safety = (scope: Scope): Scope => ({ ...scope, always: {}, leadsTo: {} })
  /** A `leadsTo` property needs the graph, so every step is looked up. */
  const withGraph = (scope: Scope): Scope => ({ ...scope, leadsTo: { trivial: { from: () => true, to: () => true } } })
  /** Idle components push the others beyond the 32 bits of a step's read and write sets. */
  const padded = (scope: Scope): Scope => {
    const [first, ...others] = Object.entries(scope.components)
    const idle = Array.from({ length: 30 }, (_, i) => [`idle${i}`, { ...first![1], does: () => [] }] as const)
    return { ...scope, components: Object.fromEntries([first!, ...idle, ...others]) }
  }
  it.each([
    ["faults", lock({ clients: 2, expires: true, crashes: 1, epochs: 1, losses: 1, duplicates: 1 })],
    ["time", leases(["a", "b", "c"])],
    ["conditions on another component, and enough states to choose the low fields", twoPhase(6)],
    ["more than 32 fields", padded(twoPhase(4))]
  ])("are counted like the others: %s", (_name, scope) => {
    expect(counts(search(safety(scope)))).toEqual(counts(search(withGraph(safety(scope)))))
  })
  it.each([50, 5_000])("are counted up to the step that reaches a limit of %i states", (states_max) => {
    const report = search(twoPhase(6), { states_max })
    expect(report.states).toBe(states_max)
    expect(counts(report)).toEqual(counts(search(withGraph(twoPhase(6)), { states_max })))
  })
})

describe("a state with more steps than a batch holds", () => {
  it("is expanded whole, and its counterexample names the right step", () => {
    const chart = createMachine({ initial: "a", states: { a: { on: { stay: "a", go: "b" } }, b: {} } })
    const stays = Array.from({ length: 3_000 }, (_, n) => ({ event: { type: "stay", n } }))
    const scope: Scope = { name: "wide", says: "wide", channels: {}, always: {},
      components: { c: { chart, does: () => [...stays, { event: { type: "go" } }] } } }
    expect(search(scope)).toMatchObject({ states: 2, transitions: 3_001 })
    const { counterexample } = search({ ...scope, always: { stays: (at) => at("c").state === "a" } }).verdicts[0]!
    expect(counterexample!.prefix.map(({ action }) => action)).toEqual(["c: go"])
  })
})

describe("safety", () => {
  it("holds, with exact counts", () => {
    const report = search(lock({ clients: 3, losses: 1 }))
    expect([report.states, report.transitions, report.cut, report.complete]).toEqual([350, 1008, 0, true])
    expect(verdictOf(report, "at most one").verdict).toBe("holds")
    expect(verdictOf(report, "a client holds").verdict).toBe("holds")
  })
  it("is violated by a shortest run", () => {
    const sound = search(lock({ clients: 1, reorders: true, expires: true }))
    const { verdict, counterexample } = verdictOf(sound, "at most")
    expect(verdict).toBe("holds")
    expect(counterexample).toBeUndefined()
    const broken = verdictOf(search(lock({ clients: 2, expires: true })), "at most one")
    expect(broken.verdict).toBe("broken")
    expect(render(broken.counterexample!)).toBe(`   1  c1: client.asked
        c1: "idle" -> "asking"
   2  c2: client.asked
        c2: "idle" -> "asking"
   3  delivered: asks of c1 lock.asked (by "c1")
        server: owner "c1"
   4  server: lock.expired (by "c1")
        server: owner ""
   5  delivered: grants to c1 lock.granted
        c1: "asking" -> "holding"
   6  delivered: asks of c2 lock.asked (by "c2")
        server: owner "c2"
   7  delivered: grants to c2 lock.granted
        c2: "asking" -> "holding"
`)
  })
  it("finds that reordered requests violate the lock's safety", () => {
    expect(verdictOf(search(lock({ clients: 2, reorders: true })), "at most one").verdict).toBe("broken")
  })
  it("reports an unreached sometimes property, which is inconclusive if the search was cut", () => {
    const pigs = (component: string) => ({ "pigs fly": (at: any) => at(component).state === "flying" })
    const silent = search({ ...leases(["a"]), sometimes: pigs("lease") })
    expect(verdictOf(silent, "pigs fly").verdict).toBe("broken")
    const bounded = search({ ...lock({ clients: 1, epochs: 1 }), sometimes: pigs("c1") })
    expect(bounded.cut).toBeGreaterThan(0)
    expect(verdictOf(bounded, "pigs fly").verdict).toBe("unknown")
  })
  it("stops at the limit on states, and is then inconclusive", () => {
    const report = search(lock({ clients: 3, losses: 1 }), { states_max: 50 })
    expect([report.states, report.complete, verdictOf(report, "at most one").verdict]).toEqual([50, false, "unknown"])
  })
})

describe("liveness under weak fairness", () => {
  const asked = "a client that asks"
  it("holds if nothing is lost, or if lost messages are resent", () => {
    expect(verdictOf(search(lock({ clients: 1 })), asked).verdict).toBe("holds")
    const again = search(lock({ clients: 1, losses: 2, retries: true, crashes: 1, full: "dropped" }))
    expect(verdictOf(again, asked).verdict).toBe("holds")
  })
  it("is violated by a quiescent state", () => {
    const { verdict, counterexample } = verdictOf(search(lock({ clients: 1, losses: 1 })), asked)
    expect(verdict).toBe("broken")
    expect(render(counterexample!)).toBe(`   1  c1: client.asked
        c1: "idle" -> "asking"
   2  delivered: asks of c1 lock.asked (by "c1")
        server: owner "c1"
   3  lost: grants to c1 lock.granted
      and nothing more happens
`)
  })
  it("is violated by a loop that is fair to every action", () => {
    const report = search({ ...lock({ clients: 2, retries: true, full: "dropped" }), always: {} })
    const { verdict, counterexample } = verdictOf(report, asked)
    expect(verdict).toBe("broken")
    expect(counterexample!.loop!.length).toBeGreaterThan(2)
    const loop = counterexample!.loop!.map(({ action }) => action)
    expect(loop).toContain("c2: client.returned")
    expect(counterexample!.loop!.every(({ changed }) => changed["c1"]?.after.state !== "holding")).toBe(true)
  })
  it("is inconclusive if the search was cut", () => {
    expect(verdictOf(search(lock({ clients: 1, epochs: 1 })), asked).verdict).toBe("unknown")
  })
})
