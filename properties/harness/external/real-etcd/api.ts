/**
 * The part of etcd's gRPC API that Plimsoll uses, which is the same in every release since 3.4. Only RangeStream is new
 * in 3.7. Keys and values are declared as text, which has the same encoding as bytes.
 * Source: etcd-io/etcd api/etcdserverpb/rpc.proto and api/mvccpb/kv.proto, v3.6.8 and v3.7.0.
 */
import type { Root } from "protobufjs"
import { protobuf } from "#impl/http/protobuf/library.ts"
import type { Method } from "#harness/external/real-etcd/grpc.ts"

/** Values that are not UTF-8 need "bytes". */
type ValueType = "string" | "bytes"

const definitions = (valueType: ValueType): string => `
  syntax = "proto3";
  message Empty {}
  message Header { uint64 memberId = 2; int64 revision = 3; }
  message Acknowledgement { Header header = 1; }
  message KeyValue {
    string key = 1; int64 createRevision = 2; int64 modRevision = 3; int64 version = 4; ${valueType} value = 5;
  }
  message Range {
    string key = 1; string rangeEnd = 2; int64 limit = 3; int64 revision = 4; bool serializable = 7;
    bool keysOnly = 8; bool countOnly = 9;
  }
  message RangeResponse { Header header = 1; repeated KeyValue kvs = 2; bool more = 3; int64 count = 4; }
  message RangeStreamResponse { RangeResponse range = 1; }
  message Put { string key = 1; ${valueType} value = 2; int64 lease = 3; }
  message Delete { string key = 1; bool withPrevious = 3; }
  message DeleteResponse { int64 deleted = 2; repeated KeyValue previous = 3; }
  message Operation { oneof request { Range range = 1; Put put = 2; Delete delete = 3; } }
  message Result { RangeResponse range = 1; Empty put = 2; DeleteResponse delete = 3; }
  message Compare {
    enum Target { version = 0; create = 1; mod = 2; }
    Target target = 2;
    string key = 3;
    oneof equals { int64 versionIs = 4; int64 createIs = 5; int64 modIs = 6; }
  }
  message Txn { repeated Compare compare = 1; repeated Operation success = 2; repeated Operation failure = 3; }
  message TxnResponse { Header header = 1; bool succeeded = 2; repeated Result results = 3; }
  message Compaction { int64 revision = 1; }
  message Grant { int64 ttl = 1; }
  message Lease { int64 id = 2; }

  message WatchCreation {
    string key = 1; string rangeEnd = 2; int64 startRevision = 3; bool withProgress = 4; bool withPrevious = 6;
    int64 id = 7;
  }
  message WatchCancellation { int64 id = 1; }
  message Watch { oneof request { WatchCreation create = 1; WatchCancellation cancel = 2; Empty progress = 3; } }
  message Event { bool isDeletion = 1; KeyValue kv = 2; KeyValue previous = 3; }
  message WatchResponse {
    Header header = 1; int64 id = 2; bool created = 3; bool canceled = 4; int64 compactRevision = 5;
    repeated Event events = 11;
  }

  message StatusResponse { Header header = 1; string version = 2; uint64 leader = 4; }
`

const signatures = {
  range: ["KV/Range", "Range", "RangeResponse"],
  rangeStream: ["KV/RangeStream", "Range", "RangeStreamResponse"],
  txn: ["KV/Txn", "Txn", "TxnResponse"],
  compact: ["KV/Compact", "Compaction", "Acknowledgement"],
  grant: ["Lease/LeaseGrant", "Grant", "Lease"],
  watch: ["Watch/Watch", "Watch", "WatchResponse"],
  status: ["Maintenance/Status", "Empty", "StatusResponse"],
  defragment: ["Maintenance/Defragment", "Empty", "Empty"]
} as const

export type MethodName = keyof typeof signatures

const roots: Partial<Record<ValueType, Root>> = {}

export const methodOf = (name: MethodName, valueType: ValueType = "string"): Method => {
  const [path, request, response] = signatures[name]
  const root = (roots[valueType] ??= protobuf().parse(definitions(valueType)).root)
  // The id of a lease has 63 bits.
  const longs = name === "grant" ? String : Number
  return {
    path: `/etcdserverpb.${path}`,
    request: root.lookupType(request),
    response: root.lookupType(response),
    longs
  }
}

export interface Acknowledgement {
  readonly header: { readonly memberId: number; readonly revision: number }
}

export interface WireKeyValue {
  readonly key: string
  readonly createRevision: number
  readonly modRevision: number
  readonly version: number
  readonly value: string
}

export interface RangeResponse extends Acknowledgement {
  readonly kvs: ReadonlyArray<WireKeyValue>
  readonly more: boolean
}

/** With neither, it is the result of a put. */
export interface Result {
  readonly range: RangeResponse | null
  readonly delete: { readonly deleted: number; readonly previous: ReadonlyArray<WireKeyValue> } | null
}

export interface TxnResponse extends Acknowledgement {
  readonly succeeded: boolean
  readonly results: ReadonlyArray<Result>
}

export type WatchRequest =
  | {
      readonly create: {
        readonly key: string
        readonly rangeEnd: string
        readonly startRevision: number
        readonly id: number
      }
    }
  | { readonly cancel: { readonly id: number } }
  | { readonly progress: object }

export interface WatchResponse extends Acknowledgement {
  /** -1 in a progress notification for all watches of the stream. */
  readonly id: number
  readonly created: boolean
  readonly canceled: boolean
  readonly compactRevision: number
  readonly events: ReadonlyArray<{ readonly isDeletion: boolean; readonly kv: WireKeyValue }>
}

export interface StatusResponse extends Acknowledgement {
  /** The id of a member, or 0. */
  readonly leader: number
}
