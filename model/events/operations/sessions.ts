/** A session: any API requests of one user, one after the other, as a script of kubectl commands sends them. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { base } from "#model/events/operations/fields.ts"
import { CaseOutcome } from "#model/events/operations/outcomes.ts"

/** The outcome of a session in which the API server accepted an invalid request. */
export const notRefused = "NotRefused"
/** Requests with dryRun write this label, and only they delete an object that has it as an annotation. */
export const dryRunKey = "plimsoll.test/dry-run"

export const SessionStep = Schema.Struct({
  /**
   * A request as in impl/ports/api.ts. A string "{{NAME.PATH}}" in it stands for that part of the response that an
   * earlier step kept as NAME. If there is no such part, the request is not sent.
   */
  request: json<{ readonly verb: string; readonly resource: string }>(),
  /** The user waits this long before the request. */
  after_ms: Schema.optionalKey(Schema.Number),
  /** Keeps the response under this name. */
  as: Schema.optionalKey(Schema.String),
  /** The request must be refused, whatever the state of the cluster. */
  isInvalid: Schema.optionalKey(Schema.Boolean),
  /** A strict session goes on if this request fails. */
  mayFail: Schema.optionalKey(Schema.Boolean)
})
export type SessionStep = typeof SessionStep.Type

export const sessionOperations = [
  /**
   * The session goes on after a request that fails. `topic` begins like the types of the operations on the same kind
   * of object, as in "job.failurePolicy". With `isStrict` it ends at a request that fails or cannot be sent, and
   * that is its result. A case of a suite has its id as `topic`, and states its `outcome`.
   */
  Schema.Struct({ ...base, type: Schema.tag("api.session"), topic: Schema.String, steps: Schema.Array(SessionStep),
    isStrict: Schema.optionalKey(Schema.Boolean), outcome: Schema.optionalKey(CaseOutcome) })
] as const
