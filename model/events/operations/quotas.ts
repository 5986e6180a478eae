/** Creates, changes or deletes a ResourceQuota or a LimitRange. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { named } from "#model/events/operations/fields.ts"
import type { LimitRangeItem } from "#model/objects/limit-range.ts"
import type { ResourceQuotaSpec } from "#model/objects/resource-quota.ts"

export const quotaOperations = [
  Schema.Struct({ ...named, type: Schema.tag("quota.create"), spec: json<ResourceQuotaSpec>() }),
  /** Sets the quota's hard limits. */
  Schema.Struct({ ...named, type: Schema.tag("quota.change"), hard: json<NonNullable<ResourceQuotaSpec["hard"]>>() }),
  Schema.Struct({ ...named, type: Schema.tag("quota.delete") }),
  /** Creates a ReplicaSet and bare pods at once, which compete for the quota. */
  Schema.Struct({ ...named, type: Schema.tag("quota.crowd"), replicas: Schema.Number, pods: Schema.Number }),
  Schema.Struct({ ...named, type: Schema.tag("range.create"), limits: json<ReadonlyArray<LimitRangeItem>>() }),
  Schema.Struct({ ...named, type: Schema.tag("range.delete") })
] as const
