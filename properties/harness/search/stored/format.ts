/**
 * The stored runs: simulated runs that depend on no property, each with what a property can see of it.
 *
 * A *column* is a file with one part of every run, so that a property reads only what it needs. Each resource has one,
 * and so has each kept subject of events, such as "container". A run's part of a column is a list of *entries* and a
 * list of numbers. The first line of the file has those lists, and each further line is a distinct entry. A list names
 * an entry by its position from 1, or by 0 where the entry occurs for the first time.
 *
 * Entries repeat because a run is stored in a normal form. Its uids and random names are numbered, it has no revisions,
 * and its times are rounded down to a tick. A version of an object is a patch of the one before, in which a timestamp
 * is relative to the change. So a stored run is no evidence of a violation: it only proposes its scenario for a run.
 */
import type { Line } from "#model/events.ts"
import type { Disturbance } from "#model/events/assumptions.ts"
import type { Need } from "#properties/framework/required-events.ts"
import { packageFile } from "#harness/package-files.ts"
import type { Pair } from "#harness/search/incidents/pair-coverage.ts"

export const storedDirectory: string = packageFile("traces/stored")
export const columnExtension = ".br"
export const tick_ms = 100

/** The content of index.json. */
export interface Index {
  readonly seed: number
  readonly runs: number
  /** The columns of events. `order` names them by their position here. */
  readonly columns: ReadonlyArray<string>
}

/** These columns have one part of each run that is no event. */
export const ownColumns = {
  /** One entry, the `Summary`. The numbers are the last tick and the number of simulated events. */
  summary: "_summary",
  /** For each event: the position of its column. */
  order: "_order",
  /** For each event: the ticks since the one before. */
  ticks: "_ticks",
  /** The recipe without its lists, then each feature with its name, and then each happening. */
  recipe: "_recipe"
} as const

/** What a run has only on request, because it costs much of a run's time. */
export const extras = {
  events: ["events", "endpoints"],
  elections: ["leases", "elections"]
} as const satisfies Readonly<Record<string, ReadonlyArray<Need>>>
export type Extra = keyof typeof extras

export interface Summary {
  readonly extra?: Extra | undefined
  readonly disturbances: ReadonlyArray<Disturbance>
  readonly pair?: Pair | undefined
}

/** The subjects of the kept events other than changes. A run has the last only with the extra "elections". */
export const keptSubjects: ReadonlyArray<string> = [
  "run",
  "phase",
  "fault",
  "machine",
  "process",
  "container",
  "elector"
]

/**
 * An empty list removes the old value, and a list with one value replaces it. A number is a timestamp, in seconds from
 * the change. A longer list has keys and their patches in turn. The patch of a list begins with its "length".
 */
export type Patch = number | ReadonlyArray<unknown>

/** In the column of a resource, each change also has the number of its object. */
export interface ChangeEntry {
  readonly type: "object.created" | "object.updated" | "object.deleted"
  /** A new object is a patch of the first version of the one that was created before it. */
  readonly patch?: Patch | undefined
  readonly writer?: string | undefined
  /** The request that has caused the change. */
  readonly request?: { readonly actor: string; readonly verb: string; readonly subresource?: string | undefined }
}

export type EventEntry = Pick<Line, "actor" | "chart" | "entity" | "event">
