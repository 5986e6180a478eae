/** Real recordings, cut down to what `record --namespace` writes, raise no false alarm. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { judgeFiles } from "#harness/modes/judge/check.ts"
import { realRecords } from "#traces/fixtures/real.ts"

const needAllNamespaces = [
  "scheduler.feasible-pod-scheduled", "scheduler.bound-node-feasible", "storage.pod-with-claims-runs",
  "scheduler.pod-affinity-respected", "scheduler.binds-promptly", "scheduler.converges",
  "garbage-collector.owner-finalized", "garbage-collector.converges"
]
const directory = mkdtempSync(join(tmpdir(), "plimsoll-namespace-"))
afterAll(() => rmSync(directory, { recursive: true }))

const header = (namespace: string) => ({ recording: 2, namespace })
const within = (namespace: string, [first, ...lines]: ReadonlyArray<any>) => {
  const isKept = (resource: string, object: any) => resource === "leases" ||
    (resource === "namespaces" ? object.metadata.name : object.metadata.namespace ?? namespace) === namespace
  return [{ ...first, ...header(namespace) }, ...lines.flatMap((line) => {
    const { object, resource, type } = line
    if (/ADDED|MODIFIED|DELETED/.test(type)) return isKept(resource, object) ? [line] : []
    if (type !== "LIST") return [line]
    return [{ ...line, object: { ...object, items: object.items.filter((item: any) => isKept(resource, item)) } }]
  })]
}
const judge = async (lines: ReadonlyArray<object>) => {
  const file = join(directory, "recording.ndjson")
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
  const { notes, verdicts } = await judgeFiles([file])
  const ids = (verdict: string) => verdicts.filter((one) => one.verdict === verdict).map(({ id }) => id)
  return { notes, broken: ids("broken"), skipped: ids("not judged"), held: ids("held") }
}
/** Claims that all namespaces were recorded. */
const asWhole = ([first, ...lines]: ReadonlyArray<any>) => [{ ...first, recording: 1, namespace: undefined }, ...lines]

it.each([["namespace", "foo"], ["namespace", "default"], ["node-dead-default", "default"],
  ["node-dead-default", "kube-system"], ["kcm-paused", "default"], ["pdb-drain", "kube-public"]
])("%s holds within %s, and says what it leaves out", async (name, namespace) => {
  const { broken, held, notes, skipped } = await judge(within(namespace, realRecords(`${name}.ndjson.gz`)))
  expect(broken).toEqual([])
  expect(skipped).toEqual(expect.arrayContaining([...needAllNamespaces]))
  expect(held).toContain("node-lifecycle.silent-node-marked-unknown")
  expect(notes).toContainEqual(expect.stringContaining(`only the namespace ${namespace} was recorded`))
})

const start = Date.UTC(2026, 0, 1)
/** A cluster in which nothing changes for an hour. */
const still = (lists: Readonly<Record<string, readonly [apiVersion: string, kind: string, ...Array<object>]>>) => [
  header("shop"),
  ...Object.entries(lists).flatMap(([resource, [apiVersion, kind, ...items]]) => [
    { type: "LIST", object: { apiVersion, kind: `${kind}List`, metadata: { resourceVersion: "9" }, items } },
    { type: "OPENED", resourceVersion: "9" }
  ].map((line) => ({ at: new Date(start).toISOString(), resource, ...line }))),
  { at: new Date(start + 3_600_000).toISOString(), type: "END" }
]
const metadata = (name: string, more: object = {}) =>
  ({ name, uid: name, resourceVersion: "5", creationTimestamp: "2026-01-01T00:00:00Z", ...more })

it("does not expect a pod to be scheduled on a node that other namespaces may have filled", async () => {
  const [, ...lines] = realRecords<any>("deploy-5.ndjson.gz")
  const objectsOf = (resource: string) => lines.filter((line) => line.resource === resource && line.object?.spec)
    .map(({ object }) => object)
  const [node, pod] = [objectsOf("nodes").at(-1), objectsOf("pods")[0]]
  const recording = still({ nodes: ["v1", "Node", { ...node, metadata: metadata(node.metadata.name) }],
    pods: ["v1", "Pod", { ...pod, metadata: metadata("waits", { namespace: "shop", generation: 1 }) }] })
  expect((await judge(asWhole(recording))).broken.toSorted())
    .toEqual(["scheduler.binds-promptly", "scheduler.converges", "scheduler.feasible-pod-scheduled"])
  expect((await judge(recording)).broken).toEqual([])
})

it("does not expect the collection of objects whose owners or dependents are in other namespaces", async () => {
  const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name: "operator", uid: "operator" }]
  const terminating = { deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 0,
    finalizers: ["orphan"] }
  const recording = still({ pods: ["v1", "Pod"],
    leases: ["coordination.k8s.io/v1", "Lease",
      { metadata: metadata("lock", { namespace: "other", ownerReferences }), spec: {} }],
    priorityclasses: ["scheduling.k8s.io/v1", "PriorityClass",
      { metadata: metadata("owner", { ...terminating, generation: 2 }), value: 1 }] })
  expect((await judge(asWhole(recording))).broken)
    .toEqual(["garbage-collector.owner-finalized", "garbage-collector.converges"])
  expect((await judge(recording)).broken).toEqual([])
})

it("rejects an unknown format", async () => {
  await expect(judge([{ recording: 4 }])).rejects.toThrow("reads formats 1, 2 and 3")
})
