/** The form of an entry in the table of obstacles. */
import type { Resource } from "#model/kinds.ts"
import type { History, Part } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import type { Change } from "#properties/framework/specification/component.ts"

export interface State {
  /** The committed objects. They may be those of an earlier revision than `history.now`. */
  readonly now: Stored
  readonly history: History
  /** If present, the commits since a state in which the subject was the same, and had an obstacle. */
  readonly changes?: ReadonlyArray<Change> | undefined
}

export interface Obstacle<Subject> extends Exemption {
  /** The other resources that it reads, each with the subjects that one of their objects concerns. */
  readonly reads?: { readonly [R in Resource]?: "cluster" | "namespace" | "node" }
  readonly uses?: ReadonlyArray<new (moment: Moment, history: History) => Part>
  readonly applies: (subject: Subject, state: State) => boolean
  /** The resource that decides whether it applies, if the input does not cover that. `applies` is then ignored. */
  readonly undecidedBy?: (subject: Subject, state: State) => string | undefined
  /** True if it can make the API server call a correct component's object invalid. */
  readonly mayInvalidate?: boolean
}
