/** A sync whose creation of a ReplicaSet meets the Deployment's own one copies the revision, and sets no condition. */
import { readFileSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import { afterAll, expect, it } from "vitest"
import { statusWrites } from "#model/controllers/deployment/status.ts"
import { judged, Scratch } from "#properties/testing/judge-inputs.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

/** The start of a recording of Kubernetes 1.34, whose controller manager got its responses and watch events late. */
const recording = () => {
  const text = gunzipSync(readFileSync("traces/fixtures/recorded-alarms/own-replica-set-exists.ndjson.gz")).toString()
  const records = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
  const versions = records.flatMap(({ object }) => (object?.kind === "Deployment" ? [object] : []))
  const after = versions.find(({ metadata, status }) => metadata.annotations && !status.conditions)
  const before = versions
    .slice(0, versions.indexOf(after))
    .findLast(({ metadata }) => metadata.uid === after.metadata.uid)
  return { records, before, after }
}

it("a recording may show a revision without Progressing, but no other change of the status with it", async () => {
  const { after, records } = recording()
  const check = () => judged(scratch.write(records), { only: ["deployment.conditions-match-counts"] })
  expect((await check()).verdict).toBe("held")
  after.status.observedGeneration = after.metadata.generation
  expect((await check()).verdict).toBe("safety")
})

it("a sync that has created the ReplicaSet, or has it in its cache, must set Progressing", () => {
  const { after, before } = recording()
  const { holds } = statusWrites.reportsNewReplicaSet.reportsNewSet
  const isAllowed = (creation) => holds({ creation, deployment: before }, { before, after })
  expect(["existed", "succeeded", "none"].map(isAllowed)).toEqual([true, false, false])
})
