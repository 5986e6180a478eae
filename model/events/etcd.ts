/**
 * Events of etcd: Raft roles and votes, applied entries, a member's data, and the watches that it serves; and the
 * key-value operations as its only client, the API server, observed them.
 */
import { Schema } from "effect"

const text = Schema.String
const number = Schema.Number

export const EtcdEvent = [
  // Ground truth, actor "etcd", chart "etcd.history", entity: the key.
  /** An API server claimed a compaction up to `compacted`. The claim is a write with a revision of its own. */
  Schema.Struct({ type: Schema.tag("history.marked"), key: text, revision: number, compacted: number }),

  // Actor "etcd/<n>", chart "etcd.raft", entity: the member's name, which is that of its process.
  /** The member started as a follower, with the state from its disk. `vote` is "" if there is none. */
  Schema.Struct({ type: Schema.tag("raft.recovered"), term: number, vote: text, lastIndex: number, applied: number,
    appliedTerm: number, revision: number, members: number }),
  /** The randomized election timeout expired without a message from a leader. The member requests pre-votes. */
  Schema.Struct({ type: Schema.tag("raft.electionTimedOut"), term: number }),
  /** A majority granted pre-votes. The member raised its term, voted for itself and requests votes. */
  Schema.Struct({ type: Schema.tag("raft.campaigned"), term: number, voters: Schema.Array(text) }),
  /** A majority voted for the member, which is now the leader of `term`. */
  Schema.Struct({ type: Schema.tag("raft.elected"), term: number, voters: Schema.Array(text) }),
  /** The member follows `leader` in this term; "" while the leader is unknown. */
  Schema.Struct({ type: Schema.tag("raft.followed"), term: number, leader: text }),
  /** A majority rejected its candidacy. */
  Schema.Struct({ type: Schema.tag("raft.outvoted"), term: number }),
  /** Check-quorum: the leader had no contact with a majority for a whole election timeout, and stepped down. */
  Schema.Struct({ type: Schema.tag("raft.quorumLost"), term: number }),
  /** A vote, which is durable before this event. Pre-votes are not binding and are not recorded. */
  Schema.Struct({ type: Schema.tag("vote.granted"), term: number, candidate: text }),
  /**
   * Chart "etcd.disk". These entries of `term` are on the member's disk, and replace any from that index on. `found`:
   * they were there at start-up. `inTerm`: the member's term when it accepted or recovered them, if that is later.
   */
  Schema.Struct({ type: Schema.tag("entry.persisted"), from: number, to: number, term: number,
    inTerm: Schema.optionalKey(number), found: Schema.optionalKey(Schema.Boolean) }),
  /** A committed entry was applied. `proposal` is "" for the empty entry of a new leader. */
  Schema.Struct({ type: Schema.tag("entry.applied"), index: number, term: number, revision: number, proposal: text }),

  // Actor "etcd/<n>", chart "etcd.member", entity: the member's name.
  /**
   * The member created its data directory. After its first start it does so only if every peer confirms that it never
   * participated.
   */
  Schema.Struct({ type: Schema.tag("member.bootstrapped"), members: Schema.Array(text),
    isUnknownToPeers: Schema.Boolean }),
  /** The member replayed its write-ahead log. `records` includes those that it has released after a snapshot. */
  Schema.Struct({ type: Schema.tag("member.recovered"), lastIndex: number, records: number }),
  /** An existing member's data is missing ("empty") or damaged ("corrupt"), so it must not participate again. */
  Schema.Struct({ type: Schema.tag("member.dataLost"), reason: Schema.Literals(["empty", "corrupt"]) }),
  /** The replay dropped the log's torn tail, which was never acknowledged. `records` remain. */
  Schema.Struct({ type: Schema.tag("wal.truncated"), records: number, cut: number }),
  /** A write or fsync failed. What is durable is now unknown, so the process must exit. */
  Schema.Struct({ type: Schema.tag("wal.failed"), reason: text }),

  // Actor "etcd/<n>", chart "etcd.watch", entity: "<connection's number>/<watch id>".
  /** The member confirmed a watch of `prefix` at its current `revision`. A `startRevision` of 0 means the next one. */
  Schema.Struct({ type: Schema.tag("etcdWatch.opened"), client: text, prefix: text, startRevision: number,
    revision: number }),
  /** All events of one revision for this watch, in one response. */
  Schema.Struct({ type: Schema.tag("etcdWatch.sent"), revision: number, keys: Schema.Array(text) }),
  /** A progress notification: everything up to `revision` has been sent. */
  Schema.Struct({ type: Schema.tag("etcdWatch.progressed"), revision: number,
    /** The notification is for all watches of a stream, and may answer a request that preceded this watch's. */
    mayPredateWatch: Schema.optionalKey(Schema.Literal(true)) }),
  /** The member ended the watch, because its next revision is compacted or the member has no leader. */
  Schema.Struct({ type: Schema.tag("etcdWatch.canceled"), reason: Schema.Literals(["compacted", "noLeader"]),
    compactRevision: number }),
  /** The client cancelled it or its connection ended. */
  Schema.Struct({ type: Schema.tag("etcdWatch.closed") }),

  // Actor "api-server/<n>", chart "etcd.request", entity: `id`. Operations on single keys, for linearizability.
  /** The API server sent an operation to etcd. */
  Schema.Struct({ type: Schema.tag("kv.invoked"), id: text, key: text,
    kind: Schema.Literals(["put", "delete", "txn", "get", "range"]),
    /** The mod revision that a conditional write requires; 0 if the key must not exist. Absent: unconditional. */
    expected: Schema.optionalKey(number),
    /** Identifies the written value, such as by uid and generation. It is only for readers of the trace. */
    value: Schema.optionalKey(text),
    linearizable: Schema.Boolean }),
  /**
   * `outcome`: "ok" for a read or a write that took effect; "failed" if the condition was false; "unknown" without a
   * response, in which case the write may take effect at any later time or never. `revision`: that of the response
   * header, which for a delete is its own. `modRevision`: the key's, as written, read or found by the failed condition;
   * 0 if the key does not exist.
   */
  Schema.Struct({ type: Schema.tag("kv.returned"), id: text, outcome: Schema.Literals(["ok", "failed", "unknown"]),
    revision: number, modRevision: Schema.optionalKey(number) })
] as const
