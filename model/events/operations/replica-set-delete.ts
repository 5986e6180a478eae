/** Deletes a ReplicaSet. */
import { Schema } from "effect"
import { cascade, named } from "#model/events/operations/fields.ts"

export const replicaSetDeletions = [
  Schema.Struct({ ...named, type: Schema.tag("replicaSet.delete"), policy: cascade })
] as const
