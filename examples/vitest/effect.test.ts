import { Effect, Stream } from "effect"
import { Cluster } from "plimsoll/effect"
import { expect, it } from "vitest"

const manifests = new URL("web.yaml", import.meta.url)

const loseNode = Effect.gen(function* () {
  const cluster = yield* Cluster
  const [pod] = yield* cluster.list("pods", { labels: { app: "web" } })
  const node = pod!.spec.nodeName!

  yield* cluster.step({ loseNode: node })
  yield* cluster.advance("7m")
  const deployment = yield* cluster.get("deployments", "web")
  expect(deployment.status.readyReplicas).toBe(2)

  const created = yield* cluster.events.pipe(
    Stream.filter(({ event }) => event.type === "object.created" && event.resource === "pods"),
    Stream.runCount
  )
  expect(created).toBeGreaterThan(2)
})

it("a pod on a lost node is replaced", { timeout: 120_000 }, () =>
  Effect.runPromise(Effect.provide(loseNode, Cluster.layer({ manifests }))))
