import { expect, it } from "vitest"
import { modelReport } from "#harness/modes/model-check/report.ts"
import { conclude } from "#harness/report/conclude.ts"
import { search } from "#harness/model-check/explore.ts"

const met = { from: () => true, to: () => true }
const unmet = { from: () => true, to: () => false }
const vacuous = { from: () => false, to: () => false }

it.each([
  ["five properties are met", [met, met, met, met, met], "held"],
  ["the fifth is not met", [met, met, met, met, unmet], "liveness"],
  ["no state has the premise of one", [met, vacuous], "unknown"]
])("the verdict of a scope in which %s", (_, properties, verdict) => {
  const scope = { name: "mine", says: "", components: {}, channels: {}, always: {}, leadsTo: { ...properties } }
  expect(conclude(modelReport([{ ...search(scope), seconds: 0 }])).verdict).toBe(verdict)
})
