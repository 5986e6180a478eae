import { beforeAll, expect, it } from "vitest"
import { SuiteMeasurement } from "#harness/dev/strength/suites/generic-defects.ts"
import { nameOfDefect } from "#harness/bugs/generic-defects/defect.ts"
import { casesIn } from "#properties/cases/suites.ts"
import { endpointSliceSuite } from "#properties/cases/components/endpoint-slice.ts"
import { inProcess } from "#properties/testing/cli.ts"

const cellOf = (measurement, name) =>
  measurement.cellOf(measurement.defects.find((defect) => nameOfDefect(defect) === name))

let whole
let oneCase
beforeAll(() => {
  whole = new SuiteMeasurement(endpointSliceSuite, 1)
  oneCase = new SuiteMeasurement(endpointSliceSuite, 1, [[{ ...casesIn(endpointSliceSuite)[0], lasts_ms: 30_000 }]])
})

it("holds without a defect", () => {
  expect([...whole.falseAlarms, ...oneCase.falseAlarms]).toEqual([])
})

it.each([
  "services: ignores adds",
  "pods: ignores updates",
  "pods: ignores deletions",
  "pods: sees only the new object",
  "pods: relist misses deletions",
  "no retry",
  "no wait for own writes"
])("catches the defect '%s'", (name) => {
  expect(cellOf(whole, name)).toMatchObject({
    outcome: "caught",
    why: expect.stringMatching(/^(endpoint-slice|case)\./)
  })
})

it("catches needless writes in a case that lasts long enough", () => {
  expect(cellOf(oneCase, "needless writes").why).toMatch(/^cluster.no-hot-loop in /)
})

it("calls a defect harmless only with a reason, and misses one without an occasion", () => {
  expect(cellOf(oneCase, "nodes: ignores updates").outcome).toBe("harmless")
  expect(cellOf(oneCase, "no retry")).toMatchObject({ outcome: "missed", why: "no case has an occasion for it" })
})

it("names the components with a suite", async () => {
  const { status, stderr } = await inProcess("bugs", "--generic", "--only", "etcd")
  expect(status).toBe(64)
  expect(stderr).toContain("endpoint-slice, scheduler")
})
