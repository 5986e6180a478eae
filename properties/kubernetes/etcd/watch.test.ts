/** What the chart and the properties accept of an etcd watch. */
import { expect, it } from "vitest"
import { notifications } from "#properties/kubernetes/etcd/notifications.ts"
import { broken, named } from "#properties/testing/history.ts"
import { firstRejected } from "#properties/testing/scripted-cluster.ts"

it("a watch that has sent events can be canceled as compacted, but only if it is behind the compaction", () => {
  const canceledAt = (compactRevision: number) => firstRejected("etcd.watch", [
    [0, { type: "etcdWatch.opened", prefix: "/", revision: 4, startRevision: 0 }],
    [1, { type: "etcdWatch.sent", revision: 5, keys: ["/a"] }],
    [2, { type: "etcdWatch.canceled", reason: "compacted", compactRevision }]
  ])
  expect([canceledAt(7), canceledAt(6)]).toEqual([-1, 2])
})

it("a watch that has only been notified of a revision can still be canceled for a compaction before it", () => {
  const after = (event: object) => firstRejected("etcd.watch", [
    [0, { type: "etcdWatch.opened", prefix: "/", revision: 4, startRevision: 0 }],
    [1, { type: "etcdWatch.progressed", revision: 9 }],
    [2, event]
  ])
  expect(after({ type: "etcdWatch.canceled", reason: "compacted", compactRevision: 7 })).toBe(-1)
  expect(after({ type: "etcdWatch.sent", revision: 9, keys: ["/a"] })).toBe(2)
})

it("a revision is neither sent twice, sent after its progress notification, nor notified twice", () => {
  const violation = (...types: ReadonlyArray<"sent" | "progressed">) =>
    broken(named(notifications, "etcd.watch-no-duplicates"),
      types.map((type, at_ms) => [at_ms, "etcd/0", { type: `etcdWatch.${type}`, revision: 5 }, "1/1"]))
  expect(violation("sent", "progressed")).toBeUndefined()
  expect(violation("sent", "sent")).toContain("sent revision 5")
  expect(violation("progressed", "sent")).toContain("sent revision 5")
  expect(violation("progressed", "progressed")).toContain("twice")
})
