/** Raft refines the abstract store: under faults, a client of etcd sees only what the abstract store allows. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type * as etcd from "#impl/etcd.ts"
import type { Fault } from "#model/events/faults.ts"
import { bugs } from "#harness/bugs/etcd.ts"
import { isUnknown, notAllowed, watchedChanges } from "#properties/testing/refinement.ts"
import { actions, type ClientHistory, historyOf, type Scenario } from "#properties/testing/store-clients.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const length_ms = 20_000
/** The first election is over by then. */
const at_ms = fc.integer({ min: 2_500, max: length_ms })
const duration_ms = fc.integer({ min: 10, max: 9_000 })

const faultOf = (members: number) => fc.tuple(fc.nat(members - 1), fc.nat(members - 1), duration_ms, fc.boolean())
  .chain(([i, j, duration_ms, oneWay]) => {
    const [process, machine] = [`etcd/${i}`, `cp-${i}`]
    const others = Array.from({ length: members }, (_, k) => `cp-${k}`).filter((name) => name !== machine)
    return fc.constantFrom<object>(
      { type: "process.crash", process, restart_ms: duration_ms }, { type: "process.pause", process, duration_ms },
      { type: "machine.powerLoss", machine, duration_ms },
      { type: "network.partition", from: [machine], to: others, oneWay: false, duration_ms: 5_000 },
      { type: "network.partition", from: [machine], to: others, oneWay: false, duration_ms },
      { type: "network.partition", from: others, to: [machine], oneWay, duration_ms },
      { type: "network.loss", from: machine, to: `cp-${j}`, probability: 0.4, duration_ms },
      { type: "network.slow", from: machine, to: `cp-${j}`, latency_ms: 600, duration_ms },
      { type: "network.reset", from: machine, to: "client" },
      { type: "disk.fail", machine, state: "slow", duration_ms })
  })

const stepsOf = (members: number, at_ms: fc.Arbitrary<number>, length: number) => fc.array(fc.record({
  at_ms, action: fc.constantFrom("put", "put", "put", "swap", "get", "list", "list", ...actions),
  member: fc.nat(members - 1), key: fc.constantFrom("a", "ab", "b")
}), { minLength: length, maxLength: length })

/** Each fault is followed by many requests while an election may be in progress. */
const scenarios: fc.Arbitrary<Scenario> = fc.noBias(fc.constantFrom(3, 3, 3, 3, 5, 1).chain((members) => fc.tuple(
  fc.nat(), stepsOf(members, at_ms, 40), fc.array(at_ms.chain((at_ms) => fc.record({
    fault: faultOf(members).map((fault) => ({ ...fault, at_ms })),
    steps: stepsOf(members, fc.integer({ min: at_ms + 1_000, max: at_ms + 2_000 }), 30)
  })), { minLength: 2, maxLength: 5 })
).map(([seed, steps, bursts]) => ({
  seed, members, length_ms, steps: [...steps, ...bursts.flatMap((burst) => burst.steps)],
  faults: bursts.map(({ fault }, id) => ({ ...fault, id }) as Fault)
}))))

/** The outcomes that make a store hard to use, which the histories must contain for the test to mean anything. */
const outcomesOf = (history: ClientHistory): ReadonlyArray<string> => {
  const committed = new Set([...watchedChanges(history).values()].map(({ kv }) => kv.value))
  const ofCalls = history.calls.flatMap((call) => {
    const { floor, request, response } = call
    const [operation] = request.type === "txn" && request.compare.length === 0 ? request.success : []
    if (isUnknown(call) && operation?.type === "put") return committed.has(operation.value) ? "unanswered" : "lost"
    return response?.type === "error" ? response.code : response?.type === "range" && response.revision < floor
      ? "stale" : []
  })
  return [...ofCalls, ...history.streams.flatMap(({ frames }) =>
    frames.flatMap((frame) => frame.type === "watchCanceled" ? `watch ${frame.reason}` : []))]
}

const check = async (store: "abstract" | Partial<etcd.Parts>) => {
  const outcomes = new Set<string>()
  const { errorInstance } = await runDetails(fc.property(scenarios, (scenario) => {
    const history = historyOf(scenario, store)
    for (const outcome of outcomesOf(history)) outcomes.add(outcome)
    const reason = notAllowed(history)
    if (reason !== undefined) throw new Error(`${reason}\nin ${JSON.stringify(scenario)}`)
  }), { seed: 1, numRuns: Number(process.env["PLIMSOLL_CASES"] ?? 30), endOnFailure: true })
  return { failure: (errorInstance as Error | null)?.message, outcomes: [...outcomes] }
}

describe("the abstract store", () => {
  const hard = ["unanswered", "lost", "stale", "timeout", "noLeader", "compacted", "watch noLeader", "watch compacted"]

  it.each([["the real etcd", {}], ["its own endpoints", "abstract"]] as const)(
    "allows every history of %s, with stale views, outages and unknown outcomes", async (_, store) => {
      const { failure, outcomes } = await check(store)
      expect(failure).toBeUndefined()
      expect(outcomes).toEqual(expect.arrayContaining(hard))
    })

  it("does not allow the reads of a deposed leader (ETCD-18)", async () => {
    const { failure } = await check(bugs.find(({ id }) => id === "ETCD-18")!.parts.etcd!)
    expect(failure).toMatch(/^no order of the requests/)
  })

  it("does not allow a watch that skips its first revision", async () => {
    const watchStart = (requested: number, revision: number) => (requested === 0 ? revision : requested) + 1
    expect((await check({ watchStart })).failure).toMatch(/^no view gives this watch/)
  })
})
