/** Events of client, informer, work-queue and leader-election. */
import { Schema } from "effect"

const optional = Schema.optionalKey

/**
 * A controller's sync, or a scheduling cycle, as the informers of its process saw it begin. `id` numbers the syncs of
 * one start of the process. `key` is "<queue>:<key>", and the queue of a cycle is "scheduler". `caches` has the
 * revision of each informer cache that the sync reads, by resource. `wall_ms` is the wall clock of the process.
 */
export const SyncFacts = Schema.Struct({ id: Schema.Number, key: Schema.String,
  caches: Schema.Record(Schema.String, Schema.Number), wall_ms: Schema.Number })
export type SyncFacts = typeof SyncFacts.Type

export const ClientEvent = [
  // Chart "client.request", entity "<incarnation>.<request id>". Only writes; for Leases only deletecollection.
  /** The client sent a write, and waits at most `timeout_ms` for the response. `sync` is the sync that made it. */
  Schema.Struct({ type: Schema.tag("request.sent"),
    verb: Schema.Literals(["create", "update", "patch", "delete", "deletecollection"]),
    resource: Schema.String, subresource: optional(Schema.String), key: Schema.String, timeout_ms: Schema.Number,
    sync: optional(SyncFacts) }),
  /** `uid` and `revision` are those of the object in the response, if it has one. */
  Schema.Struct({ type: Schema.tag("request.answered"), code: Schema.Number, reason: optional(Schema.String),
    uid: optional(Schema.String), revision: optional(Schema.Number) }),
  /** A 429 or 5xx with Retry-After. The request is resent after that time. */
  Schema.Struct({ type: Schema.tag("request.postponed"), code: Schema.Number, retryAfter_s: Schema.Number }),
  /** The request has no usable response, so the write may have committed. */
  Schema.Struct({ type: Schema.tag("request.outcomeUnknown"),
    reason: Schema.Literals(["timeout", "connection lost", "server timeout"]) }),
  /** The request was never sent. `sync` is the sync that made it. */
  Schema.Struct({ type: Schema.tag("request.unreached"), sync: optional(SyncFacts) }),

  // Chart "client.liveRead", entity "<incarnation>.<request id>". Only the gets and lists of a sync.
  /** A sync began to read the object with this key from the API server. The key of a list has no name. */
  Schema.Struct({ type: Schema.tag("liveRead.began"), resource: Schema.String, key: Schema.String, sync: SyncFacts }),
  /**
   * The read ended. If it succeeded, it has the `uid` and the `revision` of the object, or the list's `revision`. If
   * the API server refused it, it has the response's `code`.
   */
  Schema.Struct({ type: Schema.tag("liveRead.ended"), uid: optional(Schema.String),
    revision: optional(Schema.Number), code: optional(Schema.Number) }),

  // Chart "informer.reflector", entity "<resource>" or "<resource>?<selectors>".
  /** `atLeast`: the requested resourceVersion; 0 means a consistent read. */
  Schema.Struct({ type: Schema.tag("reflector.listStarted"), resource: Schema.String, atLeast: Schema.Number }),
  /**
   * The cache was replaced. `digest` is of its content, as the informer's page defines it. `isStreamed`: the list
   * came from a watch, which continues.
   */
  Schema.Struct({ type: Schema.tag("reflector.listed"), resource: Schema.String, resourceVersion: Schema.Number,
    objects: Schema.Number, digest: Schema.Number, isStreamed: Schema.Boolean }),
  /** The reflector opened a watch from `resourceVersion`. */
  Schema.Struct({ type: Schema.tag("reflector.watched"), resourceVersion: Schema.Number }),
  /** The watch ended, by its timeout or with its connection. */
  Schema.Struct({ type: Schema.tag("reflector.watchEnded"), resourceVersion: Schema.Number }),
  /** A 410, or another error that requires a relist. */
  Schema.Struct({ type: Schema.tag("reflector.expired"), reason: Schema.String }),
  /** A list or a watch failed. `step` is the request that the reflector tries next. */
  Schema.Struct({ type: Schema.tag("reflector.failed"), step: Schema.Literals(["list", "watch"]),
    reason: Schema.String }),
  /** The cache's size and digest shortly after a change. The reflector records them only for the properties. */
  Schema.Struct({ type: Schema.tag("reflector.reported"), resource: Schema.String, resourceVersion: Schema.Number,
    objects: Schema.Number, digest: Schema.Number }),

  // Chart "work-queue.key", entity "<queue>:<key>".
  /** The key was added to the queue. */
  Schema.Struct({ type: Schema.tag("key.added") }),
  /** A worker took the key from the queue. */
  Schema.Struct({ type: Schema.tag("key.taken") }),
  /** The worker has finished with the key. */
  Schema.Struct({ type: Schema.tag("key.done") }),
  // Chart "work-queue.rateLimit", same entity.
  /** A sync failed, and the key is added again after a back-off. `failures` counts the consecutive failures. */
  Schema.Struct({ type: Schema.tag("retry.postponed"), failures: Schema.Number }),
  /** The back-off is over, and the key is added to the queue. */
  Schema.Struct({ type: Schema.tag("retry.due") }),
  /** The key's count of failures was reset. */
  Schema.Struct({ type: Schema.tag("retry.forgotten") }),

  // Chart "leader-election.elector", entity: the Lease's name. The actor is the process that competes.
  /** The instance begins to compete, before its first request. If it ends as a standby, it records nothing more. */
  Schema.Struct({ type: Schema.tag("elector.started"),
    /**
     * The holderIdentity that it writes: the line's actor, "_", and a suffix without "_" that is unique to this start
     * of the process. Properties find a holder's process by this form.
     */
    identity: Schema.String }),
  /** A write of the Lease with this identity as holder has succeeded, and the instance begins to act as leader. */
  Schema.Struct({ type: Schema.tag("elector.acquired"), identity: Schema.String,
    /**
     * Why it was allowed. "created": the Lease did not exist. "free": it had no holder. "expired": this instance
     * observed no change of it for its leaseDurationSeconds. "own": it already named this identity, because a response
     * had been lost.
     */
    how: Schema.Literals(["created", "free", "expired", "own"]),
    /** The spec.leaseTransitions that it wrote: 0 if created, unchanged if own, and otherwise one more than it read. */
    transitions: Schema.Number,
    /** The duration of the successful attempt. */
    took_ms: Schema.Number }),
  /**
   * A renewal failed after a success. Further failures in a row are not recorded. The instance still leads, even if it
   * read another holder: it is lost only at the renew deadline.
   */
  Schema.Struct({ type: Schema.tag("elector.renewFailed") }),
  /**
   * A renewal succeeded. It must be recorded after a failure, or if it took longer than slowRenewal_ms. It may be
   * omitted otherwise, but the chart counts the renew deadline from the last recorded success.
   */
  Schema.Struct({ type: Schema.tag("elector.renewed"),
    /** The duration of the successful attempt. */
    took_ms: Schema.Number }),
  /**
   * The renew deadline has passed. The instance tries to release the Lease, and acts as leader until it is lost. An
   * instance that does not try records only elector.lost.
   */
  Schema.Struct({ type: Schema.tag("elector.gaveUp"), identity: Schema.String }),
  /** No renewal succeeded within the renew deadline. The instance stops acting as leader, and its process exits. */
  Schema.Struct({ type: Schema.tag("elector.lost"), identity: Schema.String }),
  /** The leader was asked to stop, and its work has stopped. It may release the Lease next. */
  Schema.Struct({ type: Schema.tag("elector.stopped"), identity: Schema.String }),
  /** A write that empties holderIdentity and keeps leaseTransitions has succeeded. */
  Schema.Struct({ type: Schema.tag("elector.released") })
] as const
