/** What the readers learn about their input besides the events. */
import type { Account } from "#harness/recordings/read/account.ts"
import type { Declared } from "#harness/recordings/read/covers-flag.ts"
import type { Streams } from "#harness/recordings/read/streams.ts"
import type { Moments } from "#harness/recordings/read/moments.ts"

/** A resource of which the input shows only a part, or nothing. */
export interface Shortfall {
  readonly resource: string
  readonly why: string
  /** "FILE:LINE" of the first sign, or "". */
  readonly where: string
}

/** An object of a recording that lacks a part of its identity, and so cannot be followed. */
export interface Unidentified {
  readonly resource: string
  /** Such as "metadata.uid". */
  readonly field: string
  /** "NAMESPACE/NAME", as far as the object has these. */
  readonly key: string
  readonly at_ms: number
  readonly where: string
}

export interface Facts {
  /** From the header of a recording: the flags that differ from the defaults, by component. */
  flags: Readonly<Record<string, unknown>>
  /** From the header of a recording: the Kubernetes release of the API server, such as "1.34". */
  release?: string | undefined
  /** The namespaces that were asked for, as a recording's header or the user says. Undefined for all. */
  namespaces?: ReadonlyArray<string> | undefined
  /** True while the input that is being read does not say which namespaces were asked for. */
  infersNamespaces?: boolean
  /** What --covers says about a dump or a watch. */
  readonly declared: Declared
  /** Whether arrival times are known. */
  hasTimes: boolean
  /** Whether the input has every version of each object. */
  hasVersions: boolean
  /** The period that the audit logs beside a recording cover, as far as they have been read. */
  audited?: readonly [from_ms: number, to_ms: number]
  /** Sources besides committed objects. */
  readonly sources: Set<string>
  /** By revision: the user agents of the latest writes in audit logs. */
  readonly agents: Map<number, string>
  /** Sentences for the user. */
  readonly notes: Array<string>
  /** One for each recording. */
  readonly streams: Array<Streams>
  /** One for each file. */
  readonly accounts: Array<Account>
  readonly shortfalls: Array<Shortfall>
  readonly unidentified: Array<Unidentified>
  /** Why each damaged file of a directory was skipped. */
  readonly damaged: Array<string>
  /** Resources with objects that the input never shows. */
  readonly partial: Set<string>
  /** Each "RESOURCE" and "RESOURCE/NAMESPACE" of which the snapshot has no whole list. */
  unlisted?: ReadonlyArray<string>
  /** Present if the outputs in a snapshot are of several moments. */
  moments?: Moments | undefined
  /** True if the input is the file of `record --snapshot`. */
  isRecordedSnapshot?: boolean
}
