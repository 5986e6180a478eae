/** The responses of an arbitrary store, in which any message may be missing. */
import type { Stored } from "#properties/kubernetes/etcd/store/history.ts"
import type { WireKeyValue } from "#harness/external/real-etcd/api.ts"
import { valueOf } from "#harness/modes/store/values.ts"

export interface KeyValue extends Omit<WireKeyValue, "value"> {
  readonly value: Uint8Array
}

export interface Response {
  readonly header: { readonly revision: number } | null
}

export interface RangeResponse extends Response {
  readonly kvs: ReadonlyArray<KeyValue>
  readonly count: number
  readonly more: boolean
}

export interface TxnResponse extends Response {
  readonly succeeded: boolean
  readonly results: ReadonlyArray<{ readonly range: RangeResponse | null }>
}

export interface Event {
  readonly isDeletion: boolean
  readonly kv: KeyValue | null
  readonly previous: KeyValue | null
}

export interface WatchResponse extends Response {
  readonly id: number
  readonly created: boolean
  readonly canceled: boolean
  readonly compactRevision: number
  readonly events: ReadonlyArray<Event>
}

/** API servers agree through this key on the one that compacts. Its value is the compacted revision. */
export const claimKey = "compact_rev_key"

export const claimText = ({ value }: KeyValue): string => Buffer.from(value).toString("latin1", 0, 32)

/** etcd's client recognises the error by this text (api/v3rpc/rpctypes/error.go). */
export const compactedError = "etcdserver: mvcc: required revision has been compacted"

export const revisionIn = (response: Response | undefined): number => response?.header?.revision ?? 0

export const storedOf = ({ key, modRevision, value }: KeyValue): Stored => ({
  key,
  revision: modRevision,
  value: valueOf(value)
})
