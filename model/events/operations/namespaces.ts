/** Creates a namespace with content, or deletes it. */
import { Schema } from "effect"
import { held, named, PodSpec } from "#model/events/operations/fields.ts"

export const namespaceOperations = [
  /** Creates the namespace with `pods` bare pods, and a ReplicaSet of as many. */
  Schema.Struct({ ...named, type: Schema.tag("namespace.fill"), pods: Schema.Number, spec: PodSpec, held }),
  /** After `release_ms` the user removes the finalizers from the remaining content. */
  Schema.Struct({ ...named, type: Schema.tag("namespace.delete"), release_ms: Schema.optionalKey(Schema.Number) })
] as const
