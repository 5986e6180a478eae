/** Creates or deletes a Node object directly. */
import { Schema } from "effect"
import { base, cascade } from "#model/events/operations/fields.ts"

export const nodeCreations = [
  /** Creates a Node with its zone and no status. Its kubelet finds it when it registers. */
  Schema.Struct({ ...base, type: Schema.tag("node.create"), node: Schema.String, zone: Schema.String }),
  /** Deletes only the API object. The machine keeps running, and its kubelet registers again after a restart. */
  Schema.Struct({ ...base, type: Schema.tag("node.delete"), node: Schema.String, policy: cascade }),
  /** Deletes the Node, and creates it again after `wait_ms`. */
  Schema.Struct({ ...base, type: Schema.tag("node.recreate"), node: Schema.String, zone: Schema.String,
    wait_ms: Schema.Number })
] as const
