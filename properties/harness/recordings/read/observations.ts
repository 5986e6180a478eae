/**
 * The observations in input files, whatever their format. The readers produce these values, order.ts sorts them by
 * revision, and segments.ts turns them into trace events.
 */
import type { Line } from "#model/events.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Account } from "#harness/recordings/read/account.ts"

/** An object as a real API server wrote it. */
export interface ForeignObject {
  readonly apiVersion?: string
  readonly kind?: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly uid: string
    readonly resourceVersion: string
  }
}

interface Placed {
  /** When it arrived, counted from the epoch of model/limits.ts. */
  readonly at_ms: number
  /** "FILE:LINE". */
  readonly where: string
  /** The account in which its record counts as checked, until a later stage skips it. */
  readonly account?: Account
  /** Its place in the order of revisions, if that is not its own revision. */
  readonly position?: number
}
/** One committed change. */
export type Change = Placed & {
  readonly what: "change"
  readonly type: "created" | "updated" | "deleted"
  readonly resource: string
  /** A change whose revision the input does not give has a fraction, which puts it between two known ones. */
  readonly revision: number
  readonly object: ForeignObject
  /** Unseen changes may precede it, so it is checked as an initial observation and not as a step. */
  readonly isAfterHole?: true
  /** The uid of an object of the same name whose removal the input does not show. */
  readonly replaces?: string
}
/** All objects of a resource at a revision: where its watch began, or began again after a gap. */
export type Listed = Placed & {
  readonly what: "listed"
  readonly resource: string
  readonly revision: number
  readonly objects: ReadonlyArray<ForeignObject>
  /** Set if each object is a record of its own. */
  readonly wheres?: ReadonlyMap<ForeignObject, string>
}
/** A watch is open, and continues after that revision without loss. */
export type Opened = Placed & { readonly what: "opened"; readonly resource: string; readonly revision: number }
/** A bookmark: the watch has delivered everything up to the revision. */
export type Passed = Placed & { readonly what: "passed"; readonly resource: string; readonly revision: number }
/** The watch is closed. It may resume, or begin again with a list. */
export type Closed = Placed & { readonly what: "closed"; readonly resource: string }
/** The changes after that revision are lost until the next list. `isForGood`: checking does not wait for that list. */
export type Gap = Placed & { readonly what: "gap"; readonly resource: string; readonly revision: number
  readonly why: string; readonly isForGood?: true }
/** From that revision on, an audit log shows only a part of a resource, or of another need of the properties. */
export type Incomplete = Placed & { readonly what: "incomplete"; readonly need: string; readonly revision: number }
/** The time to live of an Event has run out, which no audit log shows. */
export type Expired = Placed & { readonly what: "expired"; readonly uid: string; readonly revision: number }
/** A fault was injected. Deadlines count from the last one. */
export type Disturbed = Placed & { readonly what: "disturbed"; readonly why: string }
/** A trace event about a request. Its `seq` is assigned later. */
export type RequestSeen = Placed & { readonly what: "told"; readonly line: Omit<Line, "seq">; readonly revision: number
  /** Another file has the changes. */
  readonly isBeside?: true
  /** The log has no recent revision, so its time places it among the changes of the other files. */
  readonly isPlacedByTime?: true }
/** The next change is older than one that has been checked, so the segment ends here. */
export type Straggled = Placed & { readonly what: "straggled"; readonly why: string }
/** Time has passed. */
export type Ticked = Placed & { readonly what: "ticked" }

export type Observation =
  Change | Listed | Opened | Passed | Closed | Gap | Incomplete | Expired | Disturbed | RequestSeen | Straggled | Ticked

export const revisionOf = ({ metadata }: ForeignObject): number => Number(metadata.resourceVersion)
export const positionOf = (observation: Observation & { readonly revision: number }): number =>
  observation.position ?? observation.revision

/** A number just above a revision. 65,535 of them fit between two revisions below 2^36. */
export const justAfter = (revision: number): number => revision + Math.max(2 ** -16, revision * Number.EPSILON)

export const atRevision = (object: ForeignObject, revision: number): ForeignObject =>
  ({ ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } })

/** The first field of its identity that is absent or malformed. */
export const faultyIdentityField = (value: any): string | undefined => {
  const { name, namespace, resourceVersion, uid } = value?.metadata ?? {}
  if (typeof name !== "string") return "metadata.name"
  if (typeof (namespace ?? "") !== "string") return "metadata.namespace"
  if (typeof uid !== "string") return "metadata.uid"
  const revision = ["number", "string"].includes(typeof resourceVersion) ? Number(resourceVersion) : NaN
  return revision > 0 && Number.isFinite(revision) ? undefined : "metadata.resourceVersion"
}

/** True of an object that an API server has stored: it has a name, a uid and a numeric resourceVersion. */
export const isStored = (value: any): value is ForeignObject => faultyIdentityField(value) === undefined

/** The items of a list. An API server omits their kind and apiVersion. */
export const itemsOf = ({ apiVersion, items, kind }: any): ReadonlyArray<any> => {
  const itemKind = typeof kind !== "string" || kind === "List" ? {} : { kind: kind.replace(/List$/, "") }
  const shared = typeof apiVersion === "string" ? { ...itemKind, apiVersion } : itemKind
  return Array.isArray(items) ? items.map((item) => ({ ...shared, ...item })) : []
}

/** A mistake in an input file. The message names the file and the line. */
export class BadInputFile extends BadInput {
  constructor(message: string) {
    super({ message })
  }
}
