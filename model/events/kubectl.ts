/** What the user's kubectl did in one step of a scenario. A run repeats it, so that the run needs no kubectl. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"

const optional = Schema.optionalKey

export const KubectlAction = Schema.Union([
  /**
   * `request` is as in impl/ports/api.ts. `answer` has words that sum up the response, so that a run notices another
   * one. A read with `patience_ms` is repeated for that long, until it gets this answer.
   */
  Schema.Struct({
    request: json<{ readonly verb: string; readonly resource: string }>(),
    answer: optional(Schema.String),
    patience_ms: optional(Schema.Number)
  }),
  Schema.Struct({ wait_ms: Schema.Number })
])
export type KubectlAction = typeof KubectlAction.Type

export const KubectlRecording = Schema.Struct({
  actions: Schema.Array(KubectlAction),
  /** Its standard output and its standard error. */
  output: Schema.String,
  /** Present if the command did not do what the step expects. */
  failure: optional(Schema.String),
  /** The object for which the failed command has waited, as "Deployment shop/web". */
  subject: optional(Schema.String)
})
export type KubectlRecording = typeof KubectlRecording.Type
