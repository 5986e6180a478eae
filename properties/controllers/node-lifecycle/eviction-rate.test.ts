/** Full disruption is derived from the committed nodes alone. */
import { describe, expect, it } from "vitest"
import { evictionRate } from "#properties/controllers/node-lifecycle/eviction-rate.ts"
import { broken, Commits, type Given, named, nodeOf } from "#properties/testing/history.ts"

const property = named(evictionRate, "node-lifecycle.no-taints-in-full-disruption")
const leader = "controller-manager/0"
const leads: Given = [0, leader, { type: "elector.acquired" }, "kube-controller-manager"]
const tainted = nodeOf("a", "Unknown", { taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute",
  timeAdded: "2026-01-01T00:00:00Z" }] })

const lostAt_ms = 1_000
const history = (taintedAt_ms: number, other = "Unknown") => {
  const commits = new Commits()
  const lines = [leads, commits.put(0, "nodes", nodeOf("a")), commits.put(0, "nodes", nodeOf("b")),
    commits.put(lostAt_ms, "nodes", nodeOf("a", "Unknown")), commits.put(lostAt_ms, "nodes", nodeOf("b", other))]
  return [...lines, commits.put(taintedAt_ms, "nodes", tainted)]
}

describe("when every zone is fully disrupted", () => {
  it("the controller taints no node long afterwards", () => {
    expect(broken(property, history(132_000))).toContain("Node a was tainted")
  })
  it("a write that may be in flight, or based on a lagging cache, is exempt", () => {
    expect(broken(property, history(120_000))).toBeUndefined()
    expect(broken(property, history(130_000))).toBeUndefined()
  })
  it("one ready node is enough", () => {
    expect(broken(property, history(500_000, "True"))).toBeUndefined()
  })
})
