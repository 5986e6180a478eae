/** Checks whether the state that a controller had observed when it wrote is known. */
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { recentRevisions } from "#properties/controller/recent.ts"
import { staleSync } from "#properties/controller/staleness.ts"
import { Commits, type Given, podOf } from "#properties/testing/history.ts"
import { History } from "#properties/history.ts"

const actor = "controller-manager/0"
const started: ReadonlyArray<Given> =
  [[0, "world", { type: "run.started" }], [0, "machine/0", { type: "process.started", process: actor }]]
const reports = (at_ms: number, resourceVersion: number): Given => [at_ms, actor,
  { type: "reflector.reported", resource: "pods", resourceVersion }, "pods"]
const syncs = (at_ms: number): Given => [at_ms, actor, { type: "sync.began", uid: "s" }, "replicaset:default/web"]

/** A pod is created, by default at 1 s. The controller writes for its ReplicaSet at 30 s. */
const isRecent = (before: ReadonlyArray<Given>, created_ms = 1_000): boolean => {
  const commits = new Commits()
  const created = commits.put(created_ms, "pods", podOf("web-1", "u"))
  const lines = [...started, created, ...before, commits.put(30_000, "pods", podOf("web-2", "v"))]
    .map(([at_ms, by, event, entity], seq) => ({ at_ms, actor: by, event, entity, seq }) as unknown as Line)
  const history = new History()
  for (const line of lines) history.onEvent(line)
  return staleSync(history, lines.at(-1)!, "s") === undefined
}

describe("a controller's view", () => {
  it("is assumed to be recent if the trace has no sync events", () => {
    expect(isRecent([])).toBe(true)
  })
  it("is as old as its informer caches", () => {
    expect(isRecent([reports(29_000, 2), syncs(29_000)])).toBe(true)
    expect(isRecent([reports(900, 1), syncs(29_000)])).toBe(false)
    expect(isRecent([reports(900, 1), syncs(18_000), reports(19_000, 2), syncs(29_000)])).toBe(true)
  })
  it("is unknown while it has no watch, even if the informer reports its revision", () => {
    const lost: Given = [5_000, actor, { type: "reflector.watchEnded", resourceVersion: 2 }, "pods"]
    const back: Given = [15_000, actor, { type: "reflector.watched", resourceVersion: 2 }, "pods"]
    expect(isRecent([lost, reports(9_000, 2)])).toBe(false)
    expect(isRecent([lost, reports(9_000, 2), back])).toBe(true)
  })
  it("is older if its requests are slow", () => {
    expect(isRecent([reports(2_000, 2), syncs(2_000)])).toBe(false)
    expect(isRecent([reports(17_000, 1), syncs(25_000)], 18_000)).toBe(false)
    expect(isRecent([reports(17_000, 1), syncs(25_000)], 22_000)).toBe(true)
  })
})

describe("the recent states", () => {
  it("include a pod that was created and deleted between two changes of the owner", () => {
    const commits = new Commits()
    const ownerReferences = [{ uid: "s", controller: true }]
    const pod = podOf("web-1", "u", {}, {}, { ownerReferences })
    const set = { kind: "ReplicaSet", metadata: { name: "web", namespace: "default", uid: "s" }, spec: {}, status: {} }
    const lines = [commits.put(1_000, "replicasets", set), commits.put(30_000, "pods", pod),
      commits.drop(30_100, "pods", pod), commits.put(30_200, "replicasets", set)]
      .map(([at_ms, by, event, entity], seq) => ({ at_ms, actor: by, event, entity, seq }) as unknown as Line)
    const history = new History()
    for (const line of lines) history.onEvent(line)
    const counts = [...recentRevisions(history, "pods", lines.at(-1)!)]
      .map((revision) => history.at(revision).pods.by("owner", "s").length)
    expect(counts).toContain(1)
    expect(counts).toContain(0)
  })
})
