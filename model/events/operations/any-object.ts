/** Creates, patches or deletes an object of any kind. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { base, cascade } from "#model/events/operations/fields.ts"

const Fields = json<Readonly<Record<string, unknown>>>()
/** `namespace` is "" for a cluster-scoped resource. Without `name`, the target is the object that was written last. */
const target = { ...base, resource: Schema.String, namespace: Schema.String, name: Schema.optionalKey(Schema.String) }

export const anyObjectOperations = [
  /** With `held_ms`, the user adds a finalizer first, and removes it that long after the deletion. */
  Schema.Struct({ ...target, type: Schema.tag("any.delete"), policy: cascade,
    gracePeriodSeconds: Schema.optionalKey(Schema.Number), held_ms: Schema.optionalKey(Schema.Number) }),
  /** `patch` is a merge patch. */
  Schema.Struct({ ...target, type: Schema.tag("any.patch"), patch: Fields }),
  Schema.Struct({ ...base, type: Schema.tag("any.create"), resource: Schema.String, object: Fields })
] as const
