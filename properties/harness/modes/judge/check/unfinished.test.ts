/** `judge` on the recordings of an implementation that is not finished, and on those with users' writes. */
import * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { run } from "#harness/run.ts"
import { casesOf } from "#properties/cases/suites.ts"
import { inputOf } from "#harness/suite/input.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { judged, Scratch } from "#properties/testing/judge-inputs.ts"
import { SimulatedRecording } from "#properties/testing/simulated-recording.ts"
import { realRecords } from "#traces/fixtures/real.ts"
import { missingFields } from "#harness/modes/judge/check/object-fields.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

const recordsOf = (name) =>
  structuredClone(realRecords(`${name}.ndjson.gz`).filter(({ resource }) => resource !== "events"))
const isWrite = ({ type }) => ["ADDED", "MODIFIED", "DELETED"].includes(type)
const objectsIn = (records, resource) =>
  records
    .filter((record) => record.resource === resource)
    .flatMap((record) => (isWrite(record) ? [record.object] : (record.object?.items ?? [])))
const idsOf = ({ verdicts }) => verdicts.filter(({ verdict }) => verdict === "broken").map(({ id }) => id)

const recordedCase = (component, id) => {
  const recording = new SimulatedRecording()
  const cases = casesOf(component).filter((one) => one.id === id)
  run(inputOf(cases, 1), { properties: [], listen: recording.listen })
  return JSON.parse(JSON.stringify(recording.records))
}

describe("a field that the server leaves out", () => {
  /** Calls `visit` for each field, with its path. The keys of a map are no fields. */
  const eachField = (value, path, visit) => {
    if (Array.isArray(value)) return value.forEach((item) => eachField(item, `${path}[]`, visit))
    if (typeof value !== "object" || value === null || /(fieldsV1|abels|annotations|\.data)$/.test(path)) return
    for (const name of Object.keys(value)) {
      visit(`${path}.${name}`, value, name)
      eachField(value[name], `${path}.${name}`, visit)
    }
  }

  it.each([
    ["deployments", "generation", undefined],
    ["pods", "creationTimestamp", undefined],
    ["pods", "finalizers", null]
  ])("is one finding: the metadata of %s has %s %s", async (resource, field, value) => {
    const records = recordsOf("rolling-update")
    for (const { metadata } of objectsIn(records, resource)) metadata[field] = value
    const { verdicts } = await judged(scratch.write(records))
    const violations = verdicts.flatMap((verdict) => verdict.violations ?? [])
    expect(violations).toMatchObject([{ actor: "api-server", field: `metadata.${field}` }])
    const dependent = verdicts.find(({ id }) => id === "deployment.writes-match-cache")
    expect(dependent.verdict).toBe(value === null ? "held" : "not judged")
  })

  /** Each field is in one group. With PLIMSOLL_CASES there are more groups, so that fewer fields hide each other. */
  const groups = Number(process.env["PLIMSOLL_CASES"] ?? 4)
  const identity = /^\w+\.metadata(\.(name|uid|resourceVersion))?$/

  it.each(["rolling-update", "job", "statefulset", "daemonset", "pdb-drain"])(
    "is never a crash in %s",
    async (name) => {
      const resources = [...new Set(recordsOf(name).flatMap(({ resource }) => resource ?? []))]
      const visitAll = (records, visit) =>
        resources.forEach((resource) =>
          objectsIn(records, resource).forEach((object) => eachField(object, resource, visit))
        )
      const paths = new Set()
      visitAll(recordsOf(name), (path) => identity.test(path) || paths.add(path))
      const [shuffled] = drawValues(fc.shuffledSubarray([...paths], { minLength: paths.size }), { seed: 1, numRuns: 1 })
      expect(paths.size).toBeGreaterThan(200)
      // Without a field that the rules need, the checks of its resource end. So such fields have groups of their own.
      const needed = resources.flatMap((resource) => missingFields(resource, {}).map((path) => `${resource}.${path}.`))
      const isNeeded = (path) => needed.some((other) => other.startsWith(`${path}.`))
      const groupOf = (path, index) => (isNeeded(path) ? groups + (index % 2) : index % groups)
      const crashes = []
      for (let group = 0; group < groups + 2; group++) {
        const chosen = new Set(shuffled.filter((path, index) => groupOf(path, index) === group))
        const records = recordsOf(name)
        visitAll(records, (path, parent, field) => chosen.has(path) && (parent[field] = group % 2 ? null : undefined))
        const { verdicts } = await judged(scratch.write(records))
        crashes.push(...verdicts.flatMap(({ violations = [] }) => violations.filter(({ kind }) => kind === "crash")))
      }
      expect(crashes.map(({ message }) => message)).toEqual([])
    }
  )
})

describe("a controller with two mistakes", () => {
  const property = "endpoint-slice.slices-match-cache"
  const broken = () => {
    const records = recordedCase("endpointslice-controller", casesOf("endpointslice-controller")[0].id)
    const slices = objectsIn(records.filter(isWrite), "endpointslices").filter(({ endpoints }) => endpoints?.length > 0)
    for (const { endpoints } of slices) endpoints[0].zone = "elsewhere"
    slices.at(-1).endpoints[0].hostname = "other"
    return scratch.write(records)
  }
  const allowing = (...conditions) =>
    scratch.write(
      JSON.stringify(conditions.map((condition) => ({ property, condition, object: "*", reason: "later" })))
    )
  const fieldsOf = ({ verdicts }) =>
    verdicts.find(({ id }) => id === property).violations?.map(({ mismatches }) => mismatches.map(({ field }) => field))

  it("has both reported, and a waiver accepts only its condition", async () => {
    const both = ["endpoints[0].hostname", "endpoints[0].zone"]
    expect(fieldsOf(await judged(broken()))).toEqual(expect.arrayContaining([both]))
    expect(fieldsOf(await judged(broken(), { allow: allowing("hasZones") }))).toEqual([both])
    expect(fieldsOf(await judged(broken(), { allow: allowing("hasZones", "describesPods") }))).toBeUndefined()
    await expect(judged(broken(), { allow: allowing("hasZone") })).rejects.toThrow("its conditions are")
  })

  it("gets one example of a cause, with a count", async () => {
    const records = recordsOf("rolling-update")
    for (const pod of objectsIn(records, "pods")) delete pod.metadata.ownerReferences[0].blockOwnerDeletion
    const { stdout } = await inProcess("judge", scratch.write(records), "--out", `${scratch.directory}/out`)
    expect(stdout.match(/^Safety violation/gm)).toHaveLength(1)
    expect(stdout).toMatch(/Count +\d+ violations have this cause/)
  })
})

describe("a user's write", () => {
  it("that only removes an owner is not blamed on the controller, unless an audit log names that", async () => {
    const records = recordedCase("replicaset-controller", "replica-set-0d03ec")
    const recording = scratch.write(records)
    expect(await judged(recording)).toMatchObject({
      verdict: "held",
      verdicts: expect.arrayContaining([
        expect.objectContaining({ id: "replica-set.writes-match-cache", verdict: "not judged" })
      ]),
      notes: [expect.stringContaining("unknown client")]
    })

    const { at, object } = records.find(
      (one) => one.resource === "pods" && isWrite(one) && !one.object.metadata.ownerReferences
    )
    const { name, namespace } = object.metadata
    const auditOf = (userAgent) =>
      scratch.write([
        {
          ...{ kind: "Event", apiVersion: "audit.k8s.io/v1", level: "RequestResponse", auditID: "1", verb: "patch" },
          ...{ userAgent, stage: "ResponseComplete", stageTimestamp: at, responseStatus: { code: 200 } },
          objectRef: { resource: "pods", namespace, name },
          responseObject: object
        }
      ])
    expect(idsOf(await judged([recording, auditOf("kubectl/v1.36.3")]))).toEqual([])
    expect(idsOf(await judged([recording, auditOf("kube-controller-manager/v1.36.3")]))).toEqual([
      "replica-set.ownership-changed-by-controller"
    ])
  })

  it.each([
    ["kubectl", false],
    ["another-operator", false],
    ["kube-controller-manager", true]
  ])("is recognized by its field manager %s", async (manager, isBlamed) => {
    const text = JSON.stringify(recordedCase("job-controller", "job-ed45ec"))
    const records = JSON.parse(text.replaceAll('"manager":"kubectl"', `"manager":"${manager}"`))
    expect(idsOf(await judged(scratch.write(records))).includes("job.pod-has-owner-and-finalizer")).toBe(isBlamed)
  })
})

describe("a ReplicaSet for a Deployment that a namesake has just replaced", () => {
  /** The Deployment and its first ReplicaSet are deleted just before the second one is created. */
  const replaced = (revision) => {
    const records = recordsOf("rolling-update")
    const creation = records.filter(({ resource, type }) => resource === "replicasets" && type === "ADDED")[1]
    const first = Number(creation.object.metadata.resourceVersion)
    const before = records
      .slice(0, records.indexOf(creation) + 20)
      .filter((one) => one.type !== "BOOKMARK" && !(Number(one.object?.metadata?.resourceVersion) >= first))
    const [deployment, set] = ["deployments", "replicasets"].map((resource) => objectsIn(before, resource).at(-1))
    const namesake = { ...deployment, metadata: { ...deployment.metadata, uid: "new", generation: 1 }, status: {} }
    creation.object.metadata.annotations["deployment.kubernetes.io/revision"] = revision
    const changes = [
      ["deployments", "DELETED", deployment],
      ["deployments", "ADDED", namesake],
      ["replicasets", "DELETED", set],
      ["replicasets", "ADDED", creation.object]
    ].map(([resource, type, object], index) => {
      const metadata = { ...object.metadata, resourceVersion: String(first + index) }
      return { at: creation.at, resource, type, object: { ...object, metadata } }
    })
    return judged(scratch.write([...before, ...changes]), { only: ["deployment.writes-match-cache"] })
  }

  it("may follow from the earlier one's ReplicaSets, but from no others", async () => {
    expect((await replaced("2")).verdict).toBe("held")
    expect((await replaced("3")).verdict).toBe("safety")
  })
})
