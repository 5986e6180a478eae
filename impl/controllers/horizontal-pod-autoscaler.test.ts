import { Effect } from "effect"
import { expect, it } from "vitest"
import { make } from "#impl/client.ts"
import { build } from "#impl/cluster.ts"
import { properties } from "#properties/all.ts"
import { Monitors } from "#properties/harness/check/monitors.ts"

it("scales a Deployment up with its load, and down after the stabilization window", () => {
  const lines: Array<any> = []
  const { world } = build({ seed: 1, listen: (line) => lines.push(line), topology: { etcds: 1, apiServers: 1,
    schedulers: 1, controllerManagers: 1, resources: ["horizontalpodautoscalers"],
    workers: [{ name: "worker-1", zone: "", capacity: { cpu: "4", memory: "8Gi" } }] } })
  const [metadata, labels] = [{ name: "web", namespace: "default" }, { app: "web" }]
  world.addProcess({ name: "user/0", machine: "cp-0", program: Effect.orDie(Effect.gen(function*() {
    yield* Effect.sleep(20_000)
    const api = yield* make("kubectl")
    yield* api.create("deployments", { metadata, spec: { selector: { matchLabels: labels }, template: {
      metadata: { labels },
      spec: { containers: [{ name: "main", image: "web", resources: { requests: { cpu: "100m" } } }] } } } })
    yield* api.create("horizontalpodautoscalers", { metadata, spec: { maxReplicas: 9,
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" } } })
    return yield* Effect.never
  })) })
  world.start()
  const replicasAfter = (cpu_m: number, until_ms: number) => {
    world.metrics!.setLoad({ ...metadata, kind: "Deployment", cpu_m })
    world.run(until_ms)
    return lines.findLast(({ event }) => event.resource === "deployments" && event.object).event.object.spec.replicas
  }
  expect([replicasAfter(400, 150_000), replicasAfter(150, 400_000), replicasAfter(150, 500_000)]).toEqual([5, 5, 2])
  expect(world.panics).toEqual([])
  const controllers = properties.filter(({ id, kind }) => kind === "always" && /^(controller|deployment)\./.test(id))
  expect(new Monitors(controllers).onEvent(lines)).toEqual([])
})
