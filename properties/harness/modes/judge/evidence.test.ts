import { expect, it } from "vitest"
import { conclusionOf } from "#harness/modes/judge/evidence.ts"

it("has no doubt about an input whose only check is violated at its first case", () => {
  const verdicts = [{ times: 0, verdict: "broken", violations: [{ kind: "safety" }] }]
  expect(
    conclusionOf({ inputs: [], gaps: [], incomplete: [], undecided: [], unknownCharts: [], verdicts } as never)
  ).toMatchObject({
    verdict: "safety",
    doubts: []
  })
})
