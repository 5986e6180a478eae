import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { kinds, mutantAt, vocabularyOf, type Kind, type Pick } from "#harness/detection/trace-mutation/mutate.ts"

type Told = Partial<Omit<Line, "event">> & { readonly event: Line["event"] }
const line = (seq: number, at_ms: number, { event, ...more }: Told): Line => ({
  seq, at_ms, clock_ms: at_ms, actor: "etcd/0", chart: "etcd.raft", entity: "etcd/0", state: "follower", ...more, event
})
const lines: ReadonlyArray<Line> = [
  line(0, 0, { event: { type: "raft.electionTimedOut", term: 1 }, state: "preCandidate" }),
  line(1, 5_000, { event: { type: "raft.outvoted", term: 1 }, cause: 0 }),
  line(2, 9_000, { actor: "etcd/1", entity: "etcd/1", event: { type: "raft.electionTimedOut", term: 1 },
    state: "preCandidate", cause: 1 }),
  line(3, 9_000, { event: { type: "entry.applied", index: 1, term: 1, revision: 1, proposal: "" }, cause: 2 })
]
const vocabulary = vocabularyOf(lines)
const first: Pick = () => 0
const mutant = (kind: Kind, at: number, pick = first) => mutantAt(kind, lines, at, vocabulary, pick)!.lines

describe("a mutant", () => {
  it("is renumbered, and no cause comes after its effect", () => {
    for (const kind of kinds) {
      for (let at = 0; at < lines.length; at++) {
        for (let n = 0; n < 4; n++) {
          const found = mutantAt(kind, lines, at, vocabulary, (below) => n % below)
          found?.lines.forEach(({ cause, seq }, i) => {
            expect(seq).toBe(i)
            if (cause !== undefined) expect(cause).toBeLessThan(seq)
          })
        }
      }
    }
  })
  it("lacks the dropped event, whose effects inherit its cause", () => {
    expect(mutant("drop", 1)).toHaveLength(3)
    expect(mutant("drop", 1)[1]).toMatchObject({ actor: "etcd/1", cause: 0 })
  })
  it("duplicates an event", () => {
    expect(mutant("duplicate", 3).slice(3).map(({ event }) => event)).toEqual([lines[3]!.event, lines[3]!.event])
  })
  it("swaps two events of an actor, but not their times", () => {
    const swapped = mutant("swap", 1)
    expect(swapped.map(({ at_ms }) => at_ms)).toEqual([0, 5_000, 9_000, 9_000])
    expect(swapped.map(({ event }) => event.type)).toEqual(["raft.electionTimedOut", "entry.applied",
      "raft.electionTimedOut", "raft.outvoted"])
  })
  it("moves an event earlier or later in time", () => {
    const later = mutant("move", 1, (n) => n === 4 ? 2 : 1)
    expect(later.map(({ at_ms }) => at_ms)).toEqual([0, 9_000, 9_000, 20_000])
    const earlier = mutant("move", 3, (n) => n === 4 ? 1 : 0)
    expect(earlier.map(({ event }) => event.type)).toEqual(["raft.electionTimedOut", "raft.outvoted", "entry.applied",
      "raft.electionTimedOut"])
  })
  it("changes the state, entity, term or revision to a plausible value", () => {
    expect(mutant("state", 1)[1]!.state).toBe("preCandidate")
    expect(mutantAt("entity", lines, 1, vocabulary, first)).toBeUndefined()
    expect(mutant("term", 0)[0]!.event).toMatchObject({ term: -1 })
    expect(mutant("revision", 3)[3]!.event).toMatchObject({ revision: -1 })
    expect(mutantAt("revision", lines, 0, vocabulary, first)).toBeUndefined()
  })
})
