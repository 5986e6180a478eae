/** How long a static pod may lack its mirror pod after its Node was created. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { broken, Commits, named } from "#properties/testing/history.ts"
import { manifestOf } from "#properties/testing/kubelet-history.ts"

const created_ms = 100_000
const nodeOf = (uid) => ({ kind: "Node", metadata: { name: "n", uid }, spec: {}, status: {} })

const messageAfter = (wait_ms, { isRecreated }) => {
  const commits = new Commits()
  const { started, written } = manifestOf()
  const earlier = isRecreated ? [commits.put(0, "nodes", nodeOf("old")), commits.drop(0, "nodes", nodeOf("old"))] : []
  return broken(named(properties, "kubelet.mirror-pod-created-promptly"), [
    [0, "world", { type: "run.started", workers: [] }],
    ...written,
    started,
    ...earlier,
    commits.put(created_ms, "nodes", nodeOf("new")),
    commits.put(created_ms + wait_ms, "nodes", nodeOf("new"))
  ])
}

it("a kubelet may wait for the pod's next sync if the Node was created again", () => {
  expect(messageAfter(70_000, { isRecreated: true })).toBeUndefined()
})

it.each([
  ["for longer than one sync period", 150_000, { isRecreated: true }],
  ["for its first Node", 70_000, { isRecreated: false }]
])("a kubelet may not wait %s", (_, wait_ms, situation) => {
  expect(messageAfter(wait_ms, situation)).toContain("without a mirror pod")
})
