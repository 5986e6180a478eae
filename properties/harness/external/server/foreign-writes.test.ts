import { expect, it, onTestFinished } from "vitest"
import { charts } from "#model/cluster.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { ownedParts } from "#properties/framework/foreign-writes.ts"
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

it("releases nothing for ordinary requests, although the API server changes a status for them", async () => {
  const { finish, remove, send } = await served()
  onTestFinished(remove)
  const core = "/api/v1/namespaces/shop"
  const metadata = { name: "web", labels: { app: "web" } }
  const gate = "example.com/open"
  for (const [method, path, body] of [
    ["POST", "/api/v1/namespaces", { metadata: { name: "shop" } }],
    ["POST", `${core}/resourcequotas`, { metadata, spec: { hard: { pods: "5", services: "5" } } }],
    ["POST", `${core}/pods`, { metadata, spec: { ...spec, readinessGates: [{ conditionType: gate }] } }],
    ["PATCH", `${core}/pods/web/status`, { status: { conditions: [{ type: gate, status: "True" }] } }],
    ["POST", "/apis/policy/v1/namespaces/shop/poddisruptionbudgets",
      { metadata, spec: { minAvailable: 0, selector: { matchLabels: metadata.labels } } }],
    ["POST", `${core}/pods/web/eviction`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "web" } }],
    ["PATCH", "/api/v1/nodes/node-a1",
      { spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] } }],
    ["DELETE", core, ""]
  ]) {
    const type = method === "PATCH" ? "application/strategic-merge-patch+json" : "application/json"
    expect((await send(method, path, { body, headers: { "content-type": type } })).code, path).toBeLessThan(300)
    await send("POST", "/plimsoll/advance?seconds=15")
  }
  const { released, result, trace } = await finish()
  expect(trace).toContain('"disruptedPods":{"web"')
  expect(result).toMatchObject({ all: [], verdict: "held" })
  expect(released.writes).toBe(0)
})

it("names only charts that exist, and releases nothing of etcd or the API server", () => {
  const released = properties.filter(({ releasedBy }) => releasedBy !== undefined).map(({ id }) => id)
  for (const prefix of Object.values(ownedParts).flatMap(({ charts }) => charts)) {
    const matched = Object.keys(charts).filter((name) => name.startsWith(prefix))
    expect(matched, prefix).not.toEqual([])
    released.push(...matched)
  }
  expect(released.filter((id) => /^(etcd|api-server)\./.test(id))).toEqual([])
})
