/** One step of a user's statechart. The search and the simulator each send its request to their own API server. */
import type { CustomKind, Parts, Preconditions, Stored } from "#model/composition/requests.ts"
import type { Resource } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"

/** What a transition may emit. `get` and `list` read the stored objects instead of a cache. */
export type ChartRequest =
  | { readonly type: "create"; readonly target: Stored }
  | { readonly type: "update"; readonly target: Stored; readonly object: Stored }
  | { readonly type: "patch"; readonly target: Stored; readonly parts: Parts }
  | { readonly type: "delete"; readonly target: Stored; readonly preconditions?: Preconditions }
  | { readonly type: "evict"; readonly target: Pod; readonly preconditions?: Preconditions }
  | { readonly type: "bind"; readonly target: Pod; readonly node: string }
  | { readonly type: "get"; readonly target: Stored }
  | { readonly type: "list"; readonly of: Resource | CustomKind }

/** The chart gets each of these as an event, except for `accepted`. */
export type ChartResponse<Item = Stored> =
  | { readonly type: "accepted" }
  | { readonly type: "refused" }
  | { readonly type: "got"; readonly object: Item | undefined }
  | { readonly type: "listed"; readonly objects: ReadonlyArray<Item> }

export interface ChartOutcome {
  readonly memory: object
  /** How a path describes the step. */
  readonly says: string
}

export interface ChartStep {
  /** The type of the event. */
  readonly event: string
  readonly request: ChartRequest | undefined
  /** Undefined if the chart has no transition for the response, so that the step does not happen. */
  readonly after: (response: ChartResponse) => ChartOutcome | undefined
}
