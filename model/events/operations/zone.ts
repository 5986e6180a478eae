/** Creates or deletes the Nodes of a whole zone. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const zoneOperations = [
  /** Creates Nodes that have no machines. */
  Schema.Struct({ ...base, type: Schema.tag("nodes.create"), zone: Schema.String, count: Schema.Number }),
  /** Deletes every Node of the zone. */
  Schema.Struct({ ...base, type: Schema.tag("nodes.delete"), zone: Schema.String })
] as const
