import { expect, it } from "vitest"
import { extrasOf, lackedOf } from "#harness/dev/real-runs/mismatches.ts"

/** Each argument is a time in seconds and the fields from then on. The run ends at 100 s. */
const life = (...given) => ({
  versions: given.map(([from_s, fields], index) => ({
    fields: new Map(Object.entries(fields)),
    text: JSON.stringify(fields),
    from_ms: 1_000 * from_s,
    until_ms: 1_000 * (given[index + 1]?.[0] ?? 100)
  }))
})
const kindsOf = (mismatches) => mismatches.map(({ kind }) => kind)

const pending = { phase: "Pending", sandbox: "False" }
const withSandbox = { phase: "Pending", sandbox: "True" }
const running = { phase: "Running", sandbox: "True" }
const simulated = life([0, pending], [20, running])

it("a version that the simulator lacks counts, unless it is a brief part of the next change", () => {
  expect(kindsOf(lackedOf(life([0, pending], [5, withSandbox], [20, running]), [simulated]))).toEqual(["version"])
  expect(lackedOf(life([0, pending], [19, withSandbox], [20, running]), [simulated])).toEqual([])
  const failed = { phase: "Failed", sandbox: "True" }
  expect(kindsOf(lackedOf(life([0, pending], [19, failed], [20, running]), [simulated]))).toEqual(["version"])
})

it("a change needs its order and its time", () => {
  expect(kindsOf(lackedOf(life([0, running], [20, pending]), [simulated]))).toEqual(["change"])
  expect(kindsOf(lackedOf(life([0, pending], [40, running]), [simulated]))).toEqual(["time"])
  expect(lackedOf(life([0, pending], [30, running]), [simulated])).toEqual([])
})

it("a version that Kubernetes lacks counts only if it lasts in every simulated run", () => {
  const lasting = { lives: [life([0, pending], [5, withSandbox], [20, running])], end_ms: 100_000 }
  const without = { lives: [simulated], end_ms: 100_000 }
  expect(kindsOf(extrasOf([simulated], [lasting, lasting]))).toEqual(["extra"])
  expect(extrasOf([simulated], [lasting, without])).toEqual([])
})
