/** Changes a Service's selector or type. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const serviceChanges = [
  Schema.Struct({ ...named, type: Schema.tag("service.change"), set: Schema.String,
    kind: Schema.Literals(["ClusterIP", "NodePort", "LoadBalancer", "ExternalName"]) })
] as const
