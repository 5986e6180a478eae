import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { runOf } from "#properties/testing/kubelet-run.ts"

it("a malformed condition is the kubelet's violation only on a Node that has a kubelet", () => {
  const events = runOf({}, 15_000)
  const created = events("object.created", "nodes")[0]
  const violationsOn = (name) => {
    const { metadata, status, ...node } = created.event.object
    const conditions = [{ type: "Ready", status: "True" }]
    const object = { ...node, metadata: { ...metadata, name }, status: { ...status, conditions } }
    const monitors = new Monitors(properties.filter(({ id }) => id === "kubelet.node-status-correct"))
    return monitors.onEvent([
      ...events.lines.slice(0, created.seq),
      { ...created, event: { ...created.event, object } }
    ])
  }
  expect(violationsOn("worker-1")).toMatchObject([{ message: expect.stringContaining("wrong reason") }])
  expect(violationsOn("of-a-user")).toEqual([])
})
