/** The events of all controllers. */
import { CloudNodeLifecycleEvent } from "#model/events/controllers/cloud-node-lifecycle.ts"
import { CronJobEvent } from "#model/events/controllers/cron-job.ts"
import { DaemonSetEvent } from "#model/events/controllers/daemon-set.ts"
import { GarbageCollectorEvent } from "#model/events/controllers/garbage-collector.ts"
import { AutoscalerEvent } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import { NodeLifecycleEvent } from "#model/events/controllers/node-lifecycle.ts"
import { NodeGroupEvent } from "#model/events/controllers/node-group.ts"
import { PodGcEvent } from "#model/events/controllers/pod-gc.ts"
import { RouteEvent } from "#model/events/controllers/route.ts"
import { StatefulSetEvent } from "#model/events/controllers/stateful-set.ts"

export const ControllerEvent = [
  ...CloudNodeLifecycleEvent, ...GarbageCollectorEvent, ...NodeGroupEvent, ...NodeLifecycleEvent, ...PodGcEvent,
  ...RouteEvent, ...AutoscalerEvent, ...CronJobEvent, ...DaemonSetEvent, ...StatefulSetEvent
] as const
