/** The form in which a component gives its outcome vectors. */
import type { AnyStateMachine } from "xstate"
import type { NamedView } from "#harness/spec/decision-vectors/scheduler-views.ts"

/** What one component must do, or reach, from a view. */
export interface Outcome<View> {
  /** The meaning of each key of the result. */
  readonly keys: Readonly<Record<string, string>>
  /** Views beside those of the chart's other vectors. */
  readonly views?: () => ReadonlyArray<NamedView>
  /** Undefined for a view in the middle of a sync, or one that leaves the result open. */
  readonly of: (view: View, chart: AnyStateMachine) => object | undefined
}
