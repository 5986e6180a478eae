/** The events of all controllers. */
import { CloudNodeLifecycleEvent } from "#model/events/controllers/cloud-node-lifecycle.ts"
import { GarbageCollectorEvent } from "#model/events/controllers/garbage-collector.ts"
import { NodeLifecycleEvent } from "#model/events/controllers/node-lifecycle.ts"
import { NodeGroupEvent } from "#model/events/controllers/node-group.ts"
import { PodGcEvent } from "#model/events/controllers/pod-gc.ts"
import { RouteEvent } from "#model/events/controllers/route.ts"

export const ControllerEvent = [
  ...CloudNodeLifecycleEvent, ...GarbageCollectorEvent, ...NodeGroupEvent, ...NodeLifecycleEvent, ...PodGcEvent,
  ...RouteEvent
] as const
