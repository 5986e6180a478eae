/** A client sends requests to one etcd member, without an API server. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

/** "put" and "delete" are conditional, and "overwrite" is not. "putPair" and "deletePair" change two keys at once. */
export const etcdActions = [
  "put",
  "delete",
  "get",
  "watch",
  "progress",
  "cancel",
  "compact",
  "overwrite",
  "putPair",
  "deletePair",
  "defragment"
] as const

export const EtcdStep = Schema.Struct({
  /** The time since the previous step. The client does not wait for responses. */
  after_ms: Schema.Number,
  action: Schema.Literals(etcdActions),
  /** The name of a ConfigMap. A watch without one covers all of them. */
  name: Schema.optionalKey(Schema.String),
  /** For a watch or a compaction: the distance from the latest revision that the client has seen. */
  behind: Schema.optionalKey(Schema.Number)
})
export type EtcdStep = typeof EtcdStep.Type

export const etcdSessions = [
  Schema.Struct({ ...base, type: Schema.tag("etcd.session"), member: Schema.Number, steps: Schema.Array(EtcdStep) })
] as const
