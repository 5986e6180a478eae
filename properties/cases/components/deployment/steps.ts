/** The steps and counts of the Deployment suite. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  container,
  create,
  type Fields,
  kept,
  labelled,
  list,
  podSpecWith,
  workload
} from "#harness/generate/sessions/steps.ts"
import { createWorkload, setImage, withImage } from "#properties/cases/components/shared/workloads.ts"
import { change, counted } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const resource = "deployments"
export const deployment = (spec: Fields = {}, podSpec?: Fields): SessionStep =>
  createWorkload(resource, { replicas: 2, ...spec }, podSpec)
export const edit = (spec: Fields): SessionStep => change(resource, "web", spec)
export const rollOut = (image = "web:2"): SessionStep => setImage(resource, image)
export const rolling = (maxSurge: number | string, maxUnavailable: number | string): Fields => ({
  strategy: { rollingUpdate: { maxSurge, maxUnavailable } }
})
export const recreate = { strategy: { type: "Recreate" } }
export const sets = kept("sets", list("replicasets", { labelSelector: "app=web" }))
export const firstSet = "{{sets.items.0.metadata.name}}"
export const withCondition = (condition: Fields): Counts =>
  counted(resource, 1, { status: { conditions: [condition] } })

export const withStatus = (status: Fields): Counts => counted(resource, 1, { status })

/** The controller's annotations, by their names without the prefix. */
export const annotated = (values: Fields): Fields =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`deployment.kubernetes.io/${name}`, value]))

/** One ReplicaSet has this image and size. */
export const setOf = (image: string, replicas: number, annotations?: Fields): Counts =>
  counted("replicasets", 1, {
    ...(annotations && { metadata: { annotations } }),
    spec: { replicas, template: { spec: { containers: [{ image }] } } }
  })

export const rolledOut = (replicas: number, image: string): Counts => [
  ...withImage(replicas, image),
  ...withStatus({ replicas, updatedReplicas: replicas, availableReplicas: replicas, unavailableReplicas: 0 }),
  ...withCondition({ type: "Available", status: "True" })
]

/** A ReplicaSet without an owner, which the Deployment selects. */
export const orphanSet = (name: string, image: string, replicas: number, annotations: Fields = {}): SessionStep =>
  create("replicasets", {
    ...workload("web", { replicas }, podSpecWith({}, container({ image }))),
    metadata: { name, labels: labelled("web"), annotations }
  })
