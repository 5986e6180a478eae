import { createHash } from "node:crypto"
import { describe, expect, it } from "vitest"
import { Effect } from "effect"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { campaignHere } from "#harness/search/campaign/in-process.ts"
import { Run, run, type Options } from "#harness/run.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { digest, digestInAnotherProcess } from "#harness/run/digest.ts"
import { recorded, reduce } from "#harness/shrink/counterexample.ts"
import { always, eventually, leadsTo } from "#properties/framework/property.ts"
import { verdictOf } from "#properties/testing/reports.ts"

const short = (index: number, seed = 3) => {
  const input = generateWholeRun(seed, index)
  const safety_ms = Math.min(input.safety_ms, 60_000)
  const within = <T extends { readonly at_ms: number }>(items: ReadonlyArray<T>) =>
    items.filter(({ at_ms }) => at_ms <= safety_ms)
  return { ...input, safety_ms, operations: within(input.operations), faults: within(input.faults) }
}
/** Excludes crash-looping programs, whose five-minute back-offs rarely leave the cluster quiescent. */
const withFaults = [...Array(30).keys()].map((index) => short(index))
  .find(({ faults, swarm }) => faults.length > 5 && !swarm.includes("program:crasher"))!

/** A run of the seed whose operations create pods early, and no LimitRange that could forbid them. */
const createsPods = [...Array(20).keys()].find((index) => {
  const { operations } = short(index)
  return operations.every(({ type }) => type !== "range.create")
    && operations.some(({ at_ms, type }) => type === "pod.create" && at_ms > 10_000 && at_ms < 30_000)
})!

describe("a run", () => {
  it("is the same byte for byte, twice and in another process", async () => {
    const input = { ...withFaults, core_ms: 30_000, healed_ms: 120_000 }
    const once = digest(input)
    expect(Number(once.split(" ")[0])).toBeGreaterThan(500)
    expect(digest(input)).toBe(once)
    expect(await Effect.runPromise(digestInAnotherProcess(input))).toBe(once)
    expect(digest({ ...input, seed: input.seed + 1 })).not.toBe(once)
  })

  it("goes through its phases in order, and counts operations and faults", () => {
    const phases: string[] = []
    const record = ({ event }: Line) => {
      if (event.type === "phase.began") phases.push(event.phase)
    }
    const result = run(withFaults, { properties, record })
    expect([result.verdict, result.broken?.message]).toEqual(["held", undefined])
    expect(phases).toEqual(["safety", "core", "healed"])
    // An item with an event trigger happens only if its event does.
    for (const kind of ["faults", "operations"] as const) {
      const came = Object.values(result.counts[kind]).reduce((a, b) => a + b, 0)
      const timed = (withFaults[kind] as ReadonlyArray<Fault | Operation>).filter(({ upon }) => upon === undefined)
      expect(came).toBeGreaterThanOrEqual(timed.length)
      expect(came).toBeLessThanOrEqual(withFaults[kind].length)
    }
    expect(result.rested).toBe(true)
  })

  describe("loses the disk of a member of etcd", () => {
    const topology = { ...withFaults.topology, etcds: 3 }
    const lose = { id: 1, type: "disk.lose", machine: "cp-1" } as const
    const lost = (fault: Fault): number => run(
      { seed: 1, topology, swarm: [], operations: [], choices: [], faults: [fault], safety_ms: 20_000, core_ms: 0,
        healed_ms: 0 }, { properties: [] }).counts.faults["disk.lose"] ?? 0

    it("at its time, once the other members have their logs", () => {
      expect(lost({ ...lose, at_ms: 10_000 })).toBe(1)
    })
    it("at its trigger, although the monitors have not yet received the events of those logs", () => {
      expect(lost({ ...lose, at_ms: 0, upon: { actor: "etcd", event: "raft.elected", nth: 1, delay_ms: 0 } })).toBe(1)
    })
    it("not while no other member has a log, since no majority could ever form", () => {
      expect(lost({ ...lose, at_ms: 0 })).toBe(0)
    })
  })

  it("stops at the violating event, or at the deadline of a liveness property", () => {
    let last: Line | undefined
    const noPods = always("test.pod-exists", "no pod exists", [], () => ({ event }) =>
      event.type === "object.created" && event.resource === "pods" ? event.key : undefined)
    const input = short(createsPods)
    const broken = run(input, { properties: [noPods], record: (line) => {
      last = line
    } })
    expect([broken.verdict, broken.broken?.says]).toEqual(["safety", "no pod exists"])
    expect(broken.broken?.line).toBe(last)
    const never = eventually("test.in-west", "the sun rises in the west", [], () =>
      ({ line: () => {}, holds: () => "it does not" }))
    expect(run({ ...input, healed_ms: 20_000 }, { properties: [never] }))
      .toMatchObject({ verdict: "liveness", broken: { message: "it does not" } })
  })
})

describe("a failure", () => {
  const noDeletion: Options = { properties: [always("test.no-deletion", "no pod is ever deleted", [],
    () => ({ event }) =>
    event.type === "object.deleted" && event.resource === "pods" ? event.key : undefined)] }

  it("is shrunk, and recorded up to the violating event", () => {
    const input = [...Array(30).keys()].map((index) => short(index, 5))
      .find((one) => one.operations.length > 8 && run(one, noDeletion).verdict === "safety")!
    const { broken } = run(input, noDeletion)
    const { input: small, isMinimal } = reduce(input, broken!, noDeletion, Infinity)
    expect(isMinimal).toBe(true)
    expect(small.operations.length).toBeLessThanOrEqual(input.operations.length / 2)
    expect(small.faults.length).toBeLessThanOrEqual(2)
    const lines: Line[] = []
    const again = recorded(small, broken!, noDeletion, (line) => lines.push(line))
    expect(again.broken?.line).toBe(lines.at(-1))
    expect(lines.at(-1)!.event.type).toBe("object.deleted")
  })

  /** When the healed phase of a run began. */
  const healedAt = (input: RunInput, options: Options): number => {
    let at_ms = 0
    run(input, { ...options, record: ({ at_ms: now_ms, event }) => {
      if (event.type === "phase.began" && event.phase === "healed") at_ms = now_ms
    } })
    return at_ms
  }
  const quiet = { ...short(0), operations: [], faults: [], choices: [], safety_ms: 5_000, healed_ms: 60_000 }
  const begins = (wrong: (at_ms: number) => boolean) => ({ at_ms, event }: Line) =>
    event.type === "phase.began" && event.phase === "healed" && wrong(at_ms)

  it("reproduces alone, although the original run's phases ended earlier", () => {
    const early = always("test.phase-long", "the core phase is long", [], () => (line) =>
      begins((at_ms) => at_ms < 200_000)(line) ? "it was not" : undefined)
    const { broken } = run(quiet, { properties: [early] })
    expect(broken?.says).toBe("the core phase is long")
    const small = reduce(quiet, broken!, { properties: [early] }, Infinity)
    expect(small.repeats).toBe(true)
    expect(recorded(small.input, broken!, { properties: [early] }, () => {}).broken?.message).toBe("it was not")
  })

  it("reproduces alone, although another property prolonged the original run", () => {
    const busy = (until_ms: number) => leadsTo("test.time-passes", "time passes", [], () => {
      let now_ms = 0
      return {
        line: ({ at_ms }) => void (now_ms = at_ms),
        open: () => now_ms < until_ms ? [{ entity: "time", since_ms: 0, within_ms: 300_000 }] : []
      }
    }, undefined, true)
    const late = leadsTo("test.phase-short", "the core phase is short", [], () => {
      let since_ms: number | undefined
      return {
        line: (line) => {
          if (begins((at_ms) => at_ms > 60_000)(line)) since_ms = line.at_ms
        },
        open: () => since_ms === undefined ? [] : [{ entity: "it", since_ms, within_ms: 10_000 }]
      }
    })
    const both: Options = { properties: [busy(100_000), late] }
    const { broken } = run(quiet, both)
    expect([broken?.says, healedAt(quiet, both) > 60_000]).toEqual(["the core phase is short", true])
    expect(run(quiet, { properties: [late] }).broken).toBeUndefined()
    const small = reduce(quiet, broken!, both, Infinity)
    expect(small.repeats).toBe(true)
    expect(recorded(small.input, broken!, both, () => {}).broken?.says).toBe("the core phase is short")
  })
})

describe("a campaign", () => {
  it("ends the safety phase of a run with too many events, and its input replays that", () => {
    const options = { properties: [], safetyEvents_max: 300 }
    const given = { ...short(createsPods), safety_ms: 600_000, core_ms: 0, healed_ms: 30_000 }
    const limited = new Run(given, options)
    while (limited.step()) continue
    expect(limited.input.safety_ms).toBeLessThan(60_000)
    expect(run(limited.input, { properties: [] }).counts).toEqual(limited.result().counts)
  })
  it.each([
    ["begins after that limit", { at_ms: 70_000 }],
    ["is in force at that limit", { at_ms: 100, duration_ms: 40_000 }]
  ])("replays a run with too many events, and a fault that %s", (_, times) => {
    const faults = [{ id: 1, type: "machine.powerLoss", machine: "worker-1", ...times }]
    const given = { ...short(createsPods), faults, safety_ms: 600_000, core_ms: 60_000, healed_ms: 60_000 }
    const [first, again] = [[], []]
    const limited = new Run({ ...given, until_ms: 150_000 },
      { properties: [], safetyEvents_max: 300, record: (line) => first.push(line) })
    while (limited.step()) continue
    run(limited.input, { properties: [], record: (line) => again.push(line) })
    expect(limited.input.safety_ms).toBeLessThan(60_000)
    expect(first.at(-1).at_ms).toBeGreaterThan(70_000)
    expect(again).toEqual(first)
  })
  it("is reproducible, counts its runs, and reports what it did not reach", async () => {
    const once = await campaignHere({ seed: 9, runs: 3, properties })
    const again = await campaignHere({ seed: 9, runs: 3, properties })
    const { wall_ms: _, ...rest } = once
    expect(again).toMatchObject(rest)
    expect([verdictOf(once), once.runs, once.missed]).toEqual(["held", 3, []])
    expect(once.never.length).toBeGreaterThan(0)
    expect(once.lines).toBeGreaterThan(1_000)
  })

  it("runs the corpus first, and generates the same runs as without it", async () => {
    const drawn = async (names: ReadonlyArray<string>) => {
      const lines = createHash("sha256")
      const input = { ...short(createsPods), safety_ms: 5_000, core_ms: 0, healed_ms: 0 }
      const all = names.map((name) => ({ name, input, isHint: false }))
      const summary = await campaignHere({ seed: 9, runs: 27, shard: { index: 1, count: 9 }, properties: [],
        generate: { operations: 3, faults: 2 },
        each: (ran) => ran.kind === "numbered" && lines.update(`${ran.run} ${ran.lines} ${ran.virtual_ms}\n`),
        examples: all })
      return { lines: lines.digest("hex"), summary }
    }
    // Every ninth corpus entry and run: the third run is the nineteenth, which a variation follows.
    const one = await drawn(["a"])
    const two = await drawn([..."bcdefghijklmnopqrst"])
    expect(two.lines).toEqual(one.lines)
    expect([one.summary.runs, one.summary.examples, one.summary.variations]).toEqual([3, 1, 1])
    expect([two.summary.runs, two.summary.examples, two.summary.variations]).toEqual([3, 3, 1])
  })

  it("names the corpus entry that violated a property", async () => {
    const never = always("test.nothing-happens", "nothing happens", [], () => ({ event }) => event.type)
    const known = { name: "known", input: short(createsPods), isHint: false }
    const { failures, runs } = await campaignHere({ seed: 9, runs: 2, properties: [never],
      examples: [known] })
    const expected = { runs: 2, failures: [{ run: 0, example: "known", count: 3 }] }
    expect({ runs, failures }).toMatchObject(expected)
  })

  it("continues after a failure, and counts each distinct failure", async () => {
    const seldom = always("test.no-deletion", "no pod is ever deleted", [], () => ({ event }) =>
      event.type === "object.deleted" && event.resource === "pods" ? event.key : undefined)
    const ran: Array<number> = []
    const options = { seed: 5, runs: 8, generate: { operations: 25, faults: 2 } }
    const summary = await campaignHere({ ...options, properties: [seldom], each: ({ run: n }) => ran.push(n) })
    expect(ran).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
    const [failure, ...others] = summary.failures
    expect([others, verdictOf(summary), failure!.broken.says]).toEqual([[], "safety", "no pod is ever deleted"])
    expect(failure!.count).toBeGreaterThan(1)
    expect(run(failure!.input, { properties: [seldom] }).broken?.says).toBe("no pod is ever deleted")
  })

  const endless = { ...short(0), safety_ms: 1e9, operations: [], faults: [] }
  it.each([
    ["memory", () => ({ runs: 1, memory: { isFull: () => true } }), "the heap was nearly full"],
    ["time", () => ({ limit_ms: 100 }), "the time limit was reached"],
    ["its patience", () => ({ runs: 1, signal: AbortSignal.timeout(300) }), "the campaign was stopped"]
  ])("that runs out of %s within a run is inconclusive", async (_, options, why) => {
    const summary = await campaignHere({ seed: 9, inputs: [endless], properties: [], ...options() })
    expect([summary.runs, summary.unfinished, verdictOf(summary)])
      .toEqual([0, [`run 1 did not finish: ${why}`], "unknown"])
  })

  it("is inconclusive if a monitor gave up", async () => {
    const property = always("test.known", "it is known", [], (_history, giveUp) => {
      giveUp?.("it is too hard")
      return () => undefined
    })
    const summary = await campaignHere({ seed: 9, runs: 1, properties: [property], inputs: [short(0)] })
    expect({ undecided: summary.undecided, verdict: verdictOf(summary) }).toEqual({ verdict: "unknown",
      undecided: { runs: 1, first: ["test.known: it is too hard (run 1)"] } })
  })

  it("stops at once when it is aborted, and is inconclusive", async () => {
    const stopped = await campaignHere({ seed: 9, runs: 3, properties, signal: AbortSignal.abort() })
    expect([verdictOf(stopped), stopped.runs, stopped.isAborted]).toEqual(["unknown", 0, true])
  })
})
