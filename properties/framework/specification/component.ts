/** What the three checks need to know about a component beside its specification. */
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import type { AnyWrite, Duties, Specification, Work } from "#model/specification.ts"
import type { History } from "#properties/framework/history.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Exemption, Obligation } from "#properties/framework/property/kinds.ts"
import type { Need } from "#properties/framework/required-events.ts"
import type { Failure } from "#properties/framework/specification/failure.ts"

export type Postponement = NonNullable<Obligation["exempt"]>[number]

/** A write of the component: a commit, or another output such as a call to the cloud. */
export interface Decision<View, Write extends AnyWrite> {
  readonly write: Write
  /** The object whose sync or scheduling cycle made it. */
  readonly subject: ApiObject
  /** True if the facts give its one view. Otherwise it is checked in the views that its writer could have had. */
  readonly isExact: boolean
  /** Returns true as soon as `allows` does for a view, the newest first. An exemption means too many views. */
  readonly someView: (allows: (view: View) => boolean) => boolean | Exemption
}

/** An event that may have changed a subject's work, with the revision of the store after it. */
export interface Change {
  readonly line: Line
  readonly revision: number
}

/**
 * A component in one run. It is called for each commit and each of the component's `events` in order, with the history
 * as of that event.
 */
export interface Observer<View, Write extends AnyWrite> {
  /** Undefined unless the commit is the component's. An exemption counts a write that cannot be checked. */
  readonly decisionAt: (line: Line) => Decision<View, Write> | Exemption | undefined
  /** The uids of the subjects whose work the commit may change. "all" stands for those that `isWaiting` accepts. */
  readonly subjectsAt: (line: Line) => Iterable<string> | "all"
  readonly isWaiting?: (subject: ApiObject) => boolean
  /** For subjects that outlive their objects, or have none: the subject that `subjectsAt` names with this string. */
  readonly subjectOf?: (store: Stored, uid: string) => ApiObject | undefined
  /** For subjects that are objects of any resource: all that the store lists. */
  readonly subjectsIn?: (store: Stored) => ReadonlyArray<ApiObject>
  /** The subjects whose work has changed without an event since the last call, each with the event to report. */
  readonly lapsed?: () => Iterable<readonly [uid: string, line: Line]>
  /** The time that the subject's work may wait behind that of other subjects, if no request shows it. */
  readonly queued_ms?: (subject: ApiObject) => number
  /** The view of a component that has observed this state. `changes` lead to it from one in which nothing was due. */
  readonly viewOf: (store: Stored, subject: ApiObject, changes?: ReadonlyArray<Change>) => View
  /** The keys of the subjects for which a request that names no sync may have been made. */
  readonly keysOf: (request: Request) => ReadonlyArray<string>
  /** The other objects that a report of the subject's late work names. */
  readonly relatedTo?: (subject: ApiObject) => ReadonlyArray<ApiObject>
  /** What the rules let the component wait for. `cause` is the commit that made the work due, if that is known. */
  readonly waits?: (
    subject: ApiObject,
    work: Work,
    cause: Change | undefined,
    failures?: ReadonlyArray<Failure>
  ) => ReadonlyArray<Postponement>
}

export interface Component<View, Write extends AnyWrite> {
  /** How sentences refer to it: "the Job controller". */
  readonly name: string
  /** For a component with several decision charts: what this one decides, in kebab-case. */
  readonly decides?: string
  /** Absent if no external process can replace it. */
  readonly part?: Replaceable
  /** The name of its processes, up to the "/". */
  readonly process: string
  /** For a component that runs on every node: the machine whose process owes the subject's work. */
  readonly machineOf?: (subject: ApiObject) => string
  /** False for a run in which it does not exist. */
  readonly isIn?: (run: Extract<Line["event"], { readonly type: "run.started" }>) => boolean
  /** The events other than the commits of `reads` that its observer needs. Commits of Leases are "leases". */
  readonly events?: ReadonlyArray<Line["event"]["type"] | "leases">
  /** The prefixes of the events that are its writes. By default, the commits of `reads`. */
  readonly outputs?: ReadonlyArray<string>
  /** What an input needs for its checks, beside its resources and the times of its events. */
  readonly needs?: ReadonlyArray<Need>
  /** The work queues whose syncs are its own. The first has its subjects. */
  readonly queues: readonly [string, ...Array<string>]
  /** The resource of its subjects. */
  readonly of: Resource
  /** False for an object of that resource that never has work. It saves computing its view. */
  readonly isSubject?: (object: never) => boolean
  /** The resources whose informers it needs. It writes no others. */
  readonly reads: ReadonlyArray<Resource>
  /** True if objects of any namespace can decide what it owes. */
  readonly acrossNamespaces?: true
  /** Those of `reads` that an input may lack. */
  readonly optional?: ReadonlyArray<Resource>
  /**
   * The resources that a sync reads from the API server, so that it fails if the read does. No event shows an external
   * process's reads. With "any" it also writes any resource, and no request tells for which subject.
   */
  readonly liveReads?: ReadonlyArray<Resource> | "any"
  /** Without a chart, only the checks "prompt" and "settled" apply. */
  readonly specification: Duties<View, Write> & Partial<Specification<View, Write>>
  /** True if its properties check a write again before they report it, and then give their own explanation. */
  readonly explainsItself?: boolean
  /** The time from a change until the component acts on it, if it has nothing else to do. */
  readonly reaction_ms: number
  /** The delay before it tries again after that many failed attempts in a row. */
  readonly backoff_ms: (failures: number) => number
  readonly observer: (history: History) => Observer<View, Write>
}

export type AnyComponent = Component<never, AnyWrite>
