/** Bookmarks, as cacheWatcher sends them. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { firstRejected, runScript } from "#properties/testing/scripted-cluster.ts"

it("repeats a bookmark every minute on a quiet watch", () => {
  const bookmarks: Array<string> = []
  runScript({ until_ms: 230_000, calls: (api) => Effect.gen(function*() {
    const { resourceVersion } = yield* api.list("configmaps")
    const stream = yield* api.watch("configmaps", { resourceVersion, allowWatchBookmarks: true, timeoutSeconds: 200 })
    yield* api.create("configmaps",
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "default" } })
    for (let event = yield* stream.next; event !== "closed"; event = yield* stream.next) {
      if (event.type === "BOOKMARK") bookmarks.push(event.resourceVersion)
    }
  }) })
  // After 60, 120 and 180 s, and 2 s before the deadline.
  expect(bookmarks).toHaveLength(4)
  expect(new Set(bookmarks).size).toBeLessThan(4)
})

it("the chart accepts a bookmark that is less than a second early", () => {
  const bookmarkedAt = (clock_ms: number) => firstRejected("api-server.watch", [
    [0, { type: "serverWatch.opened", from: 1, required: 0, timeout_ms: 300_000, bookmarks: true }],
    [clock_ms, { type: "serverWatch.bookmarked", revision: 2, events: 1 }]
  ])
  expect([bookmarkedAt(59_100), bookmarkedAt(58_900)]).toEqual([-1, 1])
})
