/**
 * The pods/binding subresource. It does not check that the node exists or has capacity. Spec: model/pod.ts.
 *
 * Source: kubernetes registry/core/pod/storage/storage.go setPodNodeAndMetadata.
 */
import { conflict } from "#impl/api-server/status.ts"
import { withCondition } from "#model/objects/conditions.ts"
import type { Binding, Pod, PodCondition } from "#model/objects/pod.ts"
import type { Status } from "#model/objects/status.ts"
import { timeOf } from "#model/objects/time.ts"

/** Why the pod cannot be bound now, or undefined. */
export const checkBinding = (pod: Pod, _binding: Binding): Status | undefined => {
  const reject = (message: string): Status => conflict("pods/binding", pod.metadata.name, message, "")
  if (pod.metadata.deletionTimestamp !== undefined) {
    return reject(`pod ${pod.metadata.name} is being deleted, cannot be assigned to a host`)
  }
  const { nodeName = "", schedulingGates = [] } = pod.spec
  if (nodeName !== "") {
    return reject(`pod ${pod.metadata.name} is already assigned to node "${nodeName}"`)
  }
  if (schedulingGates.length > 0) return reject(`pod ${pod.metadata.name} has non-empty .spec.schedulingGates`)
  return undefined
}

/**
 * The pod with its node and the Binding's labels and annotations. This bypasses the strategy, so the generation does
 * not change. The caller must have called `checkBinding`.
 */
export const withBinding = (pod: Pod, { metadata = {}, target }: Binding, now_ms: number): Pod => {
  const { nominatedNodeName: _nominated, ...status } = pod.status
  const { annotations = {}, labels = {} } = metadata
  const scheduled: PodCondition =
    { type: "PodScheduled", status: "True", lastProbeTime: null, lastTransitionTime: timeOf(now_ms) }
  const merged = (field: "annotations" | "labels", added: Readonly<Record<string, string>>): object =>
    Object.keys(added).length === 0 ? {} : { [field]: { ...pod.metadata[field], ...added } }
  return {
    ...pod, metadata: { ...pod.metadata, ...merged("labels", labels), ...merged("annotations", annotations) },
    spec: { ...pod.spec, nodeName: target.name ?? "" },
    status: { ...status, conditions: withCondition(pod.status.conditions ?? [], scheduled) }
  }
}
