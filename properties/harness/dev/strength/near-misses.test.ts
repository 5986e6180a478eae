import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { nearMisses } from "#harness/dev/strength/near-misses.ts"
import { run } from "#harness/run.ts"

const only = (id) => properties.filter((property) => property.id === id)

it.each(nearMisses)("$allowance does not cover that $behaviour", ({ hides, input, parts, violates }) => {
  const options = { properties: only(violates), waitsFor: only("cluster.quiesces"), hides }
  expect(run(input(), options).broken?.message).toBeUndefined()
  expect(run(input(), { ...options, parts, collect: hides !== undefined }).all.map(({ id }) => id)).toContain(violates)
})
