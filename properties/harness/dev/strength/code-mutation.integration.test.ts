/** The runs with which `npm run mutate` tests mutants hold on the unmutated cluster. */
import { describe, expect, it } from "vitest"
import { cases, judged } from "#properties/harness/dev/strength/code-mutation/cases.ts"
import { sampleOf } from "#properties/testing/sample.ts"

describe("a run for killing mutants", () => {
  it.each(sampleOf(cases, 8).map((one) => [one.name, one] as const))("%s holds", (_, one) => {
    expect(judged(one, Infinity).broke).toBeUndefined()
  })
})
