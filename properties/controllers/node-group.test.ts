/** The controller waits for a machine's Node, counted from when an iteration could last have observed one. */
import { describe, expect, it } from "vitest"
import { provision_ms_max } from "#model/limits/controllers/node-group.ts"
import { properties } from "#properties/controllers/node-group.ts"
import { broken, Commits, type Given, named, nodeOf } from "#properties/testing/history.ts"

const waits = named(properties, "node-group.unregistered-machine-timeout")

/** The machine runs from time 0, has a Node during each of the spans, and is then removed. */
const removed = (at_ms: number, ...spans: ReadonlyArray<readonly [came_ms: number, went_ms?: number]>) => {
  const commits = new Commits()
  const lives = spans.flatMap(([came_ms, went_ms], life): ReadonlyArray<Given> => {
    const node = { ...nodeOf("n"), metadata: { name: "n", uid: `life-${life}` } }
    const came = commits.put(came_ms, "nodes", node)
    return went_ms === undefined ? [came] : [came, commits.drop(went_ms, "nodes", node)]
  })
  return broken(waits, [
    [0, "run", { type: "run.started", cloud: { groups: [{ name: "pool", size_min: 1 }] } }],
    [0, "cloud", { type: "instanceGroup.joined", size: 2 }, "pool"],
    [0, "cloud", { type: "instance.joined", name: "n", group: "pool" }, "i-1"],
    ...lives,
    [at_ms, "cloud", { type: "instance.stopping" }, "i-1"]
  ])
}

describe("a machine that is removed without a drain", () => {
  it("has no Node", () => {
    expect(removed(provision_ms_max, [3_000])).toContain("without draining its Node")
  })
  it("has had the full wait since it was created or since its Node was deleted", () => {
    expect(removed(provision_ms_max - 1)).toBeDefined()
    expect(removed(provision_ms_max)).toBeUndefined()
    expect(removed(provision_ms_max + 59_999, [3_000, 60_000])).toBeDefined()
    expect(removed(provision_ms_max + 60_000, [3_000, 60_000])).toBeUndefined()
  })
  it("is not given a longer wait by a Node that existed only between two iterations", () => {
    expect(removed(provision_ms_max, [3_000, 8_000])).toBeUndefined()
    expect(removed(provision_ms_max + 30_000, [3_000, 60_000], [90_000, 95_000])).toBeDefined()
    expect(removed(provision_ms_max + 60_000, [3_000, 60_000], [90_000, 95_000])).toBeUndefined()
  })
})
