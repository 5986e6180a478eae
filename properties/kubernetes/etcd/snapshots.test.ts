/** The snapshot properties on written histories, each with and without the violation. */
import { expect, it } from "vitest"
import { keyDigest } from "#model/events/etcd-snapshot.ts"
import { snapshots } from "#properties/kubernetes/etcd/snapshots.ts"
import { broken, type Given, named } from "#properties/testing/history.ts"

const at = (type: string, fields: object): Given => [1, "etcd/0", { type, ...fields }]
const marked = (revision: number): Given => [1, "etcd", { type: "history.marked", key: "k", revision, compacted: 0 }]
const applied = (index: number, revision: number) => at("entry.applied", { index, term: 1, revision, proposal: "p" })

it("a snapshot has the term, revision and keys of its own entry, not those of a later one", () => {
  const property = named(snapshots, "etcd.snapshot-matches-committed-state")
  const loaded = (fields: object) => broken(property, [marked(2), applied(1, 2), marked(3), applied(2, 3),
    at("snapshot.loaded", { index: 1, term: 1, revision: 2, digest: keyDigest("k", 2), ...fields })])
  expect(loaded({})).toBeUndefined()
  expect(loaded({ digest: keyDigest("k", 3) })).toContain("keys differ")
  expect(loaded({ revision: 3 })).toContain("expected term 1 and revision 2")
  expect(loaded({ term: 2 })).toContain("expected term 1")
  expect(loaded({ index: 3 })).toContain("no member has applied")
})

it.each(["snapshot.logCompacted", "snapshot.walReleased"])("%s needs a saved snapshot", (type) => {
  const property = named(snapshots, "etcd.compaction-covered-by-snapshot")
  const before = [at("snapshot.saved", { index: 5 }), at("snapshot.taken", { index: 9 })]
  expect(broken(property, [...before, at(type, { index: 5 })])).toBeUndefined()
  expect(broken(property, [...before, at(type, { index: 6 })])).toContain("its snapshot ends at entry 5")
})

it("a restart keeps the state up to which the WAL was released", () => {
  const recovered = (index: number) => broken(named(snapshots, "etcd.snapshot-survives-restart"),
    [at("snapshot.walReleased", { index: 5 }), at("raft.recovered", { applied: index })])
  expect(recovered(5)).toBeUndefined()
  expect(recovered(4)).toContain("released its WAL up to entry 5")
})

it("an installed snapshot is ahead of the applied entries", () => {
  const installed = (index: number) => broken(named(snapshots, "etcd.applied-index-monotonic"),
    [applied(5, 2), at("snapshot.installed", { index })])
  expect(installed(6)).toBeUndefined()
  expect(installed(5)).toContain("after it had applied entry 5")
})
