/** Events of controllers/garbage-collector. Entity: the uid of the object concerned. */
import { Schema } from "effect"

const Policy = Schema.Literals(["Background", "Foreground", "Orphan"])

export const GarbageCollectorEvent = [
  // Chart "garbage-collector.owner".
  /** A dependent references the owner, which no informer has observed. */
  Schema.Struct({ type: Schema.tag("garbageOwner.supposed"), kind: Schema.String, name: Schema.String }),
  /** An informer observed the owner. */
  Schema.Struct({ type: Schema.tag("garbageOwner.observed") }),
  /** A live GET found no object of that kind, name and namespace with that uid. */
  Schema.Struct({ type: Schema.tag("garbageOwner.missed") }),

  // Chart "garbage-collector.dependent".
  /** The numbers of its owners that exist, are missing and are in foreground deletion, and of its own dependents. */
  Schema.Struct({ type: Schema.tag("garbage.judged"), solid: Schema.Number, dangling: Schema.Number,
    waiting: Schema.Number, dependents: Schema.Number }),
  /** Its references to owners that are missing or in foreground deletion were removed. */
  Schema.Struct({ type: Schema.tag("garbage.detached") }),
  /** Its references no longer block its owners, because one of its dependents is in foreground deletion too. */
  Schema.Struct({ type: Schema.tag("garbage.unblocked") }),
  /** The dependent was deleted with this propagation `policy`. */
  Schema.Struct({ type: Schema.tag("garbage.deleted"), policy: Policy }),
  /** `reason` is the Status reason, "unreachable", or "unknown" if the write may have committed. */
  Schema.Struct({ type: Schema.tag("garbage.failed"), reason: Schema.String }),

  // Chart "garbage-collector.release": an owner that is deleted in the foreground.
  /** `dependents` is the number of blocking dependents. */
  Schema.Struct({ type: Schema.tag("garbageRelease.began"), dependents: Schema.Number }),
  /** The foregroundDeletion finalizer was removed. */
  Schema.Struct({ type: Schema.tag("garbageRelease.ended") }),
  /** The removal of the foregroundDeletion finalizer failed. */
  Schema.Struct({ type: Schema.tag("garbageRelease.failed"), reason: Schema.String }),

  // Chart "garbage-collector.orphaning": an owner that is deleted without its dependents.
  /** `dependents` is the number of objects that reference the owner. */
  Schema.Struct({ type: Schema.tag("garbageOrphaning.began"), dependents: Schema.Number }),
  /** The references to the owner were removed from its dependents, and then its orphan finalizer. */
  Schema.Struct({ type: Schema.tag("garbageOrphaning.ended") }),
  /** The removal of a reference or of the orphan finalizer failed. */
  Schema.Struct({ type: Schema.tag("garbageOrphaning.failed"), reason: Schema.String })
] as const
