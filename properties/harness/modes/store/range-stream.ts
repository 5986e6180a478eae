/**
 * Reads the chunks of a RangeStream as kube-apiserver does.
 * Source: k8s.io/apiserver pkg/storage/etcd3/store.go GetList, streamChunks, v0.37.3.
 */
import type { Reply, StreamReply } from "#harness/modes/store/connection.ts"
import type { KeyValue, RangeResponse } from "#harness/modes/store/wire.ts"

export interface Chunk {
  readonly range: RangeResponse | null
}

/** With this gRPC status instead of a first chunk, the API server goes back to Range. */
const unimplemented = "12"

export const isUnsupported = ({ messages, status }: StreamReply<Chunk>): boolean =>
  messages.length === 0 && status === unimplemented

/**
 * The list that the API server makes of the chunks. It takes the revision from the first chunk with a header, and the
 * count from the last chunk that it reads. It reads no further once it has `limit` keys. So a store that sends a full
 * page, and then the header in a chunk of its own, gives it a page without a revision and a count.
 */
export const mergeChunks = ({ error, messages, status }: StreamReply<Chunk>, limit: number): Reply<RangeResponse> => {
  const isComplete = status === "0" && error === undefined
  let merged: RangeResponse = { header: null, kvs: [], count: 0, more: false }
  for (const [index, { range }] of messages.entries()) {
    if (range === null) return { error: "a chunk without a range_response" }
    const hasNext = index < messages.length - 1 || !isComplete
    if (range.kvs.length === 0 && hasNext) return { error: error ?? "an empty chunk before the last one" }
    const all: ReadonlyArray<KeyValue> = [...merged.kvs, ...range.kvs]
    const kvs = limit > 0 ? all.slice(0, limit) : all
    const more = hasNext || range.more || kvs.length < all.length
    merged = { header: merged.header ?? range.header, kvs, count: range.count, more }
    // A broken stream may have lacked only its last chunk, so it says nothing about the store.
    if (limit > 0 && kvs.length === limit && isComplete) return { response: merged }
  }
  if (isComplete) return { response: merged }
  return error === undefined ? {} : { error }
}
