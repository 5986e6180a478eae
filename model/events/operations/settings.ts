/** Operations on the objects that pods refer to, and on pods that mount a ConfigMap and share an emptyDir. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

const source = { ...named, resource: Schema.Literals(["configmaps", "secrets", "priorityclasses"]) }

export const settingsOperations = [
  /** Creates or updates the ConfigMap. */
  Schema.Struct({ ...named, type: Schema.tag("settings.write"), value: Schema.String }),
  /** Creates a pod with two containers that read the ConfigMap. `limit`: the sizeLimit of their emptyDir. */
  Schema.Struct({ ...named, type: Schema.tag("reader.create"), settings: Schema.String,
    limit: Schema.optionalKey(Schema.String) }),
  Schema.Struct({ ...named, type: Schema.tag("reader.delete") }),
  /** Creates or replaces an object that pods refer to. */
  Schema.Struct({ ...source, type: Schema.tag("source.create"), keys: Schema.Array(Schema.String) }),
  Schema.Struct({ ...source, type: Schema.tag("source.delete") })
] as const
