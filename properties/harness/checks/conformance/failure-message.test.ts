/** The messages of conformance failures, and that no reason contradicts its guard. */
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { refusals } from "#model/guard-messages.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { run } from "#harness/run.ts"
import { compile, type Instance } from "#harness/checks/conformance/compile.ts"
import { changesOf, reasonOf, describeContextAndEvent } from "#harness/checks/conformance/failure-message.ts"
import { chartVectors } from "#harness/spec/chart-vectors.ts"
import { draws, sampleEvent } from "#properties/testing/sample-events.ts"

const guardsOf = (chart: string): Readonly<Record<string, (args: { context: unknown; event: unknown }) => boolean>> =>
  (charts[chart]!.implementations as any).guards
/** Returns undefined if the guard throws, because it does not apply to the event. */
const holds = (of: () => boolean): boolean | undefined => {
  try { return of() } catch { return undefined }
}
/** The reasons that are given although the guard holds; counts the guards that did hold. */
const contradictions = (chart: string, context: unknown, event: { readonly type: string }, count: { held: number }) =>
  Object.entries(refusals[chart]!).flatMap(([guard, reasons]) => {
    if (holds(() => guardsOf(chart)[guard]!({ context, event })) !== true) return []
    count.held++
    return reasons.filter(([, when]) => holds(() => when(context, event)) === true)
      .map(([says]) => `${chart} ${guard}: ${says}: ${JSON.stringify(event).slice(0, 300)}`)
  })

describe("reasons", () => {
  it("are never given while the guard holds, on runs with faults", () => {
    const count = { held: 0 }
    const wrong: Array<string> = []
    for (const index of [0, 1]) {
      const instances = new Map<string, Instance>()
      run(generateWholeRun(7, index), { properties: [], record: ({ actor, chart, entity, event, ...rest }) => {
        if (refusals[chart] === undefined) return
        const key = `${actor} ${chart} ${entity}`
        const table = compile(charts[chart]!)
        if (!instances.has(key)) instances.set(key, table.start())
        const judged = { ...rest, actor, entity, ...event }
        wrong.push(...contradictions(chart, instances.get(key)!.context, judged, count))
        table.step(instances.get(key)!, judged)
      } })
    }
    expect(wrong).toEqual([])
    expect(count.held).toBeGreaterThan(500)
  })
  it.each(["etcd.raft", "etcd.disk"])("are never given while the guard holds, on generated events: %s", (chart) => {
    const table = compile(charts[chart]!)
    const types = [...new Set(table.structure.triples.map((triple) => triple.descriptor))]
    const count = { held: 0 }
    for (let seed = 1; seed <= 30; seed++) {
      const draw = draws(seed)
      const instance = table.start()
      for (let i = 0, clock_ms = 0; i < 100; i++) {
        clock_ms += [0, 500, 20_000][draw(3)]!
        const event = sampleEvent(types[draw(types.length)]!, draw, instance.context, clock_ms)
        expect(contradictions(chart, instance.context, event, count)).toEqual([])
        holds(() => table.step(instance, event))
      }
    }
    expect(count.held).toBeGreaterThan(100)
  })
})

describe("a conformance failure", () => {
  const raft = { term: 3, vote: "etcd/2", appliedEver: 12, members: 3 }
  const recovered = { type: "raft.recovered", term: 3, vote: "etcd/2", lastIndex: 10, applied: 9, appliedTerm: 3,
    members: 3, revision: 4 }
  it("states its reason in one sentence", () => {
    expect(reasonOf("etcd.raft", ["keptItsPromises"], raft, recovered))
      .toBe("it requires that event.lastIndex is at least context.appliedEver and event.applied")
    expect(reasonOf("etcd.raft", ["keptItsPromises"], raft, { ...recovered, vote: "" }))
      .toBe("it requires that in the same term, event.vote equals context.vote unless that is empty")
    expect(reasonOf("etcd.raft", ["wonVote"], raft, { actor: "etcd/2", term: 3, voters: ["etcd/0", "etcd/1"] }))
      .toBe("it requires that event.voters contains event.actor")
  })
  it("names the rule that an update of a pod breaks", () => {
    expect(chartVectors("pod.pod").rejected.map(({ reason }) => reason))
      .toEqual(expect.arrayContaining(["its phase cannot go from Running to Pending", "its UID changed"]))
  })
  it("falls back to the guards' sentences if no reason applies", () => {
    expect(reasonOf("hardware.machine", ["becameUp", "jumps"], {}, {}))
      .toBe('becameUp requires: event.nic is "up"; jumps requires: event.by_ms is not 0')
    expect(reasonOf("a chart of the user's own", ["isHeld"], {}, {})).toBe('its guard "is held" is false')
    expect(reasonOf("a chart of the user's own", ["isHeld", "isFree"], {}, {})).toBe("each of its guards is false")
  })
  it("shows small differing fields, never a whole object", () => {
    expect(describeContextAndEvent(raft, recovered, 5)).toBe("; chart context: appliedEver 12; " +
      "event: lastIndex 10, applied 9, appliedTerm 3, revision 4")
    const object = (replicas: number, generation: number) => ({
      metadata: { uid: "u", generation, resourceVersion: "7" },
      spec: { replicas, template: { deep: ["x".repeat(900)] } } })
    const said = describeContextAndEvent({ uid: "u", generation: 1, quiet_ms: 2, limits: { timeout_ms: 9 } },
      { type: "object.updated", key: "k", object: object(5, 3), previous: object(3, 1) }, 40)
    expect(said).toBe("; chart context: generation 1, quiet_ms 2, timeout_ms 9; event: key k, " +
      "resourceVersion 7, generation 3, clock_ms 40; changes: metadata.generation 1 → 3, spec.replicas 3 → 5")
  })
  it("names a long changed value by its path only", () => {
    expect(changesOf({ a: "x".repeat(99), b: 1 }, { a: "y", b: 1, c: [1] })).toEqual(["a", "c nothing → [1]"])
  })
})
