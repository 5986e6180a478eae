/** Operations on a custom resource and on kinds that are only stored. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

const resource = Schema.Literals(["customresourcedefinitions", "widgets.example.com", "ingresses", "roles"])

export const openKindOperations = [
  /** Creates the object, or patches it if it exists. `size` varies its content. A Widget's definition comes first. */
  Schema.Struct({ ...named, type: Schema.tag("open.apply"), resource, namespace: Schema.String, size: Schema.Number }),
  Schema.Struct({ ...named, type: Schema.tag("open.delete"), resource, namespace: Schema.String })
] as const
