import { expect, it } from "vitest"
import zeroFields from "#impl/api-server/zero-fields.json" with { type: "json" }
import { omittedCounts } from "#model/objects/omitted-counts.ts"

it.each([...omittedCounts])("the counts of a %s are those that Go omits", (kind, counts) => {
  const [, { omitted }] = Object.entries(zeroFields).find(([name]) => name.endsWith(`_${kind}Status`))
  expect(omitted.filter((field) => field !== "observedGeneration").toSorted()).toEqual(counts)
})
