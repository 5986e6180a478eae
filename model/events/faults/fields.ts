/** The fields that all faults have. */
import { Schema } from "effect"
import { Moment } from "#model/events/moment.ts"

/** `upon`: an event trigger, armed from `at_ms` on; see ../faults.ts. */
export const base = { id: Schema.Number, at_ms: Schema.Number, upon: Schema.optionalKey(Moment) }
/** Without `duration_ms` the fault lasts until a later phase heals it. */
export const lasting = { ...base, duration_ms: Schema.optionalKey(Schema.Number) }
