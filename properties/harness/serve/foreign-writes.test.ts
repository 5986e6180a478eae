import { expect, it, onTestFinished } from "vitest"
import { ownCharts } from "#model/cluster.ts"
import { properties } from "#properties/all.ts"
import { ownedParts } from "#properties/foreign-writes.ts"
import { ReleasedObjects } from "#properties/harness/check/released-objects.ts"
import { served } from "#properties/testing/served.ts"

const headers = { "content-type": "application/merge-patch+json" }
const spec = { containers: [{ name: "main", image: "nginx" }] }
const template = { metadata: { labels: { app: "web" } }, spec }

it("releases the objects whose owned parts a client writes, and reports nothing", async () => {
  const { finish, remove, send } = await served()
  onTestFinished(remove)
  const [pods, apps, batch] = ["/api/v1", "/apis/apps/v1", "/apis/batch/v1"].map((one) => `${one}/namespaces/default`)
  await send("POST", `${pods}/pods`, { body: { metadata: { name: "one" }, spec } })
  await send("POST", `${apps}/deployments`,
    { body: { metadata: { name: "web" }, spec: { selector: { matchLabels: { app: "web" } }, template } } })
  await send("POST", `${batch}/jobs`,
    { body: { metadata: { name: "work" }, spec: { template: { spec: { ...spec, restartPolicy: "Never" } } } } })
  await send("POST", "/plimsoll/advance?seconds=20")
  for (const [path, body] of [
    [`${pods}/pods/one/status`, { status: { phase: "Succeeded" } }],
    [`${apps}/deployments/web/status`, { status: { replicas: 7 } }],
    [`${batch}/jobs/work/status`, { status: { failed: 3 } }],
    ["/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node-a1", { spec: { holderIdentity: "other" } }],
    [`${apps}/deployments/web`, { spec: { replicas: 2 } }]
  ]) expect((await send("PATCH", path, { body, headers })).code, path).toBe(200)
  await send("POST", "/plimsoll/advance?seconds=60")
  const { released, result, trace } = await finish()
  expect(result).toMatchObject({ all: [], verdict: "held" })
  expect([released.writes, released.size]).toEqual([4, 4])
  expect([...new Set(trace.match(/(?<="resource":"deployments","key":"[^"]*","writer":")[^"]*/g))])
    .toEqual(["external/unknown", "kube-controller-manager"])
})

it("releases only that object, only from its components, and only from then on", () => {
  const released = new ReleasedObjects()
  const previous = { kind: "Job", metadata: { namespace: "default", name: "work", uid: "u-1" }, status: {} }
  const write = (seq, writer) => released.onEvent({ seq, event: { type: "object.updated", resource: "jobs", writer,
    previous, object: { ...previous, status: { failed: 1 } } } })
  write(1, "job-controller")
  expect(released.size).toBe(0)
  write(5, "external/kubectl")
  expect(["Job default/work: wrong", "job/default/work", "u-1"].map((text) => released.covers("job.any", text, 5)))
    .toEqual([true, true, true])
  expect([released.covers("job.any", "Job default/work-2"), released.covers("job.any", "Job other/work"),
    released.covers("api-server.any", "u-1"), released.covers("job.any", "u-1", 4)]).not.toContain(true)
})

it("names only properties and charts that exist, and none of etcd or the API server", () => {
  const ids = [...properties.map(({ id }) => id), ...Object.keys(ownCharts)]
  for (const prefix of [...ownedParts.values()].flat().flatMap(({ releases }) => releases)) {
    const matched = ids.filter((id) => id.startsWith(prefix))
    expect(matched, prefix).not.toEqual([])
    expect(matched.filter((id) => /^(etcd|api-server)\./.test(id))).toEqual([])
  }
})
