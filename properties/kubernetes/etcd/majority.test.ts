/** A majority must have a lasting leader exactly while its own members and links have no fault. */
import { expect, it } from "vitest"
import { majority } from "#properties/kubernetes/etcd/majority.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"

const property = named(majority, "etcd.connected-majority-keeps-leader")

const up: ReadonlyArray<Given> = [0, 1, 2].map((i) => [0, `etcd/${i}`, { type: "raft.recovered", members: 3 }])
const cut = (id: number, from: ReadonlyArray<string>, to: ReadonlyArray<string>): Given =>
  [0, "world", { type: "fault.injected", fault: { id, type: "network.partition", from, to, oneWay: true } }]
/** For a minute, etcd/0 leads etcd/1 and loses the leadership again after each `lasts_ms`. */
const terms = (lasts_ms: number): ReadonlyArray<Given> => Array.from({ length: 60_000 / lasts_ms }, (_, term) => {
  const [began_ms, ended_ms] = [term * lasts_ms + 100, (term + 1) * lasts_ms]
  return [[began_ms, "etcd/0", { type: "raft.elected", term }],
    [began_ms, "etcd/1", { type: "raft.followed", term, leader: "etcd/0" }],
    ...[0, 1].map((i) => [ended_ms, `etcd/${i}`, { type: "raft.followed", term: term + 1, leader: "" }])] as Given[]
}).flat()
const timeouts = (member: number): ReadonlyArray<Given> => Array.from({ length: 60 }, (_, i) =>
  [(i + 1) * 1_000, `etcd/${member}`, { type: "raft.electionTimedOut", term: 1 }])

it("leaders that are deposed at once do not count, even if the third member is partitioned", () => {
  const oneWay = cut(1, ["cp-0", "cp-1"], ["cp-2"])
  expect(broken(property, [...up, oneWay, ...terms(2_000)])).toContain("etcd/0, etcd/1 have been connected")
  expect(broken(property, [...up, oneWay, ...terms(10_000)])).toBeUndefined()
})
it("members without a connected majority need no leader", () => {
  expect(broken(property, [...up, ...timeouts(0)])).toContain("have been connected")
  const crash: Given = [0, "machine/cp-2", { type: "process.crashed", process: "etcd/2" }]
  expect(broken(property, [...up, crash, cut(1, ["cp-0"], ["cp-1"]), ...timeouts(0)])).toBeUndefined()
})
it("one member of the majority may be cut off from the leader that another one follows", () => {
  const led: ReadonlyArray<Given> = [[100, "etcd/2", { type: "raft.elected", term: 1 }],
    [100, "etcd/1", { type: "raft.followed", term: 1, leader: "etcd/2" }]]
  expect(broken(property, [...up, cut(1, ["cp-2"], ["cp-0"]), ...led, ...timeouts(0)])).toBeUndefined()
})
