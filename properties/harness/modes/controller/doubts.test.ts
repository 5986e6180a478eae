import { rmSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { coverageDoubt, coverageSummary } from "#harness/modes/controller/coverage-report.ts"
import { sampleOutcomes, wroteOnlyStatus } from "#harness/modes/controller/sample-report.ts"
import { StateTracker } from "#harness/modes/controller/trials/state.ts"
import { OutputDirectory } from "#harness/report/output-directory.ts"
import { newDirectory } from "#properties/testing/cli.ts"

it("doubts a check in which most of the reconciler's package never ran, whatever else did", () => {
  const out = newDirectory()
  onTestFinished(() => rmSync(out, { recursive: true }))
  const block = (file, name, statements, hasRun) => ({ file, function: name, startLine: 1, statements, hasRun })
  const summaryWith = (hasRun) => {
    const own = [block("m/c/r.go", "*R.Reconcile", 4, true), block("m/c/r.go", "apply", 6, hasRun)]
    const others = [block("m/main.go", "main", 90, true), block("m/c/zz_generated.go", "DeepCopy", 500, false)]
    return coverageSummary([...own, ...others], {}, undefined, new OutputDirectory(out, "test"))
  }
  expect(summaryWith(false)).toMatchObject({ covered: 94, statements: 100, unreached: [{ name: "apply" }] })
  expect([false, true].map(summaryWith).map(coverageDoubt)).toEqual([expect.stringContaining("40 %"), undefined])
})

const sample = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "a", namespace: "default", uid: "1" } }
const baselineWith = (status, errors = []) => {
  const tracker = new StateTracker([])
  const object = { ...sample, status }
  tracker.onEvent({ event: { type: "object.created", resource: "widgets.example.com", object } })
  return { samples: [sample], sought: [], created: { state: tracker.state, stored: [object], errors } }
}

it("doubts a check in which the controller wrote only to the samples", () => {
  const own = { verb: "update", group: "example.com", resource: "widgets" }
  const isDoubted = (actions, calls = []) =>
    wroteOnlyStatus({
      baseline: baselineWith({}),
      exploration: { hasActed: true },
      tally: { actions: new Set(actions), calls }
    })
  expect(isDoubted([own, { verb: "list", group: "", resource: "nodes" }], ["GET a:80 /"])).toBe(true)
  expect(isDoubted([own, { verb: "patch", group: "", resource: "nodes" }])).toBe(false)
  expect(isDoubted([own], ["PUT a:80 /"])).toBe(false)
})

it("gives each of several samples with one name the error about its own kind", () => {
  const errors = ['ERROR no key {"widget": "a"}', 'ERROR no disk {"gadget": "a"}']
  const samples = ["Widget", "Gadget", "Gizmo"].map((kind) => ({ ...sample, kind }))
  const baseline = { ...baselineWith({}, errors), samples }
  expect(sampleOutcomes(baseline).map(({ error }) => error)).toEqual([...errors, undefined])
})

it("quotes the error of a sample from its status, or else from the log", () => {
  const ready = (status) => ({ conditions: [{ type: "Ready", status, message: "no license" }] })
  const outcomes = [baselineWith(ready("False")), baselineWith({}, ["ERROR no key"]), baselineWith(ready("True"))]
  expect(outcomes.flatMap(sampleOutcomes)).toMatchObject([
    { status: "Ready=False", hasFailed: true, error: "no license" },
    { hasFailed: true, error: "ERROR no key" },
    { status: "Ready=True", hasFailed: false, error: undefined }
  ])
})
