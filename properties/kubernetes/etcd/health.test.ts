/** When the etcd health properties accept lost data or a cancelled watch, and when they report a violation. */
import { describe, expect, it } from "vitest"
import { healthy } from "#properties/kubernetes/etcd/health.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"

const machine = (type: string, at_ms = 0): Given => [at_ms, "machine/cp-0", { type, process: "etcd/0" }]
const member = (type: string, fields: object = {}, at_ms = 0): Given => [at_ms, "etcd/0", { type, ...fields }]

describe("etcd.data-loss-needs-fault", () => {
  const property = named(healthy, "etcd.data-loss-needs-fault")
  const violationAfter = (...then: ReadonlyArray<Given>) =>
    broken(property, [machine("process.started"), member("member.bootstrapped"), ...then])
  const recoversTornLog = (records: number) =>
    [member("wal.truncated", { records, cut: 1 }), member("member.recovered")]
  const empty = member("member.dataLost", { reason: "empty" })

  it("accepts one torn log tail per power loss, even if later starts find the same tail again", () => {
    expect(violationAfter(machine("machine.powerLost"), ...recoversTornLog(7), ...recoversTornLog(7))).toBeUndefined()
    expect(violationAfter(machine("machine.powerLost"), ...recoversTornLog(7),
      ...recoversTornLog(9))).toContain("was not reset")
    expect(violationAfter(machine("machine.powerLost"), member("member.recovered"),
      ...recoversTornLog(7))).toContain("was not reset")
  })
  it("accepts an empty disk after a disk replacement, until the member has bootstrapped again", () => {
    expect(violationAfter(machine("machine.diskReplaced"), empty, empty)).toBeUndefined()
    expect(violationAfter(machine("machine.diskReplaced"), member("member.bootstrapped"),
      empty)).toContain("found its data")
  })
})

describe("a watch", () => {
  const timesOut = (at_ms: number) => member("raft.electionTimedOut", { term: 1 }, at_ms)

  it("on a leaderless member must be cancelled within a deadline that restarts when the member resumes", () => {
    const property = named(healthy, "etcd.leaderless-watch-cancelled")
    const paused = [member("etcdWatch.opened"), timesOut(0), machine("process.paused"),
      machine("process.resumed", 60_000)]
    expect(broken(property, [...paused, timesOut(61_000)])).toBeUndefined()
    expect(broken(property, [...paused, timesOut(70_000)])).toContain("still serves 1 watches")
  })
  it("must not be cancelled for lack of a leader while no fault is active", () => {
    const property = named(healthy, "etcd.healthy-leader-stable")
    const violationAfterCancel = (reason: string) =>
      broken(property, [[0, "world", { type: "run.started" }], member("etcdWatch.canceled", { reason }, 60_000)])
    expect(violationAfterCancel("compacted")).toBeUndefined()
    expect(violationAfterCancel("noLeader")).toContain("for lack of a leader")
  })
})
