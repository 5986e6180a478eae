/** Events of etcd's snapshots and log compaction. Their actor is "etcd/<n>", and their entity is the member's name. */
import { Schema } from "effect"

const number = Schema.Number

const content = {
  /** The index of the last entry that the snapshot covers. */
  index: number,
  /** The term of that entry. */
  term: number,
  /** The revision of the snapshot's store. */
  revision: number,
  /** The sum modulo 2³² of `keyDigest` (model/events/etcd-snapshot.ts) over the keys that exist in that store. */
  digest: number
}

export const EtcdSnapshotEvent = [
  // Chart "etcd.snapshot".
  /** The member copied its store as of the last applied entry, and begins to save it. */
  Schema.Struct({ type: Schema.tag("snapshot.taken"), ...content }),
  /** The leader sent its store to the member `to`, whose next entry is no longer in the leader's log. */
  Schema.Struct({ type: Schema.tag("snapshot.sent"), to: Schema.String, ...content }),
  /** The member accepted its leader's snapshot in place of its log, and begins to save it. */
  Schema.Struct({ type: Schema.tag("snapshot.received"), ...content }),
  /** The snapshot that was taken or received is durable. */
  Schema.Struct({ type: Schema.tag("snapshot.saved"), index: number }),
  /** The WAL durably names the snapshot at `index`, and no longer has the entries up to it. */
  Schema.Struct({ type: Schema.tag("snapshot.walReleased"), index: number }),
  /** The member dropped the entries up to `index` from its memory, and can no longer send them to a follower. */
  Schema.Struct({ type: Schema.tag("snapshot.logCompacted"), index: number }),
  /** At start-up, the member read the snapshot that its WAL names. */
  Schema.Struct({ type: Schema.tag("snapshot.loaded"), ...content }),
  /** Chart "etcd.raft". The member replaced its store with a received snapshot. The fields describe the new store. */
  Schema.Struct({ type: Schema.tag("snapshot.installed"), ...content }),
  /**
   * Chart "etcd.disk". The log on disk begins after the snapshot at `index`: a received snapshot replaced all of its
   * entries, or the member `found` it so at start-up. The entries after `index` are reported next.
   */
  Schema.Struct({ type: Schema.tag("wal.began"), index: number, term: number,
    found: Schema.optionalKey(Schema.Boolean) })
] as const

/** FNV-1a over the key's UTF-16 code units, with the offset basis XORed with the revision of the key's last change. */
export const keyDigest = (key: string, modRevision: number): number => {
  let hash = 0x811c9dc5 ^ modRevision
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  return hash >>> 0
}
