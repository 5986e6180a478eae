/** Acts on new pods as soon as they appear. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const podMeetings = [
  /** Binds the next `count` new pods to one node, like a second scheduler. */
  Schema.Struct({ ...base, type: Schema.tag("pods.bind"), node: Schema.String, count: Schema.Number }),
  /** Deletes the next `count` new pods, like a policy controller. */
  Schema.Struct({ ...base, type: Schema.tag("pods.reap"), count: Schema.Number })
] as const
