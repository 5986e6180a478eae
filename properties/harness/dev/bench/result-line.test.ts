import { expect, it } from "vitest"
import { meetsBound, resultLine } from "#harness/dev/bench/result-line.ts"

it.each([
  [2.5, true, "bound at least 1.50: ok  goal at least 2.00: met"],
  [1.9, true, "bound at least 1.50: ok  goal at least 2.00: MISSED"],
  [1.2, false, "bound at least 1.50: FAILED  goal at least 2.00: MISSED"]
])("a result of %d shows its goal, and fails only on its bound", (value, passes, text) => {
  const result = { name: "speed", unit: "times", value, least: 1.5, goal: { least: 2 } }
  expect(resultLine("search", result)).toContain(text)
  expect(meetsBound(result)).toBe(passes)
})
