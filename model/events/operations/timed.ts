/** Operations on CronJobs and HorizontalPodAutoscalers. `create` replaces the spec of an object that exists. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { cascade, named } from "#model/events/operations/fields.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"

export const timedOperations = [
  Schema.Struct({ ...named, type: Schema.tag("cronJob.create"), spec: json<CronJob["spec"]>() }),
  Schema.Struct({ ...named, type: Schema.tag("cronJob.suspend"), suspend: Schema.Boolean }),
  Schema.Struct({ ...named, type: Schema.tag("cronJob.delete"), policy: cascade }),
  /** With `target`, a missing Deployment or ReplicaSet is created first, as a server under the load `cpu_m`. */
  Schema.Struct({ ...named, type: Schema.tag("autoscaler.create"), spec: json<HorizontalPodAutoscaler["spec"]>(),
    target: Schema.optionalKey(
      Schema.Struct({ replicas: Schema.Number, minReadySeconds: Schema.Number, cpu_m: Schema.Number })) }),
  Schema.Struct({ ...named, type: Schema.tag("autoscaler.delete"), policy: cascade }),
  /** As `kubectl rollout restart` of the Deployment that the autoscaler of this name scales. */
  Schema.Struct({ ...named, type: Schema.tag("autoscaler.restartTarget") })
] as const
