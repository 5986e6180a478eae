/** Committed objects are recorded under the chart that their kind names, so that simulated runs exercise that chart. */
import { expect, it } from "vitest"
import { stateOf } from "#impl/api-server/ground-truth/states.ts"
import { type ApiObject, kinds, typedResources } from "#model/kinds.ts"

it.each(typedResources)("%s are recorded in the states of their chart", (resource) => {
  const { chart, kind } = kinds[resource]
  const object = { kind, metadata: {}, spec: {}, status: { phase: "Pending" }, endpoints: [] } as unknown as ApiObject
  expect(stateOf(object, false).chart).toBe(chart)
})
