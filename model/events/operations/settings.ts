/** Operations on ConfigMaps, and on pods that mount them and share an emptyDir. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const settingsOperations = [
  /** Creates or updates the ConfigMap. */
  Schema.Struct({ ...named, type: Schema.tag("settings.write"), value: Schema.String }),
  /** Creates a pod with two containers that read the ConfigMap. `limit`: the sizeLimit of their emptyDir. */
  Schema.Struct({ ...named, type: Schema.tag("reader.create"), settings: Schema.String,
    limit: Schema.optionalKey(Schema.String) }),
  Schema.Struct({ ...named, type: Schema.tag("reader.delete") })
] as const
