/** What the steps of a script work with, and the waiting that they share. */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { type ApiError, hasCause, reasonOf } from "#impl/client/errors.ts"
import type { Cluster } from "#impl/cluster.ts"
import type { EventOf } from "#model/events.ts"
import type { Script, Warning } from "#model/events/steps.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import type { PodChanges } from "#harness/run/script/pod-changes.ts"

export type Action<A = void> = Effect.Effect<A, ApiError, Client>

export type Ending = Omit<Extract<EventOf<"step">, { readonly type: "step.ended" }>, "type">

export interface Applied {
  /** False if the API server refused an object. */
  readonly isAccepted: boolean
  readonly warnings: ReadonlyArray<Warning>
  /** How the step ends, if a hook or a wave kept the later objects from being applied. */
  readonly stopped?: Ending
}

export const isComplete = ({ isAccepted, stopped }: Applied): boolean => isAccepted && stopped === undefined

/** The result of several parts of one deployment. */
export const combined = (parts: ReadonlyArray<Applied>): Applied => {
  const stopped = parts.find((part) => part.stopped !== undefined)?.stopped
  const warnings = parts.flatMap((part) => part.warnings)
  return { isAccepted: parts.every((part) => part.isAccepted), warnings, ...stopped && { stopped } }
}

export interface Stage extends Cluster {
  readonly topology: Topology
  readonly script: Script
  /** The committed objects as of this instant. Steps read it where a person would watch `kubectl get`. */
  readonly state: ApplicationState
  readonly podChanges: PodChanges
  /** Journals an event of the current step. */
  readonly wrote: (event: EventOf<"step">) => void
}

export const poll_ms = 1_000

/** Returns false if the condition is still false after `limit_ms`. */
export const until = Effect.fnUntraced(function*(condition: () => boolean, limit_ms = Infinity, every_ms = poll_ms) {
  for (let waited_ms = 0; !condition(); waited_ms += every_ms) {
    if (waited_ms >= limit_ms) return false
    yield* Effect.sleep(every_ms)
  }
  return true
})

const transient: ReadonlySet<string> =
  new Set(["unreachable", "unknown", "InternalError", "ServiceUnavailable", "Timeout", "Conflict"])

/** Repeats a command until the API server accepts or refuses it, as an operator would. */
export const retried = <A>(action: Action<A>): Action<A> => Effect.catch(action, (error) =>
  transient.has(reasonOf(error)) && !hasCause(error, "FieldManagerConflict")
    ? Effect.andThen(Effect.sleep(poll_ms), retried(action)) : Effect.fail(error))
