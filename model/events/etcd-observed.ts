/** What Plimsoll observes of an etcd member that is a real process. See docs/real-components.md. */
import { Schema } from "effect"

/** They are inputs of the run: a replay has no such process. */
export const ObservedEtcdEvent = [
  // Chart "run.etcdMember", actor "etcd/<n>".
  /** The member has answered a request for its status, for the first time since its start or with another role. */
  Schema.Struct({ type: Schema.tag("member.reported"), role: Schema.Literals(["leader", "follower", "leaderless"]) }),
  /** A serializable read of all keys returned these at `revision`. `data` is that of the stored ConfigMap, as JSON. */
  Schema.Struct({
    type: Schema.tag("member.listed"),
    revision: Schema.Number,
    keys: Schema.Array(Schema.Struct({ key: Schema.String, modRevision: Schema.Number, data: Schema.String }))
  }),
  /** The member has acknowledged the write with which Plimsoll tests it after the faults. */
  Schema.Struct({ type: Schema.tag("member.probed"), revision: Schema.Number }),
  /** The member has begun to sync the file or directory with this name. Faults are aimed at such moments. */
  Schema.Struct({ type: Schema.tag("member.syncing"), file: Schema.String })
] as const
export type ObservedEtcdEvent = (typeof ObservedEtcdEvent)[number]["Type"]
