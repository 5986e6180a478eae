import { expect, it } from "vitest"
import { replaceable } from "#model/events/replaceable.ts"
import { internalProperties } from "#properties/kubernetes/internal.ts"
import { isCheckable, propertiesOf } from "#properties/kubernetes/replaced.ts"

const all = [...new Set(replaceable.flatMap(propertiesOf))]

it("every property of the scheduler and the controllers applies from the outside, or is marked internal", () => {
  const unmarked = all.filter((property) => !isCheckable(property) && !internalProperties.has(property.id))
  expect(
    unmarked.map(({ id }) => id),
    "restate these with history.views, or list them in internal.ts"
  ).toEqual([])
})

it("a property that is marked internal exists, and does not apply from the outside", () => {
  const uncheckable = new Set(all.filter((property) => !isCheckable(property)).map(({ id }) => id))
  expect([...internalProperties.keys()].filter((id) => !uncheckable.has(id))).toEqual([])
})

it("a property of an optional profile applies from the outside", () => {
  expect(all.filter((property) => property.profile !== undefined && !isCheckable(property))).toEqual([])
})
