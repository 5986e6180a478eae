/** Checks on synthetic events which leader counts as stable. */
import { expect, it } from "vitest"
import { stableLeader } from "#properties/controllers/node-lifecycle/stable-leader.ts"
import { broken, Commits, type Given, named, nodeOf } from "#properties/testing/history.ts"

const mirrors = named(stableLeader, "node-lifecycle.stable-leader-syncs-taints")

/** The process becomes leader, lists that resource, and leaves an unready node without its taint. */
const idles = (resource: string, listed_ms?: number): ReadonlyArray<Given> => {
  const commits = new Commits()
  const actor = "controller-manager/0"
  const listed: ReadonlyArray<Given> = listed_ms === undefined ? []
    : [[listed_ms, actor, { type: "reflector.listed", resource }, resource]]
  return [commits.put(0, "nodes", nodeOf("n", "False")),
    [1_000, actor, { type: "elector.acquired" }, "kube-controller-manager"],
    [1_000, actor, { type: "reflector.listStarted", resource }, resource], ...listed,
    commits.put(40_000, "nodes", nodeOf("other"))]
}

it.each([["nodeHealth.writeFailed", "n"], ["retry.postponed", "node-lifecycle:n"]])(
  "a leader is disturbed by its own %s only if its client saw a rejection", (type, entity) => {
    const fails = (key: string, code: number) => {
      const actor = "controller-manager/0"
      return broken(mirrors, idles("pods", 1_010).toSpliced(-1, 0,
        [2_000, actor, { type: "request.sent", verb: "patch", resource: "nodes", key }, "1.1"],
        [2_010, actor, { type: "request.answered", code }, "1.1"], [2_010, actor, { type }, entity]))
    }
    expect(fails("n", 409)).toBeUndefined()
    expect(fails("n", 200)).toContain("should have")
    expect(fails("other", 409)).toContain("should have")
  })

it("a leader has no obligations while it waits for the initial lists that its controller needs", () => {
  expect(broken(mirrors, idles("pods", 1_010))).toContain("should have [node.kubernetes.io/not-ready]")
  expect(broken(mirrors, idles("pods"))).toBeUndefined()
  expect(broken(mirrors, idles("pods", 39_000))).toBeUndefined()
  expect(broken(mirrors, idles("secrets"))).toContain("should have")
})

it("a correction that comes too late is a violation", () => {
  const correctedAt = (at_ms: number): string | undefined => {
    const commits = new Commits()
    const unready = nodeOf("n", "False")
    const tainted = { ...unready, spec: { taints: [{ key: "node.kubernetes.io/not-ready", effect: "NoSchedule" }] } }
    return broken(mirrors,
      [commits.put(0, "nodes", unready), ...idles("pods", 1_010).slice(1, -1), commits.put(at_ms, "nodes", tainted)])
  }
  expect(correctedAt(20_000)).toBeUndefined()
  expect(correctedAt(40_000)).toContain("should have")
})
