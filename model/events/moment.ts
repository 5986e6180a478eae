/**
 * An event trigger: `delay_ms` after the nth event of this type by this actor about this entity.
 *
 * A trigger must survive other seeds and changes of timing, so it uses only stable names:
 * - `actor`: a process, "machine/<name>" or "world"; or a component ("scheduler"), for any of its processes.
 * - `of`: the entity's stable name (traces/names.ts). An object is named by its key or, if its name is generated, by
 *   its owner and its position ("pods/default/web-0-#2"); a container by its pod and its name
 *   ("pods/default/solo-0/main"); a request by what it requests ("patch pods default/web-0-#1"). "replicasets/" matches
 *   any object of that resource, and "pods/default/solo-0#" any of that name, however often it was recreated. Absent:
 *   any entity.
 * - `nth` counts only matching events, so unrelated events do not shift it.
 */
import { Schema } from "effect"

export const Moment = Schema.Struct({
  actor: Schema.String, event: Schema.String, of: Schema.optionalKey(Schema.String), nth: Schema.Number,
  delay_ms: Schema.Number
})
export type Moment = typeof Moment.Type
