/** What the user's Helm sent to a simulated cluster. A run repeats it, so that the run needs no Helm. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"

const optional = Schema.optionalKey

/** A write, as the API server receives it. Its other fields are options, such as `fieldManager`. */
export interface HelmWrite {
  readonly verb: "create" | "update" | "patch" | "delete"
  readonly resource: string
  readonly namespace: string
  readonly name?: string
  readonly type?: string
  readonly object?: object
  readonly patch?: object
}

export const HelmRequest = Schema.Struct({
  kind: Schema.String,
  name: Schema.String,
  write: json<HelmWrite>(),
  /** True if Helm then waits until the hook has ended, or until it is deleted. */
  awaits: optional(Schema.Boolean),
  /** The API server's warnings. */
  warnings: optional(Schema.Array(Schema.String))
})
export type HelmRequest = typeof HelmRequest.Type

/** One `helm install`, `helm upgrade` or `helm rollback`, without the writes of the release's own Secrets. */
export const HelmCommand = Schema.Struct({
  /** The objects that Helm deploys, as "Deployment shop/web". The step applies its other objects as kubectl does. */
  subjects: Schema.Array(Schema.String),
  requests: Schema.Array(HelmRequest),
  /** Why Helm failed. It is no finding if a run must show it by itself, as with a request that the server refused. */
  failure: optional(Schema.Struct({ subject: Schema.String, message: Schema.String, isFinding: Schema.Boolean }))
})
export type HelmCommand = typeof HelmCommand.Type

export const HelmRelease = Schema.Struct({
  install: HelmCommand,
  /** An upgrade to the same chart. */
  reapply: optional(HelmCommand),
  /** The rollback to this version from the next. */
  rollback: optional(HelmCommand)
})
export type HelmRelease = typeof HelmRelease.Type
