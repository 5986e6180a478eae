/** Users create and edit CronJobs and HorizontalPodAutoscalers. `topology.resources` must list them. */
import { Effect } from "effect"
import * as fc from "fast-check"
import type { GivenObjects } from "#model/kinds.ts"
import { deploymentName } from "#properties/harness/generators/operations/deployments.ts"
import { namespace, sendRequest } from "#properties/harness/generators/operations/objects.ts"
import type { Act, OperationKinds } from "#properties/harness/generators/operations/operation-kind.ts"

const apply = <R extends "cronjobs" | "horizontalpodautoscalers">(resource: R, object: GivenObjects[R]): Act =>
  sendRequest((client) =>
    Effect.catchTag(client.create(resource, object), "AlreadyExists", () => client.update(resource, object)))

/** No generated topology serves these resources, so the operations occur only in given inputs. */
const likelihood = 0

export const timedOperation: OperationKinds<"cronJob.create" | "autoscaler.create"> = {
  "cronJob.create": {
    weight: 1, likelihood,
    generate: () => fc.constantFrom("Allow", "Forbid", "Replace").map((concurrencyPolicy) => ({
      type: "cronJob.create", name: "report", spec: { schedule: "* * * * *", concurrencyPolicy, jobTemplate: {
        spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "job" }] } } } } } })),
    act: ({ name, spec }) => apply("cronjobs", { metadata: { name, namespace }, spec })
  },
  "autoscaler.create": {
    weight: 1, likelihood,
    generate: () => deploymentName.map((name) => ({ type: "autoscaler.create", name,
      spec: { maxReplicas: 6, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name } } })),
    act: ({ name, spec }) => apply("horizontalpodautoscalers", { metadata: { name, namespace }, spec })
  }
}
