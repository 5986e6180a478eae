/** Creates a Service for the pods of a ReplicaSet. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

const optional = Schema.optionalKey
/** `set`: the ReplicaSet whose pods it selects. */
export const serviceCreations = [
  Schema.Struct({ ...named, type: Schema.tag("service.create"), set: Schema.String,
    kind: Schema.Literals(["ClusterIP", "NodePort", "LoadBalancer", "headless"]),
    /** Requests this address instead of any free one. */
    clusterIP: optional(Schema.String), nodePort: optional(Schema.Number),
    /** sessionAffinity ClientIP; both traffic policies Local; publishNotReadyAddresses. */
    sticky: optional(Schema.Boolean), local: optional(Schema.Boolean), unready: optional(Schema.Boolean),
    /** The targetPort is a name, which some pods may not define. */
    named: optional(Schema.Boolean) })
] as const
