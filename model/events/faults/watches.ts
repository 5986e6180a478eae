/**
 * A process's watch stalls. An HTTP/2 stream has its own flow-control window (RFC 9113 §5.2), so other requests and
 * streams on the connection are unaffected. A process that restarts meanwhile lists again, and its new watch stalls
 * too. Every event is delivered eventually and in order. If the connection ends, the watch resumes from its last
 * revision, and relists only if the server no longer has that revision.
 */
import { Schema } from "effect"
import { lasting } from "#model/events/faults/fields.ts"

export const watchFaults = [
  /**
   * `resource`: only watches of that resource. For an API server the fault affects its etcd watches, which share one
   * stream. With `expires`, a client's watch that has missed an event loses its events, and ends with 410 Gone when
   * the fault ends. That happens to a watcher that falls too far behind.
   */
  Schema.Struct({ ...lasting, type: Schema.tag("watch.hold"), process: Schema.String,
    resource: Schema.optionalKey(Schema.String), expires: Schema.optionalKey(Schema.Boolean) })
] as const
