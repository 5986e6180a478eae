/** Events of the framework that all controllers share. Actor "controller-manager/<n>", entity "<queue>:<key>". */
import { Schema } from "effect"

const optional = Schema.optionalKey
const Verb = Schema.Literals(["create", "update", "patch", "delete", "deletecollection"])

export const SyncEvent = [
  // Chart "controller.sync". A sync that has nothing to do emits no event.
  /** The sync reads the informer caches as they are now. `uid` identifies its object. */
  Schema.Struct({ type: Schema.tag("sync.began"), uid: Schema.String }),
  /** The sync is postponed: the cache of `resource` is at revision `shown`, before an earlier write at `wrote`. */
  Schema.Struct({ type: Schema.tag("sync.stale"), resource: Schema.String, wrote: Schema.Number,
    shown: Schema.Number }),
  /**
   * A HorizontalPodAutoscaler's sync has read its target's scale. `revision` is that of the cached autoscaler, `target`
   * names the version that the scale shows, and `wall_ms` is the controller's wall clock.
   */
  Schema.Struct({ type: Schema.tag("sync.readScale"), uid: Schema.String, revision: Schema.Number,
    target: Schema.Struct({ resource: Schema.String, uid: Schema.String, revision: Schema.Number }),
    wall_ms: Schema.Number }),
  /** The planned writes. `acts` is true if the controller also performs writes that are specific to it. */
  Schema.Struct({ type: Schema.tag("sync.planned"), creates: Schema.Number, deletes: Schema.Array(Schema.String),
    reports: Schema.Boolean, acts: Schema.Boolean }),
  /** Slow start: 1, 2, 4, … creations at once, until one fails. */
  Schema.Struct({ type: Schema.tag("sync.batchStarted"), size: Schema.Number }),
  /** `revision` is that of the object in the response. The response to a deletion has none. */
  Schema.Struct({ type: Schema.tag("sync.wrote"), verb: Verb, resource: Schema.String,
    subresource: optional(Schema.String), uid: Schema.String, revision: optional(Schema.Number) }),
  /**
   * `reason` is the Status reason, "unreachable", or "unknown" if the write may have committed. A creation that is
   * forbidden or invalid has the Status's `message`.
   */
  Schema.Struct({ type: Schema.tag("sync.failed"), verb: Verb, resource: Schema.String,
    subresource: optional(Schema.String), uid: optional(Schema.String), reason: Schema.String,
    message: optional(Schema.String) }),
  /** The sync returned. The key of a failed one is retried after a back-off. */
  Schema.Struct({ type: Schema.tag("sync.ended"), outcome: Schema.Literals(["done", "failed"]) }),

  // Chart "controller.expectations": the creations and deletions that the informers have not observed yet.
  /** The controller expects to observe these numbers of creations and deletions. */
  Schema.Struct({ type: Schema.tag("expectations.set"), creates: Schema.Number, deletes: Schema.Number }),
  /** Every expected write was observed or has failed. */
  Schema.Struct({ type: Schema.tag("expectations.met") }),
  /** The expected writes were not observed within the timeout. */
  Schema.Struct({ type: Schema.tag("expectations.expired") }),
  /** The object was deleted. */
  Schema.Struct({ type: Schema.tag("expectations.forgotten") })
] as const
