/**
 * The built-in movers, and what stands for each in the simulator. They go by their names, because a user's module may
 * have its own copy of the model.
 */
import type { Mover } from "#model/composition/mover.ts"
import type { ControllerName } from "#model/controllers/names.ts"

/** The movers without a controller are other components, or stand for a user. */
export const simulatedControllers: Readonly<Record<string, ControllerName | undefined>> = {
  "the DaemonSet controller": "daemonset-controller",
  "the Deployment controller": "deployment-controller",
  "the disruption controller": "disruption-controller",
  "the drain": undefined,
  "the EndpointSlice controller": "endpointslice-controller",
  "the Job controller": "job-controller",
  "the kubelet": undefined,
  "the machine": undefined,
  "the node controller": "node-lifecycle",
  "the pod garbage collector": "pod-garbage-collector-controller",
  "the ReplicaSet controller": "replicaset-controller",
  "the scheduler": undefined,
  "the StatefulSet controller": "statefulset-controller",
  "the taint eviction controller": "node-lifecycle"
}

export const isBuiltIn = (mover: Mover): boolean =>
  mover.chartSteps === undefined && Object.hasOwn(simulatedControllers, mover.name)
