/** Events of client, informer, work-queue and leader-election. */
import { Schema } from "effect"

const optional = Schema.optionalKey

export const ClientEvent = [
  // Chart "client.request", entity "<incarnation>.<request id>". Only writes; for Leases only deletecollection.
  Schema.Struct({ type: Schema.tag("request.sent"),
    verb: Schema.Literals(["create", "update", "patch", "delete", "deletecollection"]),
    resource: Schema.String, subresource: optional(Schema.String), key: Schema.String, timeout_ms: Schema.Number }),
  /** `uid` and `revision` are those of the object in the response, if it has one. */
  Schema.Struct({ type: Schema.tag("request.answered"), code: Schema.Number, reason: optional(Schema.String),
    uid: optional(Schema.String), revision: optional(Schema.Number) }),
  /** A 429 or 5xx with Retry-After. The request is resent after that time. */
  Schema.Struct({ type: Schema.tag("request.postponed"), code: Schema.Number, retryAfter_s: Schema.Number }),
  Schema.Struct({ type: Schema.tag("request.outcomeUnknown"),
    reason: Schema.Literals(["timeout", "connection lost", "server timeout"]) }),
  /** The request was never sent. */
  Schema.Struct({ type: Schema.tag("request.unreached") }),

  // Chart "informer.reflector", entity "<resource>" or "<resource>?<selectors>".
  /** `atLeast`: the requested resourceVersion; 0 means a consistent read. */
  Schema.Struct({ type: Schema.tag("reflector.listStarted"), resource: Schema.String, atLeast: Schema.Number }),
  /**
   * The cache was replaced. `digest`: see objects/digest.ts. `isStreamed`: the list came from a watch, which continues.
   */
  Schema.Struct({ type: Schema.tag("reflector.listed"), resource: Schema.String, resourceVersion: Schema.Number,
    objects: Schema.Number, digest: Schema.Number, isStreamed: Schema.Boolean }),
  Schema.Struct({ type: Schema.tag("reflector.watched"), resourceVersion: Schema.Number }),
  /** The watch ended, by its timeout or with its connection. */
  Schema.Struct({ type: Schema.tag("reflector.watchEnded"), resourceVersion: Schema.Number }),
  /** A 410, or another error that requires a relist. */
  Schema.Struct({ type: Schema.tag("reflector.expired"), reason: Schema.String }),
  Schema.Struct({ type: Schema.tag("reflector.failed"), step: Schema.Literals(["list", "watch"]),
    reason: Schema.String }),
  /** The cache's content shortly after a change. The reflector records it only for the properties. */
  Schema.Struct({ type: Schema.tag("reflector.reported"), resource: Schema.String, resourceVersion: Schema.Number,
    objects: Schema.Number, digest: Schema.Number }),

  // Chart "work-queue.key", entity "<queue>:<key>".
  Schema.Struct({ type: Schema.tag("key.added") }),
  Schema.Struct({ type: Schema.tag("key.taken") }),
  Schema.Struct({ type: Schema.tag("key.done") }),
  // Chart "work-queue.rateLimit", same entity.
  Schema.Struct({ type: Schema.tag("retry.postponed"), failures: Schema.Number }),
  Schema.Struct({ type: Schema.tag("retry.due") }),
  Schema.Struct({ type: Schema.tag("retry.forgotten") }),

  // Chart "leader-election.elector", entity: the lease's name.
  Schema.Struct({ type: Schema.tag("elector.started"), identity: Schema.String }),
  /** `how`: why it was allowed. "own": the Lease already named this identity, because a response had been lost. */
  Schema.Struct({ type: Schema.tag("elector.acquired"), identity: Schema.String,
    how: Schema.Literals(["created", "free", "expired", "own"]), transitions: Schema.Number, took_ms: Schema.Number }),
  Schema.Struct({ type: Schema.tag("elector.renewFailed") }),
  /** Recorded only after failures, or if the renewal was slow. */
  Schema.Struct({ type: Schema.tag("elector.renewed"), took_ms: Schema.Number }),
  /** The renew deadline has passed. The instance tries to release the Lease, and acts as leader until it is lost. */
  Schema.Struct({ type: Schema.tag("elector.gaveUp"), identity: Schema.String }),
  Schema.Struct({ type: Schema.tag("elector.lost"), identity: Schema.String }),
  /** The leader's work has stopped. The Lease is released next. */
  Schema.Struct({ type: Schema.tag("elector.stopped"), identity: Schema.String }),
  Schema.Struct({ type: Schema.tag("elector.released") })
] as const
