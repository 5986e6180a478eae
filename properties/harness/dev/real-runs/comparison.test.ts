/** sample.txt names real runs whose objects the simulator all reproduces. A change of impl/ must lose none of them. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { compareWithSimulator } from "#harness/dev/real-runs/comparison.ts"
import { realRuns } from "#harness/search/real-runs/batches.ts"

const sample = readFileSync(new URL("sample.txt", import.meta.url), "utf8")
  .trimEnd()
  .split("\n")
const recordings = new Map(
  realRuns()
    .filter(({ name }) => sample.includes(name))
    .map((recording) => [recording.name, recording])
)
const mismatchesOf = (name, parts) => compareWithSimulator(recordings.get(name), parts).flatMap((one) => one.mismatches)

it.each(sample)("the simulator reproduces each object of %s", (name) => {
  expect(mismatchesOf(name)).toEqual([])
})

it("a kubelet that does not probe a terminating pod is found, and no row explains it", () => {
  const mismatches = mismatchesOf("case-exited-container-ready", { kubelet: { probesWhileTerminating: () => false } })
  expect(mismatches).toContainEqual(
    expect.objectContaining({ paths: expect.arrayContaining(["status.conditions[Ready].status"]), row: undefined })
  )
})
