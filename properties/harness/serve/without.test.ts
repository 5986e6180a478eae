/** A served cluster in which a client takes the place of a component. */
import { expect, it, onTestFinished } from "vitest"
import { judging } from "#properties/harness/cli/checks.ts"
import { sessionInput } from "#properties/harness/serve/session-input.ts"
import { componentNamed, withoutComponent } from "#properties/harness/serve/without.ts"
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

it.each([["node-a1", []], ["node-b1", ["scheduler.bound-node-feasible"]]])(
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

it("is inconclusive if no client takes the place", async () => {
  const { advance, finish } = await without("controller-manager", true)
  await advance(60)
  expect(await finish())
    .toEqual({ released: 0, violated: [], undecided: ["no client took the place of controller-manager"] })
})
