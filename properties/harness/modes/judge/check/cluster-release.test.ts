/** Recordings of a real 1.34 control plane hold. The same behaviour is a violation in 1.36, and so is a near one. */
import { afterAll, describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { judged, linesIn, Scratch } from "#properties/testing/judge-inputs.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

const isSuspended = ({ status }) => status?.conditions?.some((one) => one.type === "Suspended" && one.status === "True")

/** The first line for which `isWrite` is true of its object and that object's earlier version. */
const firstWrite = (lines, resource, isWrite) => {
  const last = new Map()
  return lines.find(({ object, ...line }) => {
    if (line.resource !== resource || object?.metadata.uid === undefined) return false
    const previous = last.get(object.metadata.uid)
    last.set(object.metadata.uid, object)
    return previous !== undefined && isWrite(object, previous)
  })
}

describe.each([
  {
    name: "suspended-job-keeps-start-time",
    id: "job.final-condition-matches-interim",
    resource: "jobs",
    isWrite: (job, previous) => isSuspended(job) && !isSuspended(previous) && job.status.startTime !== undefined,
    nearMiss: { startTime: "2027-01-01T00:00:00Z" },
    expectWrong: expect
  },
  {
    name: "current-revision-set-back",
    id: "stateful-set.statefulSet",
    resource: "statefulsets",
    isWrite: ({ status }, previous) =>
      previous.status.currentRevision !== undefined &&
      ![previous.status.currentRevision, status.updateRevision].includes(status.currentRevision),
    nearMiss: { currentRevision: "never-current" },
    expectWrong: (ids) => expectNearMiss("current-revision-set-back", ids)
  }
])("$name", ({ expectWrong, id, isWrite, name, nearMiss, resource }) => {
  const [header, ...lines] = linesIn(packageFile(`traces/fixtures/recorded-alarms/${name}.ndjson.gz`))
  const check = (apiserver, records = lines) =>
    judged(scratch.write([{ ...header, versions: { apiserver } }, ...records]))
  const violated = ({ violations }) => violations.map((text) => text.split(" ")[0])

  it("holds in 1.34, and is counted unless a rule follows the feature gate", async () => {
    const { release, verdict } = await check("v1.34.3-eks-1")
    expect([verdict, release.version, release.differences[name] > 0]).toEqual(["held", "1.34", resource !== "jobs"])
  })

  it("holds in the release that the user states", async () => {
    const file = scratch.write([{ ...header, versions: { apiserver: "v1.36.1" } }, ...lines])
    expect(await judged(file, { kubernetes: "1.34" })).toMatchObject({ verdict: "held", release: { version: "1.34" } })
  })

  it.each(["v1.36.1", undefined])("is a violation if the version is %s", async (version) => {
    expect(violated(await check(version))).toContain(id)
  })

  it("holds if only the kubelets tell the version", async () => {
    const records = structuredClone(lines)
    const nodes = records.flatMap(({ object, resource }) => (resource === "nodes" && object?.items) || object || [])
    for (const { status } of nodes) if (status?.nodeInfo) status.nodeInfo.kubeletVersion = "v1.35.0"
    expect(await check(undefined, records)).toMatchObject({
      verdict: "held",
      release: { version: "1.35", isAssumed: true }
    })
  })

  it("does not exempt another value", async () => {
    const records = structuredClone(lines)
    Object.assign(firstWrite(records, resource, isWrite).object.status, nearMiss)
    expectWrong(violated(await check("v1.34.3", records))).toContain(id)
  })
})
