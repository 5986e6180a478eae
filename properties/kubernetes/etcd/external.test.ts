import { expect, it } from "vitest"
import { externalEtcd } from "#properties/kubernetes/etcd/external.ts"
import { History } from "#properties/framework/history.ts"
import type { Eventually, LeadsTo } from "#properties/framework/property.ts"
import { broken, type Given, lined, named } from "#properties/testing/history.ts"

const withId = <P>(id: string): P => externalEtcd.find((property) => property.id === id) as P

const started: Given = [0, "world", { type: "run.started", etcds: 2 }]
const changed = (type: string, revision: number, id = revision): Given => {
  const object = { metadata: { name: "a", uid: "a" }, data: { id } }
  return [0, "etcd", { type: `object.${type}`, resource: "configmaps", key: "a", revision, object }]
}
const listed = (member: number, revision: number, modRevision?: number): Given => {
  const keys = modRevision === undefined ? [] : [{ key: "a", modRevision, data: `{"id":${modRevision}}` }]
  return [0, `etcd/${member}`, { type: "member.listed", revision, keys }]
}

it("a member may be behind, but must have the keys of the revision that it names", () => {
  const commits = [changed("created", 2), changed("updated", 3), changed("deleted", 4)]
  const violation = (list: Given) => broken(named(externalEtcd, "etcd.member-state-committed"), [...commits, list])
  expect([listed(0, 2, 2), listed(0, 3, 3), listed(0, 4)].map(violation)).toEqual([undefined, undefined, undefined])
  expect(violation(listed(0, 3, 2))).toContain('expected {"id":3} of revision 3')
  expect(violation(listed(0, 3))).toContain("has nothing in a")
  expect(violation(listed(0, 4, 3))).toContain("expected nothing")
})

it("the same data is not committed twice, even if the key was deleted in between", () => {
  const violation = (...commits: ReadonlyArray<Given>) =>
    broken(named(externalEtcd, "etcd.write-committed-once"), commits)
  expect(violation(changed("created", 2), changed("deleted", 3, 2), changed("created", 4))).toBeUndefined()
  expect(violation(changed("created", 2), changed("deleted", 3, 2), changed("created", 4, 2))).toContain("2 and 4")
})

it("a progress notification is not before the watch's start or its last event", () => {
  const violation = (...events: ReadonlyArray<object>) =>
    broken(
      named(externalEtcd, "etcd.progress-notification-resumable"),
      [{ type: "etcdWatch.opened", startRevision: 5 }, ...events].map((event) => [0, "etcd/0", event, "1/1"])
    )
  const progress = (revision: number) => ({ type: "etcdWatch.progressed", revision })
  const sent = { type: "etcdWatch.sent", revision: 7 }
  expect(violation(progress(4), sent, progress(7))).toBeUndefined()
  expect(violation(progress(3))).toContain("expected at least 4")
  expect(violation(sent, progress(6))).toContain("expected at least 7")
})

it("some member owes a write while a fault lasts, and each one afterwards", () => {
  const owing = (...given: ReadonlyArray<Given>) => {
    const monitor = withId<LeadsTo>("etcd.majority-commits-writes").make(new History())
    for (const line of lined([started, ...given])) monitor.line!(line)
    return Array.from(monitor.open(), ({ entity }) => entity)
  }
  const phase = (name: string, ...frozen: Array<string>): Given => [
    0,
    "world",
    { type: "phase.began", phase: name, frozen }
  ]
  const probed: Given = [0, "etcd/0", { type: "member.probed", revision: 2 }]
  expect(owing(phase("safety"))).toEqual([])
  expect(owing(phase("core", "cp-1"))).toEqual(["etcd"])
  expect(owing(phase("core", "cp-1"), probed)).toEqual([])
  expect(owing(phase("core", "cp-1"), probed, phase("healed"))).toEqual(["etcd/0", "etcd/1"])
})

it("at quiescence every member has listed the latest revision since its start", () => {
  const result = (...given: ReadonlyArray<Given>) => {
    const monitor = withId<Eventually>("etcd.members-serve-latest").make(new History())
    for (const line of lined([started, changed("created", 2), listed(0, 2, 2), ...given])) monitor.line!(line)
    return JSON.stringify(monitor.holds())
  }
  const restart: Given = [0, "machine/cp-1", { type: "process.started", process: "etcd/1" }]
  expect(result(listed(1, 2, 2))).toBe("2")
  expect(result(listed(1, 1))).toContain("etcd/1 serves revision 1; expected 2")
  expect(result(listed(1, 2, 2), restart)).toContain("etcd/1 serves revision none")
})
