/** What a file does not show is unknown, and what it says is used. Each unknown case stands beside a known one. */
import { afterAll, describe, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { judged, linesIn, pod, Scratch, timeAt } from "#properties/testing/judge-inputs.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())
const directory = copyOfCases("snapshots")

it.each(casesOf("snapshots"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})

const list = (items, kind = "List") => [{ apiVersion: "v1", kind, items }]
const object = (apiVersion, kind, name, fields = {}, metadata = {}) => ({
  apiVersion,
  kind,
  metadata: { ...pod(name, 5, "").metadata, ...metadata },
  ...fields
})
const shown = async (...args) => {
  const { stderr, stdout } = await inProcess("show", ...args)
  return stdout + stderr
}

describe("a dump", () => {
  const service = object("v1", "Service", "web", { spec: { selector: { app: "web" } } }, { generation: undefined })

  it("covers a kind if it has an empty list of it, or if the flag says so", async () => {
    const alone = scratch.write(list([service]))
    expect(await shown(alone, "--why")).toContain("Nothing in the snapshot is stuck.")
    expect(await shown(alone, "--why", "--covers", "po")).toContain("selects no unfinished pod")
    expect(await shown(scratch.write([...list([service]), ...list([], "PodList")]), "--why")).toContain("selects no")
    expect(await shown(alone, "--covers", "podz")).toContain('the nearest value is "pods"')
  })

  it("covers all namespaces if it has kube-system", async () => {
    const coverageOf = async (namespace, given) =>
      (await judged(scratch.write(list([pod("p", 1, "Running", { namespace })])), given)).coverage
    expect(await coverageOf("shop")).toEqual({ resources: ["pods"], namespaces: ["shop"] })
    expect(await coverageOf("kube-system")).toEqual({ resources: ["pods"] })
    expect(await coverageOf("shop", { covers: ["all-namespaces,pdb"] })).toEqual({
      resources: ["poddisruptionbudgets", "pods"]
    })
  })

  it("does not cover what a damaged file may have held", async () => {
    scratch.write(list([service, pod("other", 1, "Running")]), "bundle/all.json")
    scratch.write(
      "- apiVersion: v1\n  kind: Secret\n  metadata:\n    ownerReferences:\n    - kind: Pod\n  a: **X*\n",
      "bundle/a.yaml"
    )
    const bundle = `${scratch.directory}/bundle`
    expect(await shown(bundle, "--why")).toMatch(/selects no unfinished pod.*a\.yaml:\d+ is not YAML/s)
    scratch.write(
      JSON.stringify(list([pod("p", 2, "Running")], "PodList")[0], null, 2).slice(0, -40),
      "bundle/pods.json"
    )
    expect(await shown(bundle, "--why")).not.toContain("selects no")
    expect(await judged(bundle)).toMatchObject({
      verdict: "unknown",
      doubts: [expect.stringContaining("a.yaml"), expect.stringContaining("pods.json")]
    })
  })

  it("has the newest version of an object that is in two files, and every object of a shared uid", async () => {
    scratch.write([pod("p", 9, "Failed")], "twice/a.json")
    scratch.write(list([pod("p", 3, "Pending"), pod("q", 4, "Failed", { uid: "uid-p" })]), "twice/b.json")
    const { finished } = JSON.parse((await inProcess("show", `${scratch.directory}/twice`, "--why", "--json")).stdout)
    expect(finished.map(({ name }) => name).toSorted()).toEqual(["p", "q"])
  })

  it("groups what is stuck by root cause", async () => {
    const ready = { type: "Ready", status: "Unknown", reason: "NodeStatusUnknown", message: "no heartbeat" }
    const fields = { spec: {}, status: { conditions: [ready] } }
    const node = object("v1", "Node", "n1", fields, { namespace: undefined, generation: undefined })
    const file = scratch.write(list([node, ...["a", "b", "c"].map((name) => pod(name, 1, "Pending"))]))
    const text = await shown(file, "--why")
    expect(text).toMatch(/^Cause 1 +Node n1 is not Ready$/m)
    expect(text).toContain("set by the node lifecycle controller: NodeStatusUnknown: no heartbeat")
    expect(text).toMatch(/Also stuck Pod shop\/c\n.*4 objects are stuck, for 1 root cause/s)
  })
})

describe("a recording", () => {
  /** A cluster in which nothing changes for an hour. */
  const still = (lists) =>
    judged(
      scratch.write([
        { recording: 1 },
        ...Object.entries(lists).map(([resource, items]) => {
          return { at: timeAt(0), resource, type: "LIST", object: { metadata: { resourceVersion: "9" }, items } }
        }),
        { at: timeAt(3_600), type: "END" }
      ])
    )
  const verdictOf = ({ verdicts }, id) => verdicts.find((verdict) => verdict.id === id)

  it("blames the namespace controller if the conditions say that the namespace is empty", async () => {
    const text = JSON.stringify(linesIn(`${directory}/stuck-namespace.ndjson.gz`))
    const records = JSON.parse(text.replaceAll(/(Remaining","status":)"True"/g, '$1"False"'))
    expect((await judged(scratch.write(records))).violations).toContain("namespace.converges namespaces gone-cr")
  })

  it("blames the garbage collector only if it covers the owner's dependents", async () => {
    const { spec } = pod("p", 1, "")
    const deleted = { deletionTimestamp: timeAt(0), deletionGracePeriodSeconds: 0, finalizers: ["foregroundDeletion"] }
    const fields = { spec: { replicas: 0, selector: { matchLabels: { a: "b" } }, template: { spec } }, status: {} }
    const replicasets = [object("apps/v1", "ReplicaSet", "web", fields, deleted)]
    const id = "garbage-collector.owner-finalized"
    expect(verdictOf(await still({ replicasets, pods: [] }), id).verdict).toBe("broken")
    expect(verdictOf(await still({ replicasets }), id)).toMatchObject({
      verdict: "not judged",
      reason: expect.stringContaining("does not cover")
    })
  })

  it("blames a controller for a missing pod only if it shows that none was refused", async () => {
    const [job] = linesIn("traces/fixtures/real/job.ndjson.gz")
      .filter(({ resource, type }) => resource === "jobs" && type === "ADDED")
      .map((record) => record.object)
    const regarding = { kind: "Job", ...job.metadata }
    const refusal = object("events.k8s.io/v1", "Event", "e", { regarding, type: "Warning", reason: "FailedCreate" })
    const verdictWith = async (more) =>
      verdictOf(await still({ jobs: [job], pods: [], ...more }), "job.missing-pods-created").verdict
    expect(await verdictWith({ events: [] })).toBe("broken")
    expect(await verdictWith({ events: [refusal] })).toBe("held")
    expect(await verdictWith({})).toBe("not judged")
  })
})
