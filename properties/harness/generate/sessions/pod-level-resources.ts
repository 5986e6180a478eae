/** Sessions about a pod's own spec.resources. */
import * as fc from "fast-check"
import {
  container,
  create,
  createPod,
  type Fields,
  inStages,
  named,
  nodesOf,
  podSpecWith,
  remove,
  type Sessions,
  workload
} from "#harness/generate/sessions/steps.ts"

const amounts = fc.record(
  { cpu: fc.constantFrom("200m", "1", "3", "100"), memory: fc.constantFrom("128Mi", "1Gi", "3Gi") },
  { requiredKeys: [], noNullPrototype: true }
)

/** Pods of each QoS class. Some exceed their pod's memory limit. */
export const podLevelSpec: fc.Arbitrary<Fields> = fc
  .tuple(
    amounts,
    fc.subarray(["requests", "limits"], { minLength: 1 }),
    fc.constantFrom<Fields>({}, { cpu: "100m" }, { memory: "64Mi" }),
    fc.constantFrom(20, 20, 200)
  )
  .map(([given, parts, requests, memory_mib]) =>
    podSpecWith(
      { resources: Object.fromEntries(parts.map((part) => [part, given])), restartPolicy: "Never" },
      container({ resources: { requests } }, { kind: "server", memory_mib })
    )
  )

const utilization = { name: "cpu", target: { type: "Utilization", averageUtilization: 2 } }

export const podLevelSessions: Sessions = {
  /** One pod bypasses the scheduler, so that the kubelet decides. */
  "pod.podLevelResources": (scene) =>
    fc.tuple(nodesOf(scene), podLevelSpec, podLevelSpec, podLevelSpec).chain(([[nodeName], first, second, third]) =>
      inStages(
        [createPod("whole-0", first), createPod("whole-1", second), createPod("whole-2", first)],
        [createPod("whole-3", { ...third, nodeName })],
        [remove("pods", "whole-0")],
        [1, 2, 3].map((index) => remove("pods", `whole-${index}`))
      )
    ),
  /** The requests are so small that the idle usage decides the size. */
  "autoscaler.podLevelRequests": () =>
    fc
      .tuple(
        fc.constantFrom<Fields>({ cpu: "20m" }, { cpu: "500m" }, { memory: "64Mi" }),
        fc.constantFrom<Fields>({}, { cpu: "10m" }),
        fc.constantFrom<Fields>(
          { type: "Resource", resource: utilization },
          { type: "ContainerResource", containerResource: { ...utilization, container: "main" } }
        )
      )
      .chain(([requests, ofContainer, metric]) => {
        const spec = podSpecWith({ resources: { requests } }, container({ resources: { requests: ofContainer } }))
        const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "whole" }
        return inStages(
          [create("deployments", workload("whole", { replicas: 2 }, spec))],
          [
            create(
              "horizontalpodautoscalers",
              named("whole", { spec: { scaleTargetRef, maxReplicas: 3, metrics: [metric] } })
            )
          ]
        )
      })
}
