/** The golden trace replays byte for byte, and has the same violation. */
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { partsOf } from "#harness/bugs/catalogue.ts"
import { judging, record } from "#harness/options/checks.ts"
import { readTrace } from "#harness/saved/stored.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { simulatorVersion } from "#harness/run/simulator-version.ts"

it("traces/golden.ndjson replays (npx plimsoll replay traces/bugs/api-01.json --to traces/golden.ndjson)", () => {
  const trace = readTrace(fileURLToPath(new URL("../../../traces/golden.ndjson", import.meta.url)))
  const { bug, broke, why, input } = trace.header
  const { text, result } = record(decodeRunInput(input), judging(partsOf(bug!)).options, { why }, broke)
  expect(result.broken?.id).toBe(broke?.id)
  expect(trace.header.simulator).toBe(simulatorVersion)
  const lines = text.split("\n").slice(1, -2)
  const different = trace.text.findIndex((line, i) => line !== lines[i])
  expect({ different, lines: lines.length }).toEqual({ different: -1, lines: trace.text.length })
})
