import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { conditionCoverage, TargetCounts } from "#harness/search/campaign/target-counts.ts"
import { Run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const ofJobs = properties.filter(({ id }) => id.startsWith("job."))

/** What a run with one Job, whose pod exits with that code, leaves to be seen of the condition. */
const lacksOf = (condition: string, exitCode: number) => {
  const containers = [{ name: "main", image: "job:1", args: ["--run-ms=1000", `--exit-code=${exitCode}`] }]
  const spec = { backoffLimit: 2, template: { spec: { restartPolicy: "Never", containers } } }
  const operations = [{ type: "job.create", id: 1, at_ms: 20_000, name: "batch-0", spec }]
  const run = new Run({ ...smallRun([]), operations, safety_ms: 80_000 }, { properties: ofJobs, findsTargets: true })
  while (run.step());
  const counts = new TargetCounts()
  counts.addRun(run.targets.keys())
  const { missing } = conditionCoverage(counts.counts(), ofJobs)
  return missing.find((other) => other.condition === `job-controller/${condition}`)?.lacks ?? []
}

it("a back-off is the only reason against a new pod only in a run in which a pod fails", () => {
  expect(lacksOf("createsMissingPod/isAfterBackOff", 1)).toEqual([])
  expect(lacksOf("createsMissingPod/isAfterBackOff", 0)).toEqual(["decisive"])
})

it("a rule that allowed no write lacks both sides", () => {
  expect(lacksOf("releasesPod/isUnselected", 0)).toEqual(["true", "decisive"])
})

it("counts the runs that reach each target", () => {
  const counts = new TargetCounts()
  counts.addRun(["a"])
  counts.addRun(["a", "b"])
  expect(counts.counts()).toEqual({ a: 2, b: 1 })
})
