/** Inputs that a user composes from the library's arbitraries. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import * as library from "#properties/library.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { drawValues } from "#harness/generate/draw-values.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const { always, check, fault, holds, Inconclusive, inputOf, topology, Violated, workload } = library
const [cluster] = drawValues(topology(), { seed: 1, numRuns: 1 })
const crash = fault(cluster, { types: ["process.crash"] })
const noCrash = always({
  id: "mine.no-crash",
  says: "a claim",
  each: "process.crashed",
  check: () => "crashed"
})
const crashes = fc.array(crash, { minLength: 2, maxLength: 2 }).map((faults) => inputOf({ topology: cluster, faults }))

it("any generated parts make a valid input that keeps all of them", async () => {
  const parts = topology().chain((generated) =>
    fc.record({ topology: fc.constant(generated), operations: workload(generated), faults: fc.array(fault(generated)) })
  )
  const isKept = (given) => {
    const { faults, operations } = inputOf({ ...given, faults: [...given.faults, ...given.faults] })
    expect(operations).toHaveLength(given.operations.length)
    expect(new Set(faults.map(({ id }) => id)).size).toBe(2 * given.faults.length)
  }
  await fc.assert(fc.property(parts, isKept), { seed: 1, numRuns: 30 })
})

it("check() runs the user's inputs, and shrinks a failure", async () => {
  const error = await check({ inputs: crashes, properties: [noCrash], out: newDirectory() }).catch((thrown) => thrown)
  expect(error).toBeInstanceOf(Violated)
  expect(error.findings).toMatchObject([{ property: "mine.no-crash", steps: [expect.stringContaining("crash")] }])
})

it("check() is inconclusive if the user's inputs never exercise the property", async () => {
  const options = { inputs: fc.constant(inputOf({ topology: cluster })), properties: [noCrash], runs: 1 }
  const error = await check({ ...options, out: newDirectory() }).catch((thrown) => thrown)
  expect([error instanceof Inconclusive, error instanceof Violated]).toEqual([true, false])
  expect(error.reasons).toMatchObject([{ claim: "mine.no-crash" }])
})

it("holds() throws the findings as data", async () => {
  const { errorInstance } = await runDetails(fc.property(crashes, holds([noCrash])), { seed: 1, endOnFailure: true })
  expect(errorInstance).toBeInstanceOf(Violated)
  expect(errorInstance.findings).toMatchObject([{ property: "mine.no-crash", kind: "safety" }])
})
