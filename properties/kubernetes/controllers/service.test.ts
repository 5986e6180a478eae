/** Corners of the service controller's syncLoadBalancerIfNeeded and its node predicates. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { excludeLabel } from "#model/limits/controllers/service.ts"
import { type Api, ofType, runScript } from "#properties/testing/scripted-cluster.ts"

const capacity = { cpu: "2", memory: "8Gi" }
const topology = {
  workers: ["a", "b"].map((name) => ({ name, zone: "zone-a", capacity })),
  cloud: { groups: [{ name: "pool", zone: "zone-a", capacity, size_min: 2, size_max: 2 }], quota: 2 }
}
const createService = (api: Api, finalizers: ReadonlyArray<string> = []) => api.create("services", {
  apiVersion: "v1", kind: "Service", metadata: { name: "web", namespace: "default", finalizers },
  spec: { type: "LoadBalancer", ports: [{ port: 80 }] }
})

it("excludes a node from load balancers unless the label's value is false", () => {
  const label = (api: Api, node: string, value: string) =>
    api.patch("nodes", "", node, { metadata: { labels: { [excludeLabel]: value } } })
  const lines = runScript({ topology, until_ms: 30_000,
    calls: (api) => Effect.all([label(api, "a", "false"), label(api, "b", ""), createService(api)]) })
  expect(ofType(lines, "balancer.ensured").at(-1)!.event).toMatchObject({ hosts: ["a"] })
})

it("clears the status of a terminating Service that another finalizer keeps", () => {
  runScript({ topology, until_ms: 60_000, calls: (api) => Effect.gen(function*() {
    const ingress = Effect.map(api.get("services", "default", "web"), ({ status }) => status.loadBalancer.ingress)
    yield* Effect.andThen(createService(api, ["a.test/keep"]), Effect.sleep(15_000))
    expect(yield* ingress).toHaveLength(1)
    yield* Effect.andThen(api.delete("services", "default", "web"), Effect.sleep(15_000))
    expect(yield* ingress).toBeUndefined()
  }) })
})
