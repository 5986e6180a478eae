/** Speaks the simulator's protocol of etcd to a real member, by translating it to gRPC. */
import type { ClientFrame, KeyValue, Operation, OperationResult, Request, Response } from "#impl/ports/etcd.ts"
import type { MemberFrame } from "#harness/generate/member-output.ts"
import { configMap } from "#harness/generate/operations/etcd-values.ts"
import * as api from "#harness/external/real-etcd/api.ts"
import type { GrpcClient, GrpcStream } from "#harness/external/real-etcd/grpc.ts"
import { StreamNotifications } from "#harness/external/real-etcd/stream-notifications.ts"

const allWatches = -1

/** The first key after all those with this prefix. */
export const endOf = (prefix: string): string =>
  prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)

const rangeOf = (key: string, isPrefix = false): object => (isPrefix ? { key, rangeEnd: endOf(key) } : { key })

const encodeOperation = (operation: Operation): object => {
  const { key, type } = operation
  if (type === "put") return { put: { key, value: JSON.stringify(operation.value) } }
  return type === "delete" ? { delete: { key, withPrevious: true } } : { range: rangeOf(key, operation.prefix) }
}

/** A deletion has no value, and a broken member may return any bytes. */
const decodeValue = ({ key, value }: api.WireKeyValue): object => {
  try {
    return JSON.parse(value) as object
  } catch {
    return configMap(key, value)
  }
}

const decodeKeyValue = (kv: api.WireKeyValue): KeyValue => ({ ...kv, value: decodeValue(kv) })

const decodeResult = ({ delete: deletion, range }: api.Result): OperationResult => {
  if (range) return { type: "range", kvs: range.kvs.map(decodeKeyValue) }
  if (!deletion) return { type: "put" }
  return { type: "delete", deleted: deletion.deleted, previous: deletion.previous.map(decodeKeyValue) }
}

/** After any error, the outcome counts as unknown. */
export const request = (grpc: GrpcClient, given: Request, onResponse: (response: Response) => void): void => {
  const call = <Wire extends api.Acknowledgement>(
    message: object,
    decode: (wire: Wire, revision: number) => Response
  ): void =>
    grpc.call<Wire>(api.methodOf(given.type), message, (wire) =>
      onResponse(wire === undefined ? { type: "error", code: "timeout" } : decode(wire, wire.header.revision))
    )
  switch (given.type) {
    case "range":
      return call<api.RangeResponse>({ ...given, ...rangeOf(given.key, given.prefix) }, ({ kvs, more }, revision) => ({
        type: "range",
        revision,
        kvs: kvs.map(decodeKeyValue),
        more
      }))
    case "txn": {
      const compare = given.compare.map(({ equals, key, target }) => ({ key, target, [`${target}Is`]: equals }))
      const txn = { compare, success: given.success.map(encodeOperation), failure: given.failure.map(encodeOperation) }
      return call<api.TxnResponse>(txn, ({ results, succeeded }, revision) => ({
        type: "txn",
        revision,
        succeeded,
        results: results.map(decodeResult)
      }))
    }
    case "compact":
      return call(given, (_, revision) => ({ type: "compact", revision }))
  }
}

/** One client. Its watches share a stream, as those of etcd's own client do. */
export class EtcdClient {
  readonly #grpc: GrpcClient
  readonly #onFrame: (frame: MemberFrame) => void
  readonly #onEnd: () => void
  readonly #notifications = new StreamNotifications()
  #stream: GrpcStream<api.WatchRequest> | undefined

  /** `onEnd` is called if the member ends the stream of watches. */
  constructor(grpc: GrpcClient, onFrame: (frame: MemberFrame) => void, onEnd: () => void) {
    this.#grpc = grpc
    this.#onFrame = onFrame
    this.#onEnd = onEnd
  }

  send(frame: ClientFrame): void {
    const { id } = frame
    switch (frame.type) {
      case "request":
        return request(this.#grpc, frame.request, (response) => this.#onFrame({ type: "response", id, response }))
      case "defragment":
        return this.#grpc.call(api.methodOf("defragment"), {}, () => {})
      case "watch": {
        const { prefix, startRevision } = frame
        this.#notifications.watchRequested(id)
        this.#stream ??= this.#grpc.stream(api.methodOf("watch"), this.#onWatch, this.#onEnd)
        return this.#stream.send({ create: { id, key: prefix, rangeEnd: endOf(prefix), startRevision } })
      }
      case "watchCancel":
        return this.#stream?.send({ cancel: { id } })
      case "progress":
        if (this.#stream !== undefined) this.#notifications.progressRequested()
        return this.#stream?.send({ progress: {} })
    }
  }

  close(): void {
    this.#stream?.cancel()
  }

  readonly #onWatch = ({ canceled, compactRevision, created, events, header, id }: api.WatchResponse): void => {
    const { revision } = header
    if (canceled) {
      this.#notifications.ended(id)
      return this.#onFrame({
        type: "watchCanceled",
        id,
        reason: compactRevision > 0 ? "compacted" : "closed",
        compactRevision
      })
    }
    if (created) {
      this.#notifications.confirmed(id, revision)
      return this.#onFrame({ type: "watchCreated", id, revision })
    }
    if (id === allWatches) {
      for (const receiver of this.#notifications.receiversOf(revision)) {
        this.#onFrame({ type: "watchEvents", ...receiver, revision, events: [] })
      }
      return
    }
    this.#notifications.responded(id)
    const decoded = events.map(
      ({ isDeletion, kv }) => ({ type: isDeletion ? "delete" : "put", kv: decodeKeyValue(kv) }) as const
    )
    this.#onFrame({ type: "watchEvents", id, revision, events: decoded })
  }
}
