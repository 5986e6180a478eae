/** Creates a CronJob or a HorizontalPodAutoscaler, or replaces the spec of the one that exists. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { named } from "#model/events/operations/fields.ts"
import type { CronJob } from "#model/objects/cron-job.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"

export const timedOperations = [
  Schema.Struct({ ...named, type: Schema.tag("cronJob.create"), spec: json<CronJob["spec"]>() }),
  Schema.Struct({ ...named, type: Schema.tag("autoscaler.create"), spec: json<HorizontalPodAutoscaler["spec"]>() })
] as const
