/** A director chooses operations and faults while a run goes on. run/directed-steps.ts adds them to the run's input. */
import type { Line } from "#model/events.ts"
import type { Window } from "#harness/checks/windows.ts"
import type { FaultBody } from "#harness/generate/faults/kind.ts"
import type { OperationBody } from "#harness/generate/operations/operation-kind.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

/** An operation or a fault, and its delay after the current event. */
export type Reaction = { readonly delay_ms: number } & (
  | { readonly operation: OperationBody }
  | { readonly fault: FaultBody }
)

/** Returns the id of a liveness property that does not hold yet, other than the ignored ones. */
export type UnmetProperty = (ignored: ReadonlySet<string>) => string | undefined

/** What a director can ask the checker about the current state. */
export interface Questions {
  readonly unmet: UnmetProperty
  readonly windows: () => ReadonlyArray<Window>
}

/** It has state, so it serves one run. */
export interface Director {
  /** Receives each event of the safety phase. */
  readonly onEvent: (line: Line) => ReadonlyArray<Reaction> | undefined
  /** Called every simulated second. True ends the safety phase, which requires that all its faults have ended. */
  readonly isDone?: (now_ms: number, questions: Questions) => boolean
}

export interface DirectedRun {
  /** The cluster and the first operations, of which there is at least one. */
  readonly input: RunInput
  readonly director: Director
}
