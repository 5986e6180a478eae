/** The limits of an etcd member's exemptions. */
import { describe, expect, it } from "vitest"
import { healthy } from "#properties/etcd/health.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"

const machine = (type: string, at_ms = 0): Given => [at_ms, "machine/cp-0", { type, process: "etcd/0" }]
const member = (type: string, fields: object = {}, at_ms = 0): Given => [at_ms, "etcd/0", { type, ...fields }]

describe("a member's log", () => {
  const promise = named(healthy,
    "etcd.data-loss-needs-fault")
  const said = (...then: ReadonlyArray<Given>) =>
    broken(promise, [machine("process.started"), member("member.bootstrapped"), ...then])
  const torn = (records: number) => [member("wal.truncated", { records, cut: 1 }), member("member.recovered")]
  const empty = member("member.dataLost", { reason: "empty" })

  it("may be torn in one place per power loss, and found torn there at each start", () => {
    expect(said(machine("machine.powerLost"), ...torn(7), ...torn(7))).toBeUndefined()
    expect(said(machine("machine.powerLost"), ...torn(7), ...torn(9))).toContain("was not reset")
    expect(said(machine("machine.powerLost"), member("member.recovered"), ...torn(7))).toContain("was not reset")
  })
  it("may be lost with its disk, until the member has a new log", () => {
    expect(said(machine("machine.diskReplaced"), empty, empty)).toBeUndefined()
    expect(said(machine("machine.diskReplaced"), member("member.bootstrapped"), empty)).toContain("found its data")
  })
})

describe("a watch", () => {
  const timesOut = (at_ms: number) => member("raft.electionTimedOut", { term: 1 }, at_ms)

  it("on a leaderless member is cancelled in time, counted from when the member resumed", () => {
    const promise = named(healthy, "etcd.leaderless-watch-cancelled")
    const paused = [member("etcdWatch.opened"), timesOut(0), machine("process.paused"),
      machine("process.resumed", 60_000)]
    expect(broken(promise, [...paused, timesOut(61_000)])).toBeUndefined()
    expect(broken(promise, [...paused, timesOut(70_000)])).toContain("still serves 1 watches")
  })
  it("is not cancelled for lack of a leader while no fault is active", () => {
    const promise = named(healthy, "etcd.healthy-leader-stable")
    const ends = (reason: string) =>
      broken(promise, [[0, "world", { type: "run.started" }], member("etcdWatch.canceled", { reason }, 60_000)])
    expect(ends("compacted")).toBeUndefined()
    expect(ends("noLeader")).toContain("for lack of a leader")
  })
})
