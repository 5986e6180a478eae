/** The rules for a drain's evictions, on small views. */
import { expect, it } from "vitest"
import { specification } from "#model/controllers/node-group/scale-down/decision.ts"
import { unmetBy } from "#model/specification.ts"

const node = { metadata: { name: "n" }, spec: {}, status: {} }
const owned = { name: "web", namespace: "default", ownerReferences: [{ kind: "ReplicaSet", controller: true }] }
const refused = (at_ms) => ({ pod: "default/web", at_ms, isAccepted: false })
const unmet = (now_ms, drain = {}, metadata = owned, write = { type: "pod.evicted", pod: "default/web" }) => {
  const pods = [{ metadata, spec: { nodeName: "n" }, status: { phase: "Running" } }]
  const begun = { node: "n", began_ms: 0, isTainted: true, hasFailed: false, evictions: [], ...drain }
  const view = { node, nodes: [node], pods, budgets: [], drain: begun, now_ms }
  return unmetBy(specification.chart, view, write).map(({ condition }) => condition)
}

it("evicts a pod with a controller, 5 s after the drain of its tainted Node began", () => {
  expect(unmet(5_000)).toEqual([])
  expect(unmet(4_999)).toEqual(["hasSettled"])
  expect(unmet(5_000, { isTainted: false })).toEqual(["isTainted"])
  expect(unmet(5_000, { node: "other" })).toEqual(["isAllowedInState"])
  expect(unmet(5_000, {}, { ...owned, ownerReferences: [] })).toEqual(["isReplaced"])
})

it("repeats a refused eviction every 10 s, for 120 s", () => {
  expect(unmet(15_000, { evictions: [refused(5_000)] })).toEqual([])
  expect(unmet(14_999, { evictions: [refused(5_000)] })).toEqual(["isPaced"])
  expect(unmet(15_000, { evictions: [{ ...refused(5_000), isAccepted: true }] })).toEqual(["isPaced"])
  expect(unmet(140_000, { evictions: [refused(5_000), refused(130_000)] })).toEqual(["isPaced"])
})

it("gives up on a refused eviction only at the end of that time", () => {
  const abandonedAt = (now_ms) => unmet(now_ms, { evictions: [refused(5_000)] }, owned, { type: "drain.abandoned" })
  expect([abandonedAt(115_000), abandonedAt(114_999)]).toEqual([[], ["hasCause"]])
})
