/** Operations on claims, and on pods that write to their volumes. */
import { Schema } from "effect"
import { base, named } from "#model/events/operations/fields.ts"

/** `claim`: a claim's name. `node`: the worker on which the pod must run; absent means any. */
const writer = { ...named, claim: Schema.String, node: Schema.optionalKey(Schema.String) }

export const claimOperations = [
  /** An absent `storageClass` means the cluster's default. */
  Schema.Struct({ ...named, type: Schema.tag("claim.create"), storageClass: Schema.optionalKey(Schema.String),
    mode: Schema.Literals(["ReadWriteOnce", "ReadWriteMany", "ReadWriteOncePod"]) }),
  Schema.Struct({ ...named, type: Schema.tag("claim.delete") }),
  /** Makes Released volumes Available again, with their data. `claim` names a new claim for one of them. */
  Schema.Struct({ ...base, type: Schema.tag("volumes.reuse"), claim: Schema.optionalKey(Schema.String) }),
  /** Creates a pod that writes to the claim's volume. */
  Schema.Struct({ ...writer, type: Schema.tag("writer.create") }),
  /** Deletes the pod, and recreates it once it is gone. */
  Schema.Struct({ ...writer, type: Schema.tag("writer.move") }),
  /** `force`: with grace period 0, whatever still runs. */
  Schema.Struct({ ...named, type: Schema.tag("writer.delete"), force: Schema.optionalKey(Schema.Boolean) })
] as const
