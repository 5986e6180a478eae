/** A wrong commit rule is visible on the disks, even when no crash exposes it. */
import { describe, expect, it } from "vitest"
import { durable } from "#properties/kubernetes/etcd/durable.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"

const onMajority = named(durable, "etcd.applied-entry-on-majority")
const byItsLeader = named(durable, "etcd.commit-needs-current-term")

const up: ReadonlyArray<Given> = [0, 1, 2].map((i) => [0, `etcd/${i}`, { type: "raft.recovered", members: 3 }])
const has = (i: number, from: number, to: number, term: number, inTerm?: number): Given => [1, `etcd/${i}`,
  { type: "entry.persisted", from, to, term, ...(inTerm === undefined ? {} : { inTerm }) }]
const applies = (i: number, index: number, term: number): Given => [1, `etcd/${i}`,
  { type: "entry.applied", index, term, revision: 1, proposal: "" }]

describe("an applied entry", () => {
  it("is on the disks of a majority", () => {
    expect(broken(onMajority, [...up, has(0, 1, 1, 1), applies(0, 1, 1)])).toContain("not on a majority")
    expect(broken(onMajority, [...up, has(0, 1, 1, 1), has(1, 1, 1, 1), applies(0, 1, 1)])).toBeUndefined()
  })
  it("is on the disk of the member that applies it", () => {
    const own = named(durable, "etcd.applied-entry-matches-wal")
    const lines = [...up, has(0, 1, 2, 1), has(1, 1, 1, 1), applies(0, 1, 1), applies(1, 1, 1)]
    expect(broken(own, lines)).toBeUndefined()
    expect(broken(own, [...lines, applies(0, 2, 1), applies(1, 2, 1)])).toContain("etcd/1 applied entry 2")
  })
  it("does not count where it was overwritten, or lost with the disk", () => {
    const both = [...up, has(0, 1, 2, 1), has(1, 1, 2, 1)]
    expect(broken(onMajority, [...both, has(1, 2, 2, 2), applies(0, 1, 1), applies(0, 2, 1)])).toContain("entry 2")
    const lost: Given = [1, "etcd/1", { type: "member.dataLost", reason: "empty" }]
    expect(broken(onMajority, [...both, lost, applies(0, 1, 1)])).toContain("entry 1")
  })
  it("counts where it is recovered after a crash", () => {
    const again: Given = [2, "etcd/1", { type: "raft.recovered", members: 3 }]
    const lines = [...up, has(0, 1, 1, 1), has(1, 1, 1, 1), again, has(1, 1, 1, 1, 3), applies(0, 1, 1)]
    expect(broken(onMajority, lines)).toBeUndefined()
    expect(broken(byItsLeader, lines)).toBeUndefined()
  })
})

describe("figure 8 of the raft paper", () => {
  const first = [...up, has(0, 1, 1, 1), has(1, 1, 1, 1), applies(0, 1, 1), has(0, 2, 2, 2), has(2, 1, 1, 1, 3)]
  it("an earlier leader's entry is not committed by counting its replicas", () => {
    const lines = [...first, has(1, 2, 2, 2, 4), applies(0, 2, 2)]
    expect(broken(onMajority, lines)).toBeUndefined()
    expect(broken(byItsLeader, lines))
      .toContain("entry 2 of term 2, which reached a majority only in later terms")
  })
  it("it is committed together with a later leader's own entry, or by its own leader", () => {
    expect(broken(byItsLeader, [...first, has(1, 2, 2, 2, 4), has(0, 3, 3, 4), has(1, 3, 3, 4), applies(0, 2, 2),
      applies(0, 3, 4)])).toBeUndefined()
    expect(broken(byItsLeader, [...first, has(1, 2, 2, 2), applies(0, 2, 2)])).toBeUndefined()
  })
})

describe("a write that overwrites a log", () => {
  const stays = named(durable, "etcd.committed-entry-stays-on-majority")
  const both = [...up, has(0, 1, 3, 1), has(1, 1, 3, 1), applies(0, 1, 1)]
  const committed = [...both, applies(0, 2, 1), applies(0, 3, 1)]
  it("removes the later entries even without a conflict", () => {
    expect(broken(onMajority, [...both, has(1, 2, 2, 1), applies(0, 2, 1), applies(0, 3, 1)])).toContain("entry 3")
  })
  it("leaves every committed entry on a majority", () => {
    expect(broken(stays, [...committed, has(1, 2, 2, 1)])).toContain("etcd/1 dropped committed entry 3")
    expect(broken(stays, [...committed, has(1, 2, 2, 2)])).toContain("etcd/1 dropped committed entry 3")
    expect(broken(stays, [...committed, has(2, 1, 3, 1), has(1, 2, 2, 1)])).toBeUndefined()
    expect(broken(stays, [...both, has(1, 2, 2, 2)])).toBeUndefined()
  })
  it("counts a member that has the entry in a snapshot, or has lost its disk", () => {
    for (const event of [{ type: "wal.began", index: 3, term: 1 }, { type: "member.dataLost", reason: "empty" }]) {
      expect(broken(stays, [...committed, [1, "etcd/2", event] as Given, has(1, 2, 2, 1)])).toBeUndefined()
    }
  })
})
