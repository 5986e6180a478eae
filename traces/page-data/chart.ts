/** A chart as the pages draw it: its states and transitions, without the code of its guards. */

export interface DrawnState {
  /** The keys from the root, joined by dots. The root itself is not listed. */
  readonly path: string
  readonly kind: "atomic" | "compound" | "parallel" | "final"
  readonly isInitial: boolean
  readonly description: string
}

export interface DrawnTransition {
  /** A state's path, or "" for a transition that applies in any state. */
  readonly source: string
  /** Absent if the transition does not change the state. */
  readonly target?: string
  readonly event: string
  readonly guard?: string
}

export interface ChartDrawing {
  readonly name: string
  /** True if the top-level states are parallel regions. */
  readonly isParallel: boolean
  /** Each state comes before its children. */
  readonly states: ReadonlyArray<DrawnState>
  /** A transition's index is the one that coverage and test vectors use. */
  readonly transitions: ReadonlyArray<DrawnTransition>
  /** What each guard requires, by the guard's name. */
  readonly guards: Readonly<Record<string, string>>
  /** The definitions of the terms that those texts use, such as "a valid update". */
  readonly terms?: Readonly<Record<string, string>>
}
