/** Operations on custom resources and on kinds that are only stored. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

const custom = ["widgets.example.com", "services.example.com", "gizmos.example.com"] as const
const resource = Schema.Literals([...custom, "customresourcedefinitions", "ingresses", "roles", "resourcequotas"])
const target = { ...named, resource, namespace: Schema.String }

export const openKindOperations = [
  /** Creates or patches the object, after its definition if it is custom. `size` varies its content. */
  Schema.Struct({
    ...target, type: Schema.tag("open.apply"), size: Schema.Number,
    /** An object of the same namespace, which is created if it is missing. */
    owner: Schema.optionalKey(Schema.Struct({ resource, name: Schema.String })),
    hasFinalizer: Schema.optionalKey(Schema.Boolean),
    /** Writes the size to this subresource of an existing object instead. */
    subresource: Schema.optionalKey(Schema.Literals(["status", "scale"]))
  }),
  /** A definition is that of Widgets, unless `name` is that of another. */
  Schema.Struct({
    ...target, type: Schema.tag("open.delete"),
    policy: Schema.optionalKey(Schema.Literals(["Background", "Foreground", "Orphan"]))
  })
] as const
