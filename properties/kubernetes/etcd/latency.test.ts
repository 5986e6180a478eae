/** The latency properties report late responses, except where an exemption applies. */
import { describe, expect, it } from "vitest"
import type { Event, Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/etcd/latency.ts"
import { alone } from "#properties/framework/property.ts"

const judge = (id: string) => {
  const property = properties.find((one) => one.id === id)
  if (property?.kind !== "always") throw new Error(`no property has the id ${id}`)
  const onEvent = alone(property)
  let seq = 0
  const say = (at_ms: number, actor: string, event: object): string | undefined => onEvent({ seq: seq++, at_ms,
    clock_ms: at_ms, actor, entity: actor, event: event as Event, state: "", chart: "" } as Line)
  say(0, "world", { type: "run.started" })
  const member = (at_ms: number, name: string, event: object) => say(at_ms, name, event)
  for (const name of ["etcd/0", "etcd/1", "etcd/2"]) member(1, name, { type: "raft.recovered", members: 3 })
  return say
}
const fault = (type: string) => ({ type: "fault.injected", fault: { type } })
const crashed = (process: string) => ({ type: "process.crashed", process })

const ask = (took_ms: number, before: (say: ReturnType<typeof judge>) => void = () => {}, name: string,
  outcome = "unknown") => {
  const say = judge(name)
  before(say)
  say(40_000, "api-server/0", { type: "kv.invoked", id: "a", key: "/a", kind: "put" })
  return say(40_000 + took_ms, "api-server/0", { type: "kv.returned", id: "a", outcome })
}

describe("a healthy etcd responds without waiting for a timer", () => {
  const name = "etcd.healthy-response-prompt"
  it("at once, or with the next heartbeat", () => {
    expect(ask(120, undefined, name, "ok")).toBeUndefined()
    expect(ask(600, undefined, name)).toContain("after 600 ms")
    expect(ask(600, (say) => say(39_000, "world", fault("network.slow")), name)).toBeUndefined()
  })
  it("unless a snapshot has skipped the write's entry", () => {
    const timedOut = (installed_ms: number, kind = "put") => {
      const say = judge(name)
      say(40_000, "api-server/0", { type: "kv.invoked", id: "a", key: "/a", kind })
      say(installed_ms, "etcd/1", { type: "snapshot.installed", index: 9 })
      return say(47_000, "api-server/0", { type: "kv.returned", id: "a", outcome: "unknown" })
    }
    expect(timedOut(40_005)).toBeUndefined()
    expect(timedOut(45_000)).toContain("after 7000 ms")
    expect(timedOut(40_005, "get")).toContain("after 7000 ms")
  })
  it("not always with the next heartbeat", () => {
    const say = judge(name)
    const wrong = Array.from({ length: 10 }, (_, i) => {
      say(40_000 + 200 * i, "api-server/0", { type: "kv.invoked", id: `${i}`, key: "/a", kind: "put" })
      return say(40_090 + 200 * i, "api-server/0", { type: "kv.returned", id: `${i}`, outcome: "ok" })
    })
    expect(wrong.filter((text) => text !== undefined)).toHaveLength(1)
  })
  it("many at once with the same heartbeat", () => {
    const say = judge(name)
    const ids = Array.from({ length: 20 }, (_, i) => `${i}`)
    for (const id of ids) say(40_000, "api-server/0", { type: "kv.invoked", id, key: "/a", kind: "put" })
    const wrong = ids.map((id) => say(40_090, "api-server/0", { type: "kv.returned", id, outcome: "ok" }))
    expect(wrong.filter((text) => text !== undefined)).toEqual([])
  })
})

it("a member applies committed entries promptly", () => {
  const apply = (late_ms: number) => {
    const say = judge("etcd.apply-prompt")
    say(40_000, "etcd/0", { type: "entry.applied", index: 7 })
    return say(40_000 + late_ms, "etcd/1", { type: "entry.applied", index: 7 })
  }
  expect(apply(99)).toBeUndefined()
  expect(apply(400)).toContain("400 ms after the first")
})

it("a write that cannot be committed times out", () => {
  const name = "etcd.uncommitted-write-times-out"
  const twoDie = (say: ReturnType<typeof judge>): void => {
    for (const process of ["etcd/1", "etcd/2"]) {
      say(39_000, "world", fault("process.crash"))
      say(39_000, "machine/cp-1", crashed(process))
    }
  }
  expect(ask(7_001, twoDie, name)).toBeUndefined()
  expect(ask(30_000, twoDie, name)).toContain("only after 30000 ms")
  expect(ask(30_000, (say) => say(39_000, "world", fault("network.partition")), name)).toBeUndefined()
})

it("a majority whose leader died elects another", () => {
  const wait = (how: (say: ReturnType<typeof judge>) => void, to_ms: number) => {
    const say = judge("etcd.dead-leader-replaced")
    say(1_000, "etcd/0", { type: "raft.elected", term: 1, voters: [] })
    how(say)
    say(41_200, "etcd/1", { type: "raft.electionTimedOut", term: 1 })
    return say(to_ms, "etcd/1", { type: "raft.electionTimedOut", term: 1 })
  }
  const dies = (process: string) => (say: ReturnType<typeof judge>): void => {
    say(40_000, "world", fault("process.crash"))
    say(40_000, "machine/cp-0", crashed(process))
  }
  expect(wait(dies("etcd/0"), 45_000)).toBeUndefined()
  expect(wait(dies("etcd/0"), 55_000)).toContain("etcd/1, etcd/2 have had no leader")
  expect(wait(dies("etcd/2"), 55_000)).toBeUndefined()
  expect(wait((say) => { dies("etcd/0")(say); dies("etcd/2")(say) }, 55_000)).toBeUndefined()
})

it("a consistent read waits for no timer", () => {
  const read = (took_ms: number, mode = "consistent") => {
    const say = judge("etcd.consistent-read-prompt")
    say(40_000, "api-server/0", { type: "read.requested", mode })
    return say(40_000 + took_ms, "api-server/0", { type: "read.served" })
  }
  expect(read(110)).toBeUndefined()
  expect(read(7_000)).toContain("after 7000 ms")
  expect(read(7_000, "cached")).toBeUndefined()
})
