/** A served cluster in which a client takes the place of a component. */
import { expect, it, onTestFinished } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { sessionInput } from "#harness/modes/serve/session-input.ts"
import { componentNamed, withoutComponent } from "#harness/external/server/without.ts"
import { served } from "#properties/testing/served.ts"

const pods = "/api/v1/namespaces/default/pods"
const spec = { containers: [{ name: "c", image: "web:1" }] }

/** `send` is that of the replacement, which has opened a watch unless `isAbsent`. */
const without = async (name: string, isAbsent = false) => {
  const cluster = await served(judging().options, withoutComponent(sessionInput(1), componentNamed(name)).topology)
  onTestFinished(cluster.remove)
  const headers = { "user-agent": "mine", "content-type": "application/json" }
  if (!isAbsent) (await cluster.open("GET", `${pods}?watch=true`, { headers })).resume().on("error", () => {})
  const send = (method: string, path: string, body?: object) => cluster.send(method, path, { headers, body })
  const finish = async () => {
    const { released, result } = await cluster.finish()
    return { released: released.size, violated: result.all.map(({ id }) => id), undecided: result.undecided }
  }
  return { send, finish, advance: (seconds: number) => cluster.cluster.advance(seconds * 1_000) }
}

it.each([["node-a1", []], ["node-b1", ["scheduler.node-affinity-respected", "scheduler.bound-node-feasible"]]])(
  "a scheduler that binds a pod for node-a1 to %s violates %j, and releases nothing", async (node, violated) => {
    const { advance, finish, send } = await without("scheduler")
    const nodeSelector = { "kubernetes.io/hostname": "node-a1" }
    await send("POST", pods, { metadata: { name: "web" }, spec: { ...spec, nodeSelector } })
    await advance(2)
    expect((await send("GET", `${pods}/web`)).body.spec.nodeName).toBeUndefined()
    const binding = { apiVersion: "v1", kind: "Binding", metadata: { name: "web" }, target: { name: node } }
    expect((await send("POST", `${pods}/web/binding`, binding)).code).toBe(201)
    await advance(30)
    expect(await finish()).toEqual({ released: 0, violated, undecided: [] })
  })

it("a scheduler that binds nothing misses its deadline", async () => {
  const { advance, finish, send } = await without("scheduler")
  await send("POST", pods, { metadata: { name: "web" }, spec })
  await advance(900)
  expect((await finish()).violated).toContain("scheduler.feasible-pod-scheduled")
})

it("a ReplicaSet controller that reports pods that do not exist is caught", async () => {
  const { advance, finish, send } = await without("replicaset")
  const [sets, labels] = ["/apis/apps/v1/namespaces/default/replicasets", { app: "web" }]
  const { body } = await send("POST", sets, { metadata: { name: "web" },
    spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } })
  await advance(2)
  expect((await send("GET", pods)).body.items).toEqual([])
  await send("PUT", `${sets}/web/status`, { ...body, status: { replicas: 2, observedGeneration: 1 } })
  await advance(15)
  const { released, violated } = await finish()
  expect(released).toBe(0)
  expect(violated).toEqual(expect.arrayContaining(["replica-set.status-matches-recent-pods", "replica-set.converges"]))
})

const generated = (operations: ReadonlyArray<object>, faults: ReadonlyArray<object>, name: string) => run({
  ...withoutComponent(sessionInput(1), componentNamed(name)), operations, faults, safety_ms: 20_000, healed_ms: 60_000,
  external: [{ type: "event", at_ms: 11_000, event: { type: "operator.continued", cause: "no open watch" } }]
}, judging().options).all.map(({ id }) => id)

it("requires convergence at the time limit of a run with faults", () => {
  const creation = { id: 1, at_ms: 12_000, type: "replicaSet.create", name: "web", replicas: 1, template: spec }
  const fault = { id: 2, at_ms: 13_000, type: "process.crash", process: "kubelet/node-a1", restart_ms: 1_000 }
  expect(generated([creation], [fault], "replicaset")).toContain("replica-set.converges")
})

it("does not hold a user's binding against the scheduler", async () => {
  const cluster = await served(judging().options, withoutComponent(sessionInput(1), "scheduler").topology)
  onTestFinished(cluster.remove)
  const headers = { "user-agent": "kubectl/v1.34.0", "content-type": "application/json" }
  await cluster.send("POST", pods, { headers, body: { metadata: { name: "web" }, spec } })
  const { code } = await cluster.send("POST", `${pods}/web/binding`,
    { headers, body: { apiVersion: "v1", kind: "Binding", metadata: { name: "web" }, target: { name: "absent" } } })
  const { released, result } = await cluster.finish()
  expect([code, result.all, released.size]).toEqual([201, [], 1])
})

it("is inconclusive if no client takes the place", async () => {
  const { advance, finish } = await without("controller-manager", true)
  await advance(60)
  expect(await finish())
    .toEqual({ released: 0, violated: [], undecided: ["no client took the place of controller-manager"] })
})

it("an external autoscaler gets the usage of the running pods that it selects", async () => {
  const { advance, send } = await without("horizontal-pod-autoscaler")
  for (const name of ["web", "db"]) await send("POST", pods, { metadata: { name, labels: { app: name } }, spec })
  await advance(40)
  const metrics = "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods?labelSelector="
  expect((await send("GET", `${metrics}app%3Dweb`)).body.items).toMatchObject(
    [{ metadata: { name: "web" }, containers: [{ name: "c", usage: { cpu: expect.stringMatching(/^\d+m$/) } }] }])
  expect((await send("GET", `${metrics}app%20in`)).code).toBe(400)
})

it("an external autoscaler finds the custom metrics API, and gets the metrics that an HPA names", async () => {
  const { advance, send } = await without("horizontal-pod-autoscaler")
  const external = { metric: { name: "Queue" }, target: { type: "Value", value: "5" } }
  await send("POST", "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers", {
    metadata: { name: "web" },
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
      maxReplicas: 2,
      metrics: [{ type: "External", external }]
    }
  })
  await advance(1)
  const metrics = "/apis/external.metrics.k8s.io/v1beta1/namespaces/default"
  expect((await send("GET", "/apis/custom.metrics.k8s.io/v1beta2")).code).toBe(200)
  expect((await send("GET", `${metrics}/queue`)).body.items).toMatchObject([{ metricName: "Queue", value: "1m" }])
  expect((await send("GET", `${metrics}/other`)).body.items).toEqual([])
  expect((await send("GET", `${metrics}/%E0`)).code).toBe(400)
})

it.each([
  ["endpoint-slice", "endpointslice-controller"],
  ["endpointslice", "endpointslice-controller"],
  ["pod-gc", "pod-garbage-collector-controller"],
  ["replica-set", "replicaset-controller"],
  ["replication-controller", "replicationcontroller-controller"],
  ["proxy", "kube-proxy"]
])("--without %s names %s", (name, component) => {
  expect(componentNamed(name)).toBe(component)
})
