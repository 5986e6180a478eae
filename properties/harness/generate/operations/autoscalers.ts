/**
 * Users create, edit and delete HorizontalPodAutoscalers, and loads change. An autoscaler has its target's name, and
 * the operations on Deployments and ReplicaSets scale, update and delete the same targets.
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import type { OperationOf } from "#model/events/operations.ts"
import { containerOf } from "#model/objects/programs.ts"
import { defined } from "#harness/generate/numbers.ts"
import {
  change, createOrReplace, namespace, removal, replicaSet, sendRequest, withoutPolicy, withoutSpecField
} from "#harness/generate/operations/objects.ts"
import { type Act, fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { type Load, Shell } from "#harness/generate/operations/shell.ts"

type Spec = OperationOf<"autoscaler.create">["spec"]

const needs = "operation:autoscaler.create"
const name = fc.constantFrom("shop-0", "shop-0", "web-0")
const kindOf = (target: string): string => target.startsWith("shop") ? "Deployment" : "ReplicaSet"
const cpu_m = fc.constantFrom(0, 40, 85, 150, 300, 600)

const cpuTarget = fc.constantFrom<object>({ type: "Utilization", averageUtilization: 50 },
  { type: "Utilization", averageUtilization: 120 }, { type: "AverageValue", averageValue: "80m" })
const perPod = { type: "AverageValue", averageValue: "10" }
const describedObject = { apiVersion: "v1", kind: "Service", name: "web" }
const customMetrics = [
  { type: "Pods", pods: { metric: { name: "requests" }, target: perPod } },
  ...[perPod, { type: "Value", value: "20" }].flatMap((target) => [
    { type: "Object", object: { metric: { name: "queue" }, describedObject, target } },
    { type: "External", external: { metric: { name: "queue" }, target } }
  ])
]
const total = fc.constantFrom("0", "8", "21", "45", null)
const metric = fc.oneof(
  cpuTarget.map((target) => ({ type: "Resource", resource: { name: "cpu", target } })),
  cpuTarget.map((target) =>
    ({ type: "ContainerResource", containerResource: { name: "cpu", container: "main", target } })),
  fc.constant({ type: "Resource",
    resource: { name: "memory", target: { type: "AverageValue", averageValue: "100Mi" } } }),
  fc.constantFrom<object>(...customMetrics))

const periodSeconds = fc.constantFrom(15, 40, 60)
const policy = fc.oneof(fc.record({ type: fc.constant("Pods"), value: fc.constantFrom(1, 2), periodSeconds }),
  fc.record({ type: fc.constant("Percent"), value: fc.constantFrom(30, 50, 100), periodSeconds }))
const rules = fc.record({
  stabilizationWindowSeconds: fc.constantFrom(0, 0, 20, 60),
  selectPolicy: fc.constantFrom(undefined, undefined, "Max", "Min", "Min", "Disabled"),
  policies: fc.option(fc.array(policy, { minLength: 1, maxLength: 2 }), { nil: undefined }),
  tolerance: fc.constantFrom(undefined, undefined, "0", "300m")
}).map(defined)
const spec = fc.record({
  minReplicas: fc.constantFrom(undefined, undefined, 2, 0), maxReplicas: fc.constantFrom(3, 6, 8),
  metrics: fc.option(fc.array(metric, { minLength: 1, maxLength: 2 }), { nil: undefined }),
  behavior: fc.option(fc.record({ scaleUp: rules, scaleDown: rules }), { nil: undefined, freq: 4 })
}).map((given) => {
  // Only 1.37 accepts minReplicas 0, and only with one of these metrics.
  const hasTotal = given.metrics?.some((one) => "object" in one || "external" in one) === true
  return defined(given.minReplicas === 0 && !hasTotal ? { ...given, minReplicas: undefined } : given)
})
const target = fc.record({ replicas: fc.constantFrom(1, 1, 2, 4), minReadySeconds: fc.constantFrom(0, 20, 20), cpu_m })

/** Autoscalers with the same Object or External metric would share its value, although their loads differ. */
const withOwnQueue = (given: Spec, queue: string): Spec => {
  const own = <Source extends object>(source: Source | undefined): Source | undefined =>
    source && { ...source, metric: { name: "queue", selector: { matchLabels: { queue } } } }
  const metrics = given.metrics?.map((one) => defined({ ...one, object: own(one.object), external: own(one.external) }))
  return defined({ ...given, metrics }) as Spec
}

const setLoad = (load: Load): Act => Effect.flatMap(Shell, (shell) => Effect.sync(() => shell.setLoad(load)))

const server =
  { containers: [{ name: "main", ...containerOf({ kind: "server" }), resources: { requests: { cpu: "100m" } } }] }
const createTarget = ({ spec: { scaleTargetRef: { kind, name } }, target }: OperationOf<"autoscaler.create">): Act => {
  if (target === undefined) return Effect.void
  const object = { ...replicaSet(name, target.replicas, server, target.minReadySeconds), kind }
  return sendRequest((client) => client.create(kind === "Deployment" ? "deployments" : "replicasets", object)).pipe(
    Effect.andThen(setLoad({ kind, name, namespace, cpu_m: target.cpu_m })),
    Effect.catchTag("AlreadyExists", () => Effect.void))
}

export const autoscalerOperation: OperationKinds<
  "autoscaler.create" | "autoscaler.delete" | "autoscaler.restartTarget" | "load.set"
> = {
  "autoscaler.create": {
    weight: 4, likelihood: 0.04, // ASSUMED: most such runs come from the focus area.
    generate: () => fields("autoscaler.create", { name, spec, target }).map((one) => ({ ...one,
      spec: { ...withOwnQueue(one.spec, one.name),
        scaleTargetRef: { apiVersion: "apps/v1", kind: kindOf(one.name), name: one.name } } })),
    act: (operation) => Effect.andThen(createTarget(operation),
      createOrReplace("horizontalpodautoscalers", operation.name, operation.spec)),
    simpler: withoutSpecField("maxReplicas", "scaleTargetRef")
  },
  "autoscaler.delete": {
    weight: 1, needs,
    generate: () => fields("autoscaler.delete", { name, policy: fc.constantFrom(undefined, "Foreground") }),
    act: ({ name, policy }) => removal("horizontalpodautoscalers", name, policy), simpler: withoutPolicy
  },
  "autoscaler.restartTarget": {
    weight: 4, needs, generate: () => fields("autoscaler.restartTarget", { name: fc.constant("shop-0") }),
    act: ({ id, name }) => change("deployments", name, ({ spec: { template, ...spec }, ...rest }) => {
      const annotations = { ...template.metadata.annotations, "plimsoll.test/restart": `${id}` }
      return { ...rest, spec: { ...spec, template: { ...template, metadata: { ...template.metadata, annotations } } } }
    })
  },
  "load.set": {
    weight: 6, likelihood: 0.9, needs,
    generate: () => fields("load.set",
      { name, namespace: fc.constant(namespace), cpu_m, memory_mib: fc.constantFrom(undefined, 150, 400),
        metrics: fc.option(fc.record({ requests: total, queue: total }), { nil: undefined }) })
      .map((one) => ({ ...one, kind: kindOf(one.name) })),
    act: setLoad
  }
}
