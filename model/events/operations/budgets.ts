/** Creates or deletes a PodDisruptionBudget, or evicts a pod. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { named } from "#model/events/operations/fields.ts"
import type { PodDisruptionBudgetSpec } from "#model/objects/pod-disruption-budget.ts"

export const budgetOperations = [
  Schema.Struct({ ...named, type: Schema.tag("budget.create"), spec: json<PodDisruptionBudgetSpec>() }),
  Schema.Struct({ ...named, type: Schema.tag("budget.delete") }),
  /** An eviction, without retries. A ReplicaSet's name without an index means all of its pods. */
  Schema.Struct({ ...named, type: Schema.tag("pod.evict") })
] as const
