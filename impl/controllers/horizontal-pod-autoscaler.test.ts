import { Effect } from "effect"
import { expect, it } from "vitest"
import { make } from "#impl/client.ts"
import { build } from "#impl/cluster.ts"
import { Past } from "#impl/controllers/horizontal-pod-autoscaler/behavior.ts"
import { contradicts, recommend } from "#impl/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { recommendationOf } from "#model/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { metricsOf, viewOf } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import {
  defaultHorizontalPodAutoscaler, validateHorizontalPodAutoscaler
} from "#model/objects/horizontal-pod-autoscaler.ts"
import { timeOf } from "#model/objects/time.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"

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
  const controllers = properties.filter(({ id, kind }) => kind === "always"
    && /^(controller|deployment|horizontal-pod-autoscaler)\./.test(id))
  expect(new Monitors(controllers).onEvent(lines)).toEqual([])
})

const autoscaler = (spec: object) => defaultHorizontalPodAutoscaler({ metadata: { name: "web", namespace: "default" },
  spec: { maxReplicas: 50, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, ...spec }
} as any)

const policies = [{ type: "Pods", value: 2, periodSeconds: 60 }, { type: "Percent", value: 50, periodSeconds: 60 }]
it.each([
  ["Max", 40, 15, "ScaleUpLimit"], ["Min", 40, 12, "ScaleUpLimit"], ["Disabled", 40, 10, "ScaleUpLimit"],
  ["Max", 1, 5, "ScaleDownLimit"], ["Min", 1, 8, "ScaleDownLimit"], ["Min", 9, 9, "DesiredWithinRange"]
])("with selectPolicy %s, 10 replicas that should be %i become %i", (selectPolicy, wanted, replicas, reason) => {
  const rules = { selectPolicy, policies }
  const { spec } = autoscaler({ behavior: { scaleUp: rules, scaleDown: rules } })
  expect(new Past(0, 10).limit(spec, 0, 10, wanted)).toEqual({ replicas, reason })
})

it("counts a change against a policy for its period", () => {
  const [{ spec }, past] = [autoscaler({ behavior: { scaleUp: { policies } } }), new Past(0, 10)]
  past.scaled(0, 4)
  expect([59_000, 61_000].map((at_ms) => past.limit(spec, at_ms, 14, 40).replicas)).toEqual([15, 21])
})

const cpu = (target: object, container?: string) => container === undefined
  ? { type: "Resource", resource: { name: "cpu", target } }
  : { type: "ContainerResource", containerResource: { name: "cpu", container, target } }
const half = { type: "Utilization", averageUtilization: 50 }
it.each([
  ["the whole pod", cpu(half), 2, 5], ["one container", cpu(half, "main"), 2, 8],
  ["an average value", cpu({ type: "AverageValue", averageValue: "70m" }), 2, 6],
  ["a value within the tolerance", cpu({ type: "AverageValue", averageValue: "200m" }), 2, 2],
  ["a pod without a sample as idle", cpu(half, "main"), 1, 4],
  ["a surge pod as no reason to scale up", cpu({ type: "AverageValue", averageValue: "1" }), 1, 1, 1]
])("the recommendation takes %s", (_, metric: any, sampled, replicas, current = 2) => {
  const pods = ["a", "b"].map((uid): any => ({ metadata: { uid },
    spec: { containers: ["main", "proxy"].map((name) => ({ name, resources: { requests: { cpu: "100m" } } })) },
    status: { phase: "Running", startTime: timeOf(0), conditions: [{ type: "Ready", status: "True" }] } }))
  const samples = pods.slice(0, sampled).map(({ metadata: { uid } }) => ({ uid, wall_ms: 60_000,
    containers: [{ name: "main", cpu_m: 200, memory_bytes: 0 }, { name: "proxy", cpu_m: 10, memory_bytes: 0 }] }))
  const observed = { spec: autoscaler({ metrics: [metric] }).spec, current, pods, samples, wall_ms: 60_000 }
  expect(recommend(metric, { ...observed, contradicts })).toMatchObject({ replicas })
  const metrics = metricsOf(observed.spec, pods, samples, observed.wall_ms)
  expect(recommendationOf(viewOf(observed.spec, current), metrics)).toBe(replicas)
})

it.each([
  [{ minReplicas: 51 }, "spec.maxReplicas", "must be greater than or equal to `minReplicas`"],
  [{ metrics: [{ type: "Resource" }] }, "spec.metrics[0].resource", "must populate information"],
  [{ metrics: [cpu({ ...half, averageValue: "1" })] }, "spec.metrics[0].resource.target.averageValue",
    "may not set both"],
  [{ behavior: { scaleUp: { stabilizationWindowSeconds: 3_601 } } }, "spec.behavior.scaleUp.stabilizationWindowSeconds",
    "must be less than or equal to 3600"]
])("rejects the spec %j", (spec, field, message) => {
  expect(validateHorizontalPodAutoscaler(autoscaler(spec)))
    .toMatchObject([{ field, message: expect.stringContaining(message) }])
})
