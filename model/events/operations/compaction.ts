/** An administrator compacts etcd, as with `etcdctl compact`. */
import { Schema } from "effect"
import { base } from "#model/events/operations/fields.ts"

export const compactions = [
  /**
   * Compacts up to `behind` revisions before the latest, through the member with that number. The administrator first
   * writes the key by which API servers announce a compaction. The first announcement of a cluster compacts nothing.
   */
  Schema.Struct({ ...base, type: Schema.tag("etcd.compact"), member: Schema.Number, behind: Schema.Number })
] as const
