/** What the chart and the properties accept of an etcd watch. */
import { expect, it } from "vitest"
import { firstRejected } from "#properties/testing/scripted-cluster.ts"

it("a watch that has sent events can be canceled as compacted, but only if it is behind the compaction", () => {
  const canceledAt = (compactRevision: number) => firstRejected("etcd.watch", [
    [0, { type: "etcdWatch.opened", prefix: "/", revision: 4, startRevision: 0 }],
    [1, { type: "etcdWatch.sent", revision: 5, keys: ["/a"] }],
    [2, { type: "etcdWatch.canceled", reason: "compacted", compactRevision }]
  ])
  expect([canceledAt(7), canceledAt(6)]).toEqual([-1, 2])
})
