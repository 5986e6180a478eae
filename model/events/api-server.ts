/**
 * Events of api-server, and the committed history of its objects (ground truth).
 *
 * A scope is the set of objects that a list or watch selects; see `scope`.
 */
import { Schema } from "effect"

/** An object of any stored kind (kinds.ts). It is untyped here, so that decoding an event needs no codec per kind. */
const StoredObject = Schema.Any
const text = Schema.String
const number = Schema.Number
const optional = Schema.optionalKey

/** What a list or watch selects; absent fields select everything. */
const scope = {
  resource: text, namespace: optional(text), fieldSelector: optional(text), labelSelector: optional(text)
}
/** A summary of a scope's state: the number of objects, and the sum of their resourceVersions. */
const snapshot = { count: number, versions: number }
/** The number and the digest (events/digest.ts) of what a watch delivered since its last such event. */
const delivered = { events: number, digest: number }

/** The `writer` of a commit for a client that is no part of the cluster is this prefix and its user agent. */
export const externalWriter = "external/"
/** The `writer` of what the API server writes by itself, such as the allocations of a Service. */
export const ownWriter = "kube-apiserver"
/** The user agent of the client whose request caused the commit. Absent if the trace does not say. */
const writer = Schema.optionalKey(Schema.String)
/** That request, as "<actor> <entity>" of its event `request.sent`. Absent if the trace does not say. */
const request = Schema.optionalKey(Schema.String)

export const ApiServerEvent = [
  // Ground truth, actor "etcd": one event per object and revision, from the first member that applied it. Entity: the
  // uid. Chart: that of the object's kind, such as "leader-election.lease", or else "api-server.object".
  /** An object was committed for the first time, at `revision`. `key` is "/registry/<resource>/<namespace>/<name>". */
  Schema.Struct({ type: Schema.tag("object.created"), revision: Schema.Number, resource: Schema.String,
    key: Schema.String, writer, request, object: StoredObject }),
  /** The initial observation of an existing object in an external trace. `revision` is where that trace begins. */
  Schema.Struct({ type: Schema.tag("object.seen"), revision: Schema.Number, resource: Schema.String,
    key: Schema.String, object: StoredObject }),
  /** A new version of the object was committed at `revision`. `previous` is the version that it replaced. */
  Schema.Struct({ type: Schema.tag("object.updated"), revision: Schema.Number, resource: Schema.String,
    key: Schema.String, writer, request, object: StoredObject, previous: StoredObject }),
  /** The object was removed at `revision`. `object` is its last state, with the resourceVersion of the deletion. */
  Schema.Struct({ type: Schema.tag("object.deleted"), revision: Schema.Number, resource: Schema.String,
    key: Schema.String, writer, request, object: StoredObject }),

  // Actor "api-server/<n>", chart "api-server.instance", entity: the process's name.
  /** The process started, and initializes its watch caches. */
  Schema.Struct({ type: Schema.tag("apiServer.started") }),
  /** Its watch caches are initialized and etcd responds, so it accepts connections. */
  Schema.Struct({ type: Schema.tag("apiServer.becameReady") }),
  /** Several consecutive reads from etcd failed. It accepts no connections until one succeeds. */
  Schema.Struct({ type: Schema.tag("apiServer.becameUnready") }),
  /** It received SIGTERM. It finishes in-flight requests, and rejects new ones with Retry-After. */
  Schema.Struct({ type: Schema.tag("apiServer.draining") }),
  /** The server has finished its requests and closed its connections. */
  Schema.Struct({ type: Schema.tag("apiServer.stopped") }),

  // Actor "api-server/<n>", chart "api-server.watchCache", entity: the resource.
  /**
   * The cache was filled from a list of etcd at `revision`. It has `count` objects, whose resourceVersions add up to
   * `versions`.
   */
  Schema.Struct({ type: Schema.tag("watchCache.initialised"), resource: text, revision: number, ...snapshot }),
  /** The watch on etcd broke and resumes after `revision`, perhaps on another member. */
  Schema.Struct({ type: Schema.tag("watchCache.resumed"), resource: text, revision: number }),
  /** etcd has compacted the revision that the cache needs next, so the cache is emptied. */
  Schema.Struct({ type: Schema.tag("watchCache.reset"), resource: text, revision: number, compacted: number }),

  // Actor "api-server/<n>", chart "api-server.watch", entity "<connection>/<request id>".
  /**
   * Events after revision `from` follow. `initial` summarizes the initial events at `from`, if they were sent.
   * `required`: the revision that they must reach before their end is signalled; 0 if that was not requested.
   */
  Schema.Struct({ type: Schema.tag("serverWatch.opened"), agent: text, ...scope, from: number,
    initial: optional(Schema.Struct(snapshot)), required: number, timeout_ms: number, bookmarks: Schema.Boolean }),
  /** A bookmark at `revision` signalled the end of the initial events. */
  Schema.Struct({ type: Schema.tag("serverWatch.synced"), revision: number, ...delivered }),
  /**
   * A bookmark at `revision` was sent. Recorded only if the watch has delivered something since the last such event.
   */
  Schema.Struct({ type: Schema.tag("serverWatch.bookmarked"), revision: number, ...delivered }),
  /** `revision`: everything up to it had been sent. */
  Schema.Struct({ type: Schema.tag("serverWatch.closed"), revision: number, ...delivered,
    reason: Schema.Literals(["timeout", "cancelled", "connection", "reset", "stopped"]) }),
  /** Expired: older than `oldest`. Timeout: `current` did not reach it in time. TooManyRequests: no cache yet. */
  Schema.Struct({ type: Schema.tag("serverWatch.refused"), agent: text, ...scope, requested: number, oldest: number,
    current: number, reason: Schema.Literals(["Expired", "Timeout", "TooManyRequests", "InternalError"]) }),

  // Actor "api-server/<n>", chart "api-server.read", entity "<connection>/<request id>". Only lists; single reads from
  // etcd are kv.* events.
  /** mode consistent: resourceVersion "". any: "0". notOlderThan and exact: `asked`. */
  Schema.Struct({ type: Schema.tag("read.requested"), agent: text, ...scope, asked: number,
    mode: Schema.Literals(["consistent", "any", "notOlderThan", "exact"]) }),
  /** source: the watch cache or etcd. */
  Schema.Struct({ type: Schema.tag("read.served"), revision: number, ...snapshot,
    source: Schema.Literals(["cache", "etcd"]) }),
  /** The list failed with this Status. */
  Schema.Struct({ type: Schema.tag("read.refused"), code: number, reason: text }),

  // Actor "api-server/<n>", chart "api-server.write", entity "<connection>/<request id>". Only writes with a
  // precondition, and deletions.
  /** `expected`: the client's resourceVersion, 0 for none. `uid`: the client's precondition, "" for none. */
  Schema.Struct({ type: Schema.tag("write.requested"), agent: text,
    verb: Schema.Literals(["update", "patch", "delete"]),
    resource: text, key: text, expected: number, uid: text, grace: optional(number) }),
  /** The uid and revision of the written object, or of the existing one for a no-op. A removal has its own revision. */
  Schema.Struct({ type: Schema.tag("write.done"), uid: text, revision: number, removed: Schema.Boolean }),
  /** The write was rejected with this Status, and had no effect. */
  Schema.Struct({ type: Schema.tag("write.refused"), code: number, reason: text }),
  /** etcd did not respond, so the write may have committed. */
  Schema.Struct({ type: Schema.tag("write.outcomeUnknown") }),
  // Actor "api-server/<n>", chart "api-server.finalization", entity: the object's uid.
  /** An update removed the last finalizer of a terminating object, so the object is deleted instead of updated. */
  Schema.Struct({ type: Schema.tag("finalizers.emptied"), revision: number })
] as const
