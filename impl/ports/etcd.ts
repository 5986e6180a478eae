/**
 * The protocol between an API server and etcd: frames on a connection to "etcd/<n>". The shapes follow etcd's v3 API
 * (Range, Txn, Watch). Values are passed by reference instead of as bytes.
 */
export interface KeyValue {
  readonly key: string
  readonly value: object
  readonly createRevision: number
  readonly modRevision: number
  readonly version: number
}

export interface Compare {
  readonly key: string
  readonly target: "mod" | "create" | "version"
  readonly equals: number
}
export type Operation =
  | { readonly type: "put"; readonly key: string; readonly value: object }
  | { readonly type: "delete"; readonly key: string }
  | { readonly type: "range"; readonly key: string; readonly prefix?: boolean }

/** A transaction branch must name each key once (ErrDuplicateKey), and one branch must write. No client needs more. */
export type Request =
  /** `revision` 0 or absent: latest. Linearizable unless `serializable`. */
  | { readonly type: "range"; readonly key: string; readonly prefix?: boolean; readonly revision?: number
      readonly limit?: number; readonly serializable?: boolean }
  | { readonly type: "txn"; readonly compare: ReadonlyArray<Compare>
      readonly success: ReadonlyArray<Operation>; readonly failure: ReadonlyArray<Operation>
      /** The API client for which the transaction is made, and its request. Only the ground truth reads them. */
      readonly writer?: string | undefined; readonly request?: string | undefined }
  /** Drops the history that no read or watch at this revision or later needs. */
  | { readonly type: "compact"; readonly revision: number }

export type OperationResult =
  | { readonly type: "put" }
  | { readonly type: "delete"; readonly deleted: number; readonly previous: ReadonlyArray<KeyValue> }
  | { readonly type: "range"; readonly kvs: ReadonlyArray<KeyValue> }

export type Response =
  /** `revision` is the store's revision at the time of the response (the header revision). */
  | { readonly type: "range"; readonly revision: number; readonly kvs: ReadonlyArray<KeyValue>; readonly more: boolean }
  | { readonly type: "txn"; readonly revision: number; readonly succeeded: boolean
      readonly results: ReadonlyArray<OperationResult> }
  | { readonly type: "compact"; readonly revision: number }
  /** The request had no effect: "noLeader", "futureRevision", "compacted". "timeout": the outcome is unknown. */
  | { readonly type: "error"; readonly code: "noLeader" | "timeout" | "futureRevision" | "compacted" }

export interface WatchEvent {
  readonly type: "put" | "delete"
  readonly kv: KeyValue
  /** Absent for a creation. */
  readonly previous?: KeyValue
}

export type ClientFrame =
  | { readonly type: "request"; readonly id: number; readonly request: Request }
  /** Watches keys with the prefix for events with revision >= startRevision. 0 starts at the next revision. */
  | { readonly type: "watch"; readonly id: number; readonly prefix: string; readonly startRevision: number }
  | { readonly type: "watchCancel"; readonly id: number }
  /** Requests a progress notification with the member's current revision. */
  | { readonly type: "progress"; readonly id: number }
  /** Makes the member rewrite its database file. There is no response, and a simulated member has no such file. */
  | { readonly type: "defragment"; readonly id: number }

export type ServerFrame =
  | { readonly type: "response"; readonly id: number; readonly response: Response }
  | { readonly type: "watchCreated"; readonly id: number; readonly revision: number }
  /** All events of one or more revisions, never part of one. No events: a progress notification for `revision`. */
  | { readonly type: "watchEvents"; readonly id: number; readonly revision: number
      readonly events: ReadonlyArray<WatchEvent> }
  | { readonly type: "watchCanceled"; readonly id: number; readonly reason: "compacted" | "noLeader" | "closed"
      readonly compactRevision: number }

/** What the active faults add to an exchange between a member and a majority of the members. */
export interface Reach {
  readonly delay_ms: number
  /** The probability that a proposal is lost. */
  readonly loss: number
}
/** The simulator's answer to an endpoint of the abstract store; undefined while it could reach no majority. */
export type Quorum = (member: string) => Reach | undefined
