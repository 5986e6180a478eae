/** When the autoscaler may remove a machine that has no Node, and when it must. */
import { expect, it } from "vitest"
import { specification } from "#model/controllers/node-group/scale-up/decision.ts"
import { provision_ms_max } from "#model/limits/controllers/node-group.ts"
import { unmetBy } from "#model/specification.ts"

const viewAt = (now_ms, size_min = 0, state = "running") => {
  const group = { name: "pool", size: 1, size_min, size_max: 2 }
  const instances = [{ id: "i-1", name: "n", group: "pool", state }]
  const unregisteredSince_ms = state === "running" ? { "i-1": 0 } : {}
  return { group, groups: [group], instances, nodes: [], pods: [], backoffs: {}, unregisteredSince_ms, now_ms }
}
const mayDelete = (view) => unmetBy(specification.chart, view, { type: "instance.deleted", id: "i-1" }).length === 0

it("removes a machine without a Node after the full wait, unless its group is at its minimum", () => {
  const views = [viewAt(provision_ms_max), viewAt(provision_ms_max - 1), viewAt(provision_ms_max, 1)]
  expect(views.map(mayDelete)).toEqual([true, false, false])
  expect([...specification.due(viewAt(0))]).toMatchObject([{ name: "cleanup", from_ms: provision_ms_max }])
  expect([...specification.due(viewAt(0, 1))]).toEqual([])
})

it("removes an instance that has failed at once", () => {
  expect([mayDelete(viewAt(0, 1, "failed")), mayDelete(viewAt(0, 0, "pending"))]).toEqual([true, false])
})
