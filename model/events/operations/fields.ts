/** The fields that all operations have. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { Moment } from "#model/events/moment.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"

/** `upon`: an event trigger, armed from `at_ms` on. */
export const base = { id: Schema.Number, at_ms: Schema.Number, upon: Schema.optionalKey(Moment) }
export const named = { ...base, name: Schema.String }
export const PodSpec = json<GivenPodSpec>()
/** The propagation policy (kubectl --cascade). Absent means the API server's default. */
export const cascade = Schema.optionalKey(Schema.Literals(["Background", "Foreground", "Orphan"]))
/** The object is created with the users' finalizer. */
export const held = Schema.optionalKey(Schema.Boolean)
