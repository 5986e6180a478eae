/** A director chooses operations and faults while a run goes on. run/directed-steps.ts adds them to the run's input. */
import type { Line } from "#model/events.ts"
import type { FaultBody } from "#properties/harness/generators/faults/kind.ts"
import type { OperationBody } from "#properties/harness/generators/operations/operation-kind.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"

/** An operation or a fault, and its delay after the current event. */
export type Reaction = { readonly delay_ms: number } & (
  | { readonly operation: OperationBody }
  | { readonly fault: FaultBody }
)

/** Receives each event of the safety phase. It has state, so it serves one run. */
export type Director = (line: Line) => ReadonlyArray<Reaction> | undefined

export interface DirectedRun {
  /** The cluster and the first operations, of which there is at least one. */
  readonly input: RunInput
  readonly director: Director
}
